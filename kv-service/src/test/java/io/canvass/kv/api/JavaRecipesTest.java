package io.canvass.kv.api;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.CanvassLock;
import io.canvass.client.DeniedException;
import io.canvass.client.Entry;
import io.canvass.client.HeldLock;
import io.canvass.client.KeyRange;
import io.canvass.client.LeaderValue;
import io.canvass.client.SharedLock;
import io.canvass.client.Watch;
import io.canvass.kv.node.service.Rights;
import io.canvass.kv.store.model.Right;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** The Java client's semaphore, read-write lock and leader's value against the real API, with the rights that the manual names. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("gate")
class JavaRecipesTest {
    private static final TestServer SERVER = TestServer.guarded();
    private static final Duration LONG = Duration.ofHours(1);

    private final Wire http = new Wire(SERVER.port());
    private final Rights rights = new Rights(SERVER.store());
    private final String name = "a/" + UUID.randomUUID();
    private final String claims = name + ".claims/";
    private final String token = rights.token("app",
            Rights.grant(Right.READ, claims), Rights.grant(Right.WRITE, claims), Rights.grant(Right.LOCK, name),
            Rights.grant(Right.READ, name + ".value/"), Rights.grant(Right.WRITE, name + ".value/"));
    private final AtomicInteger heartbeats = new AtomicInteger();
    private final AtomicInteger requestsBesidesHeartbeats = new AtomicInteger();
    private final CanvassClient client = client(token);
    private final CanvassClient other = client(token);
    private final CanvassClient admin = client(Rights.ADMIN);

    @AfterEach
    void close() {
        List.of(client, other, admin).forEach(CanvassClient::close);
    }

    @AfterAll
    static void stop() {
        SERVER.stop();
    }

    private CanvassClient client(String header) {
        return CanvassClient.builder().nodes("http://127.0.0.1:" + SERVER.port()).timeout(Duration.ofMinutes(1))
                .token(header.replace("Authorization: Bearer ", ""))
                .observer((_, resource, _) -> {
                    (resource.equals("heartbeat") ? heartbeats : requestsBesidesHeartbeats).incrementAndGet();
                    return _ -> {};
                })
                .build();
    }

    private long claimCount() {
        return admin.count(KeyRange.prefix(claims));
    }

