package io.canvass.kv.wholeservice.node;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

import io.canvass.kv.api.HttpPath;
import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import io.canvass.kv.node.lease.Claimant;
import io.canvass.kv.node.lease.QueueWatch;
import io.canvass.kv.node.security.DeniedException;
import io.canvass.kv.node.service.LocalStore;
import io.canvass.kv.node.service.locks.QueueRequest;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.StoreFailures;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LockSpace;
import io.canvass.proto.kv.v1.Ticket;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Waiting requests hold no thread, wake only when they are concerned, and never misreport a place in a queue. */
@Timeout(120)
@ParameterizedClass
@EnumSource(HttpPath.class)
@Tag("full")
class ParkedWaitsTest {
    private static final String JSON = "Content-Type: application/json\r\n";
    private static final Bytes LOCK = Bytes.ofUtf8("l");
    private static final TestServer SERVER = TestServer.start(TestServer.settings("request.timeout=5m", "watch.progress-interval=5m"));

    private final List<Socket> sockets = new ArrayList<>();
    private final Wire http = new Wire(SERVER.port());
    private final LocalStore store = SERVER.store();
    private final HttpPath path;

    ParkedWaitsTest(HttpPath path) {
        this.path = path;
    }

    @AfterAll
    static void stop() {
        SERVER.stop();
    }

    @BeforeEach
    void holdTheLock() {
        store.reset();
        assertThat(http.put("/v1/locks/l", "{\"owner\":\"holder\",\"ttl\":\"1h\"}", JSON.strip()).status()).isEqualTo(201);
    }

    @AfterEach
    void disconnect() throws IOException {
        store.beforeQueueReads(() -> {});
        for (Socket socket : sockets) {
            socket.close();
        }
        await().until(() -> SERVER.queues().count() == 0 && SERVER.hub().openCount() == 0 && SERVER.connections().isEmpty());
    }

    private Socket begin(String line, String headers, String body) {
        sockets.add(Requests.begin(SERVER, line, path.header() + headers, body));
        return sockets.getLast();
    }

    /** Waits with a lease of the client, which keeps its place for as long as the client renews it. */
    private Socket waitForLock(String owner) {
        long waiters = queue().waiters();
        String lease = http.json("/v1/leases", "{\"ttl\":\"1h\"}").json().path("id").asString();
        Socket socket = begin("PUT /v1/locks/l?wait=5m", JSON, "{\"owner\":\"" + owner + "\",\"lease\":\"" + lease + "\"}");
        await().until(() -> queue().waiters() > waiters);
        return socket;
    }

    private KvQueries.LockQueue queue() {
        return store.store().queries().lock(LockSpace.LOCK, LOCK, 10);
    }

    private void release(Ticket ticket) {
        store.apply(Command.newBuilder().setLockRelease(QueueRequest.release(LockSpace.LOCK, LOCK, ticket.getToken())).build());
    }

    @Test
    void noKindOfWaitHoldsAThread() throws IOException {
        Socket lock = waitForLock("waiter");
        Socket poll = begin("GET /v1/kv/a?wait=5m", "If-None-Match: \"0\"\r\n", "");
        Socket watch = begin("GET /v1/watch?key=a", "", "");
        Socket queue = begin("GET /v1/locks/l/watch", "", "");
        Socket revision = begin("GET /v1/kv/a?consistency=local&min-revision=" + (store.revision() + 1), "", "");
        await().until(() -> SERVER.hub().openCount() == 3 && store.waitingForRevisions() == 1);

        awaitNoThreads();
        assertThat(SERVER.connections())
                .filteredOn(connection -> connection.getCurrentProcessor() != null)
                .as("requests with a processor of Tomcat; a wait for a revision always has one")
                .hasSize(path == HttpPath.FAST ? 1 : 5);

        store.seed(Bytes.ofUtf8("a"), "new".getBytes(StandardCharsets.UTF_8));
        release(queue().holder().orElseThrow());
        assertThat(Requests.reply(lock).status()).isEqualTo(201);
        assertThat(Requests.reply(poll).text()).isEqualTo("new");
        assertThat(Requests.reply(revision).text()).isEqualTo("new");
        Requests.readUntil(watch, "\"value\":\"new\"");
        Requests.readUntil(queue, "\"holder\":{\"owner\":\"waiter\"");
        awaitNoThreads();
    }

