package io.canvass.kv.api;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.Change;
import io.canvass.client.Condition;
import io.canvass.client.Entry;
import io.canvass.client.HeldLock;
import io.canvass.client.Lease;
import io.canvass.client.PreconditionFailedException;
import io.canvass.client.Transaction;
import io.canvass.client.TransactionResult;
import io.canvass.client.Watch;
import io.canvass.client.WatchListener;
import io.canvass.client.WriteOption;
import io.canvass.client.Written;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/** The Java client against the real API. */
@Timeout(60)
class JavaClientTest extends ApiTest {
    private final CanvassClient client = CanvassClient.of("http://localhost:" + server.port());
    private final String folder = "client/" + UUID.randomUUID() + "/";

    @AfterEach
    void close() {
        client.close();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "/begins/and/ends/", "a//b", "a/../b", ".", "space and + and %41", "\u00fcml\u00e4ut \ud83d\ude00", "q?x=1&y#z;v"})
    void anyTextIsAKey(String name) {
        String key = name.startsWith("/") ? name + folder : folder + name;
        Written written = client.put(key, "1");
        assertThat(client.get(key)).hasValueSatisfying(entry -> {
            assertThat(entry.key()).isEqualTo(key);
            assertThat(entry.revision()).isEqualTo(written.revision());
        });
        assertThat(client.list(key).map(Entry::key)).containsExactly(key);
        assertThat(client.delete(key)).isTrue();
        assertThat(client.get(key)).isEmpty();
        assertThat(client.delete(key)).isFalse();
    }

    @Test
    void anyBytesAreAValue() {
        byte[] value = new byte[256];
        IntStream.range(0, 256).forEach(i -> value[i] = (byte) i);
        client.put(folder + "bytes", value);
        assertThat(client.get(folder + "bytes").orElseThrow().value()).isEqualTo(value);
        assertThat(client.list(folder).findFirst().orElseThrow().value()).isEqualTo(value);
    }

    @Test
    void aWriteUnderAConditionIsRefusedOnceTheKeyHasChanged() {
        String key = folder + "k";
        Written first = client.put(key, "1", WriteOption.ifAbsent());
        assertThatThrownBy(() -> client.put(key, "2", WriteOption.ifAbsent())).isInstanceOf(PreconditionFailedException.class);
        Written second = client.put(key, "2", WriteOption.ifRevision(first.revision()));
        PreconditionFailedException refused = catchThrowableOfType(
                PreconditionFailedException.class, () -> client.delete(key, WriteOption.ifRevision(first.revision())));
        assertThat(refused.currentRevision()).isEqualTo(second.revision());
        assertThat(second.version()).isEqualTo(2);
    }

    @Test
    void aLongRangeIsReadPageByPageAtOneRevision() {
        for (int begin = 0; begin < 2100; begin += 500) {
            Transaction fill = client.transaction();
            IntStream.range(begin, Math.min(begin + 500, 2100)).forEach(i -> fill.put(folder + String.format("%04d", i), "x"));
            fill.commit();
        }
        List<String> keys = client.list(folder)
                .peek(entry -> {
                    if (entry.key().endsWith("0000")) {
                        client.put(folder + "9999", "written while the range is read");
                    }
                })
                .map(Entry::key)
                .toList();
        assertThat(keys).hasSize(2100).isSorted().doesNotContain(folder + "9999");
        assertThat(client.deletePrefix(folder)).isEqualTo(2101);
    }

    @Test
    void aTransactionRunsExactlyOneBranch() {
        String a = folder + "a";
        TransactionResult first = client.transaction()
                .when(Condition.absent(a))
                .put(a, "1")
                .put(folder + "b", "1")
                .otherwise()
                .get(a)
                .commit();
        assertThat(first.succeeded()).isTrue();
        TransactionResult second = client.transaction()
                .when(Condition.absent(a))
                .put(a, "2")
                .otherwise()
                .get(a)
                .get(folder + "missing")
                .commit();
        assertThat(second.succeeded()).isFalse();
        assertThat(second.read()).hasSize(2);
        assertThat(second.read().getFirst().orElseThrow().text()).isEqualTo("1");
        assertThat(second.read().getLast()).isEmpty();
        assertThat(client.transaction()
                        .when(Condition.value(a, bytes("1")), Condition.exists(a), Condition.revision(a, first.revision()))
                        .delete(a)
                        .commit()
                        .succeeded())
                .isTrue();
    }

    @Test
    void aCounterStaysWithinItsLimits() {
        String name = folder + "sold tickets";
        assertThat(client.counter(name).get()).isZero();
        assertThat(client.counter(name).add(2)).isEqualTo(2);
        CanvassException refused =
                catchThrowableOfType(CanvassException.class, () -> client.counter(name).max(2).add(1));
        assertThat(refused.type()).isEqualTo("out-of-range");
        assertThat(client.counter(name).get()).isEqualTo(2);
    }

    @Test
    void aCounterThatAnAdditionCreatesMayHaveATtl() {
        String name = folder + "minute";
        assertThat(client.counter(name).ttl(Duration.ofMinutes(2)).add(1)).isEqualTo(1);
        assertThat(client.get(name).orElseThrow().lease()).isPresent();
    }

    @Test
    void keysAreDeletedWithTheirLease() {
        String key = folder + "worker";
        try (Lease lease = client.lease(Duration.ofHours(1))) {
            client.put(key, "here", WriteOption.lease(lease));
            assertThat(lease.isValid()).isTrue();
            assertThat(client.get(key)).isPresent();
        }
        assertThat(client.get(key)).isEmpty();
    }

    @Test
    void aSecondClientWaitsForAHeldLock() {
        HeldLock first = client.lock(folder + "nightly").tryAcquire().orElseThrow();
        assertThat(client.lock(folder + "nightly").tryAcquire()).isEmpty();
        assertThat(client.lock(folder + "nightly").acquire(Duration.ofMillis(100))).isEmpty();
        Thread holder = new Thread(first::close);
        holder.start();
        Optional<HeldLock> second = client.lock(folder + "nightly").acquire(Duration.ofSeconds(20));
        assertThat(second).hasValueSatisfying(held -> {
            assertThat(held.token()).isGreaterThan(first.token());
            assertThat(held.isHeld()).isTrue();
        });
        assertThat(first.isHeld()).isFalse();
        assertThat(client.election(folder + "nightly").tryAcquire()).as("an election of that name").isPresent();
    }

    @Test
    void closingAClientReleasesItsLocks() {
        CanvassClient other = CanvassClient.of("http://localhost:" + server.port());
        assertThat(other.lock(folder + "l").ttl(Duration.ofHours(1)).tryAcquire()).isPresent();
        other.close();
        assertThat(client.lock(folder + "l").tryAcquire()).isPresent();
    }

    @Test
    void aWatchReportsExistingKeysAndThenChanges() throws InterruptedException {
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        client.put(folder + "a", "1");
        try (Watch watch = client.watchWithInitial(folder, new WatchListener() {
            @Override
            public void initial(List<Entry> entries, long revision) {
                entries.forEach(entry -> seen.add("has " + entry.text()));
            }

            @Override
            public void changed(long revision, List<Change> changes) {
                changes.forEach(change -> seen.add(change.value().map(Entry::text).orElse("deleted")));
            }
        })) {
            client.put(folder + "a", "2");
            client.delete(folder + "a");
            assertThat(List.of(next(seen), next(seen), next(seen))).containsExactly("has 1", "2", "deleted");
            assertThat(watch.revision()).isPositive();
        }
    }

    private static String next(BlockingQueue<String> seen) throws InterruptedException {
        return String.valueOf(seen.poll(1, TimeUnit.MINUTES));
    }
}