    private void awaitClaims(long count) {
        await().forever().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(5)).until(() -> claimCount() == count);
    }

    private static HeldLock hold(SharedLock lock) {
        return lock.ttl(LONG).tryAcquire().orElseThrow();
    }

    /** Returns when the waiter is in the queue. */
    private CompletableFuture<Optional<HeldLock>> enqueue(SharedLock lock) {
        long before = claimCount();
        CompletableFuture<Optional<HeldLock>> waiter = other.async().acquire(lock.ttl(LONG), LONG);
        awaitClaims(before + 1);
        return waiter;
    }

    private static void assertRefused(SharedLock lock, String type) {
        assertThatThrownBy(() -> lock.acquire(LONG))
                .isInstanceOfSatisfying(CanvassException.class, e -> assertThat(e.type()).isEqualTo(type));
    }

    @Test
    void aSemaphoreGivesItsPermitsInOrderOfArrival() {
        SharedLock semaphore = other.semaphore(name, 2);
        HeldLock first = hold(client.semaphore(name, 2));
        HeldLock second = hold(semaphore);
        assertThat(semaphore.tryAcquire()).isEmpty();
        assertThat(claimCount()).isEqualTo(2);
        CompletableFuture<Optional<HeldLock>> third = enqueue(semaphore);
        CompletableFuture<Optional<HeldLock>> fourth = enqueue(semaphore);

        assertThat(second.release()).isTrue();
        assertThat(third.join().orElseThrow().token()).isGreaterThan(second.token());
        assertThat(semaphore.tryAcquire()).isEmpty();
        assertThat(fourth).isNotDone();
        first.close();
        assertThat(fourth.join().orElseThrow().token()).isGreaterThan(third.join().orElseThrow().token());
    }

    @Test
    void readersShareTheLockAndDoNotOvertakeAWaitingWriter() {
        List<HeldLock> readers = List.of(hold(client.readLock(name)), hold(other.readLock(name)));
        assertThat(client.writeLock(name).tryAcquire()).isEmpty();
        CompletableFuture<Optional<HeldLock>> writer = enqueue(other.writeLock(name));
        assertThat(client.readLock(name).tryAcquire()).isEmpty();
        List<CompletableFuture<Optional<HeldLock>>> later = List.of(enqueue(other.readLock(name)), enqueue(other.readLock(name)));
        CompletableFuture<Optional<HeldLock>> lastWriter = enqueue(other.writeLock(name));

        readers.forEach(HeldLock::close);
        HeldLock writing = writer.join().orElseThrow();
        assertThat(client.writeLock(name).tryAcquire()).isEmpty();
        assertThat(later).noneMatch(CompletableFuture::isDone);
        writing.close();
        List<HeldLock> reading = later.stream().map(reader -> reader.join().orElseThrow()).toList();
        assertThat(lastWriter).isNotDone();
        reading.forEach(HeldLock::close);
        assertThat(lastWriter.join()).isPresent();
    }

    @Test
    void allUsersOfANameMustAgreeWhileItIsInUse() {
        HeldLock held = hold(client.semaphore(name, 3));
        IntStream.of(1, 2, 29, 30, 31, 4).forEach(permits -> assertRefused(other.semaphore(name, permits), "claims-differ"));
        assertRefused(other.readLock(name), "claims-differ");
        assertThat(claimCount()).isOne();
        hold(admin.semaphore(name + "/inner", 1));
        hold(other.semaphore(name, 3)).close();
        held.close();
        hold(other.semaphore(name, 30));
    }

    @Test
    void aWaiterLeavesAfterATimeoutACancellationAnInterruptAndWithItsClient() throws InterruptedException {
        hold(client.writeLock(name));
        SharedLock lock = other.readLock(name);
        assertThat(lock.acquire(Duration.ofMillis(50))).isEmpty();
        awaitClaims(1);
        enqueue(lock).cancel(true);
        awaitClaims(1);
        BlockingQueue<String> failures = new LinkedBlockingQueue<>();
        Thread thread = Thread.ofPlatform().uncaughtExceptionHandler((_, e) -> failures.add(((CanvassException) e).type()))
                .start(() -> lock.acquire(LONG));
        awaitClaims(2);
        thread.interrupt();
        assertThat(failures.take()).isEqualTo("interrupted");
        awaitClaims(1);
        CompletableFuture<Optional<HeldLock>> waiter = enqueue(lock);
        other.close();
        assertThatThrownBy(waiter::join).hasMessageContaining("The client is closed");
        awaitClaims(1);
    }

    @Test
    void aWaiterHasAShortTtlAndAHolderItsWholeOne() {
        HeldLock first = hold(client.writeLock(name));
        CompletableFuture<Optional<HeldLock>> waiter = enqueue(other.writeLock(name).owner("second"));
        Entry waiting = admin.list(claims).filter(claim -> claim.text().equals("second")).findAny().orElseThrow();
        assertThat(ttlOf(waiting)).isEqualTo("10s");
        first.close();
        assertThat(waiter.join().orElseThrow().token()).isEqualTo(waiting.createRevision());
        assertThat(ttlOf(admin.get(waiting.key()).orElseThrow())).isEqualTo("1h");
    }

    private String ttlOf(Entry claim) {
        return http.get("/v1/leases/" + claim.lease().orElseThrow(), Rights.ADMIN).json().path("ttl").asString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"key", "lease"})
    void aHolderLosesAClaimWhoseKeyOrLeaseIsDeleted(String what) throws InterruptedException {
        HeldLock held = client.semaphore(name, 1).ttl(Duration.ofSeconds(2)).acquire(LONG).orElseThrow();
        CountDownLatch lost = new CountDownLatch(1);
        // Only a refused renewal ends a lock that can be suspended.
        held.onSuspension(() -> {}, () -> {});
        held.onLost(lost::countDown);
        for (Entry claim : admin.list(claims).toList()) {
            http.delete(what.equals("key") ? "/v1/kv/" + claim.key() : "/v1/leases/" + claim.lease().orElseThrow(), Rights.ADMIN);
        }
        lost.await();
        assertThat(held.release()).isFalse();
    }

    @Test
    void aFenceRefusesTheWriteOfAHolderThatHasNotNoticedItsLoss() {
        SharedLock semaphore = client.semaphore(name, 2);
        HeldLock deposed = hold(semaphore);
        assertThat(admin.transaction().when(semaphore.fence(deposed)).put(name, "1").commit().succeeded()).isTrue();
        admin.deletePrefix(claims);
        HeldLock successor = hold(semaphore);
        assertThat(deposed.isHeld()).isTrue();
        assertThat(admin.transaction().when(semaphore.fence(deposed)).put(name, "2").commit().succeeded()).isFalse();
        assertThat(admin.transaction().when(semaphore.fence(successor)).put(name, "3").commit().succeeded()).isTrue();
        assertThat(deposed.release()).isFalse();
        assertThatIllegalArgumentException().isThrownBy(() -> client.writeLock(name).fence(successor));
    }

    @Test
    void aWaiterThatLosesTheRightToReadFails() {
        hold(admin.writeLock(name));
        CompletableFuture<Optional<HeldLock>> waiter = other.async().acquire(other.readLock(name).ttl(Duration.ofSeconds(1)), LONG);
        await("a renewal of the waiter's place").forever().until(() -> heartbeats.get() > 0);
        rights.role("app", Rights.grant(Right.WRITE, claims));
        assertThatThrownBy(waiter::join).hasCauseInstanceOf(DeniedException.class);
        awaitClaims(1);
    }

    @Test
    void aHolderThatLosesTheRightToWriteLosesItsClaim() throws InterruptedException {
        HeldLock held = client.writeLock(name).ttl(Duration.ofSeconds(2)).acquire(LONG).orElseThrow();
        CountDownLatch lost = new CountDownLatch(1);
        held.onSuspension(() -> {}, () -> {});
        held.onLost(lost::countDown);
        rights.role("app", Rights.grant(Right.WRITE, "elsewhere/"));
        lost.await();
    }

    @Test
    void aWriterThatClearsTheFolderOfItsNameKeepsTheLock() {
        hold(admin.writeLock(name));
        admin.deletePrefix(name + "/");
        assertThat(other.writeLock(name).tryAcquire()).isEmpty();
    }

    @Test
    void aReleaseCausesNoRequestFromEachWaiter() {
        HeldLock first = hold(client.semaphore(name, 1));
        CompletableFuture<Optional<HeldLock>> next = enqueue(other.semaphore(name, 1));
        List<CompletableFuture<Optional<HeldLock>>> rest = new ArrayList<>();
        IntStream.range(0, 100).forEach(_ -> rest.add(other.async().acquire(other.semaphore(name, 1), LONG)));
        awaitClaims(2 + rest.size());
        requestsBesidesHeartbeats.set(0);
        first.close();
        assertThat(next.join()).isPresent();
        assertThat(requestsBesidesHeartbeats).hasValueLessThan(rest.size() / 2);
        assertThat(rest).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void aValueChangesWithTheLeadershipAndADeposedLeaderCannotPublish() throws InterruptedException {
        CanvassLock election = client.election(name).owner("same label").ttl(LONG);
        LeaderValue address = election.value();
        BlockingQueue<Optional<String>> seen = new LinkedBlockingQueue<>();
        try (Watch _ = other.election(name).value().watch(seen::add)) {
            assertThat(seen.remove()).isEmpty();
            HeldLock deposed = election.tryAcquire().orElseThrow();
            assertThat(address.get()).isEmpty();
            assertThat(address.publish(deposed.token(), "a:1")).isTrue();
            assertThat(seen.take()).contains("a:1");
            assertThat(client.async().publish(address, deposed.token(), "a:2").join()).isTrue();
            assertThat(seen.take()).contains("a:2");

            CompletableFuture<Optional<HeldLock>> waiter = client.async().acquire(election, LONG);
            await().forever().until(() -> !election.state().orElseThrow().waiting().isEmpty());
            assertThat(address.publish(election.state().orElseThrow().waiting().getFirst().token(), "too early")).isFalse();
            election.forceRelease(deposed.token());
            assertThat(address.get()).isEmpty();
            assertThat(seen.take()).isEmpty();
            HeldLock successor = waiter.join().orElseThrow();
            assertThat(address.publish(successor.token(), "b:1")).isTrue();
            assertThat(address.publish(deposed.token(), "a:3")).isFalse();
            assertThat(seen.take()).contains("b:1");
            assertThat(client.async().published(address).join()).contains("b:1");
            assertThat(admin.count(KeyRange.prefix(name + ".value/"))).isOne();

            successor.close();
            assertThat(address.get()).isEmpty();
            assertThat(seen.take()).isEmpty();
        }
    }

    @Test
    void aValuesKeyEndsWithTheLeadersLease() {
        CanvassLock election = client.election(name).ttl(LONG);
        assertThat(election.value().publish(election.tryAcquire().orElseThrow().token(), "a:1")).isTrue();
        assertThat(client.lock(name).value().get()).isEmpty();
        http.delete("/v1/leases/" + admin.list(name + ".value/").findAny().orElseThrow().lease().orElseThrow(), Rights.ADMIN);
        assertThat(election.holder()).isEmpty();
        assertThat(admin.count(KeyRange.prefix(name))).isZero();
    }
}