    /** A thread that serves a request holds the lock of its connection. */
    private static void awaitNoThreads() {
        await().until(() -> SERVER.connections().stream().noneMatch(connection -> connection.getLock().isLocked()));
    }

    @Test
    void aRequestThatIsPipelinedBehindALongPollIsServed() throws Exception {
        Socket poll = begin("GET /v1/kv/a?wait=5m", "If-None-Match: \"0\"\r\n", "");
        await().until(() -> SERVER.hub().openCount() == 1);

        // The connection is checked once a second, so a check finds these bytes.
        Requests.send(poll, "GET /v1/locks/l HTTP/1.1\r\nHost: test\r\n\r\n");

        Thread.sleep(Duration.ofMillis(1500));
        store.seed(Bytes.ofUtf8("a"), "new".getBytes(StandardCharsets.UTF_8));
        assertThat(Requests.reply(poll).text()).isEqualTo("new");
        assertThat(Requests.reply(poll).json().path("owner").asString()).isEqualTo("holder");
    }

    @Test
    void aChangeToALockWakesOnlyTheWaiterThatItConcerns() {
        QueueWatch watch = new QueueWatch(Duration.ofMinutes(1), 10);
        store.store().observe(watch);
        List<String> woken = new CopyOnWriteArrayList<>();
        for (String owner : List.of("a", "b", "c", "d")) {
            QueueRequest claim =
                    new QueueRequest(LockSpace.LOCK, LOCK, Claimant.named(owner), OptionalLong.empty(),
                            Duration.ofHours(1), Duration.ofMinutes(1));
            long token = store.apply(claim.acquire(Duration.ZERO, 0, 0)).getLockQueued().getTicket().getToken();
            watch.enter().orElseThrow().follow(token, () -> woken.add(owner));
        }
        assertThat(woken).isEmpty();

        release(queue().holder().orElseThrow());
        assertThat(woken).containsExactly("a");

        store.revoke(queue().waiting().get(1).getLease());
        assertThat(woken).containsExactly("a", "c");
    }

    /** The stream has just checked its right and the node's state, so only the read notices. */
    @ParameterizedTest
    @ValueSource(strings = {"revoked", "damaged"})
    void aStreamSaysWhyItsReadHasFailed(String reason) throws IOException {
        store.beforeQueueReads(() -> {
            throw reason.equals("damaged")
                    ? StoreFailures.damaged()
                    : new DeniedException(DeniedException.Why.UNAUTHENTICATED, "The token has ended.");
        });
        Requests.readUntil(begin("GET /v1/locks/l/watch", "", ""), "\"reason\":\"" + reason);
    }

    @Test
    void aWaiterKeepsWaitingWhileTheStoreIsBusy() throws IOException {
        Socket waiter = waitForLock("waiter");
        AtomicInteger failures = new AtomicInteger();
        store.beforeQueueReads(() -> {
            failures.incrementAndGet();
            throw StoreFailures.busy();
        });

        release(queue().holder().orElseThrow());
        await().until(() -> failures.get() > 0);
        store.beforeQueueReads(() -> {});

        assertThat(Requests.reply(waiter).status()).isEqualTo(201);
    }

    @ParameterizedTest
    @ValueSource(ints = {503, 500})
    void aWaiterThatCannotReadItsQueueLeavesItBeforeItFails(int status) throws IOException {
        Socket waiter = waitForLock("waiter");
        store.beforeQueueReads(() -> {
            throw status == 503 ? StoreFailures.damaged() : new IllegalStateException("A test injects this bug");
        });

        release(queue().holder().orElseThrow());

        assertThat(Requests.reply(waiter).status()).isEqualTo(status);
        assertThat(queue().holder()).isEmpty();
    }
}
