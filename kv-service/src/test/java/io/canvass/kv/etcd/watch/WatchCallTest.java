package io.canvass.kv.etcd.watch;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.canvass.kv.api.TestServer;
import io.canvass.kv.etcd.call.Calls;
import io.canvass.kv.etcd.call.Headers;
import io.canvass.kv.node.replication.MemoryBudget;
import io.canvass.kv.node.replication.ResultMemory;
import io.canvass.kv.node.security.Call;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.node.service.Admission;
import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.Client;
import io.canvass.kv.node.service.LocalStore;
import io.canvass.kv.node.service.Refusal;
import io.canvass.kv.node.service.Rights;
import io.canvass.kv.node.service.streams.Watches;
import io.canvass.kv.node.watch.Hubs;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.etcd.ResponseHeader;
import io.canvass.proto.etcd.WatchRequest;
import io.canvass.proto.etcd.WatchResponse;
import io.canvass.raft.core.Bytes;
import io.grpc.Status;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

import static io.canvass.kv.etcd.watch.WatchClient.PROGRESS;
import static io.canvass.kv.etcd.watch.WatchClient.cancel;
import static io.canvass.kv.etcd.watch.WatchClient.creating;
import static io.canvass.kv.etcd.watch.WatchClient.key;
import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** One stream on the real service layer, with small limits and a transport that the test controls. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class WatchCallTest {
    private static final TestServer SERVER = TestServer.guarded();
    private static final String DENIED = "rpc error: code = PermissionDenied desc = etcdserver: permission denied";

    private final LocalStore store = SERVER.store();
    private final Rights rights = new Rights(store);
    private final MemoryBudget results = SERVER.bean(ResultMemory.class);
    private final long base = put("other", "");
    private final Transport transport =
            new Transport(rights.token("reader", Rights.grant(Right.READ, "a"), Rights.grant(Right.READ, "b")));
    private Runnable whileAwaitingReturned = () -> {};
    private long returned;

    @AfterEach
    void everythingIsGivenBack() {
        transport.request.close();
        await().pollInterval(ofMillis(5))
                .until(() -> SERVER.hub().openCount() == 0 && SERVER.hub().bufferedBytes() == 0 && results.usedBytes() == 0);
        rights.revoke("reader");
    }

    @AfterAll
    static void stop() {
        SERVER.stop();
    }

    private long put(String key, String value) {
        return store.seed(Bytes.ofUtf8(key), Bytes.ofUtf8(value).array()).modRevision();
    }

    /** Runs the stream's steps on the test's thread. It is ready for as many messages as the test allows. */
    private final class Transport implements Calls.Stream<Object>, Headers {
        private final Admitted request;
        private final List<Refusal> refusals = new ArrayList<>();
        private final WatchCall call = new WatchCall(this, this, SERVER.bean(Watches.class), refusals::add);
        private final Queue<Runnable> steps = new ConcurrentLinkedQueue<>();
        private final Deque<WatchRequest> unread = new ArrayDeque<>();
        private final List<String> sent = new ArrayList<>();
        private Runnable onReady = () -> {};
        private Optional<Status> end = Optional.empty();
        private int requested;
        private int window;
        private long usedAtLastSend;

        Transport(String header) {
            Optional<String> token = Optional.of(header.substring("Authorization: ".length()));
            Call caller = new Call(SERVER.bean(Security.class).identify(token, List.of(), ""),
                    "POST", "/watch", "test", "1");
            request = SERVER.bean(Admission.class).admit(caller, Client.NONE);
            call.begin();
        }

        void write(WatchRequest... requests) {
            unread.addAll(List.of(requests));
            work();
        }

        void work() {
            while (!steps.isEmpty() || (requested > 0 && !unread.isEmpty())) {
                if (steps.isEmpty()) {
                    requested--;
                    call.onNext(unread.remove());
                }
                Optional.ofNullable(steps.poll()).ifPresent(step -> request.run(() -> {
                    step.run();
                    return true;
                }));
                request.rest();
            }
        }

        List<String> read(int messages) {
            sent.clear();
            window = messages;
            onReady.run();
            await().pollInSameThread().pollDelay(ZERO).pollInterval(ofMillis(2)).until(() -> {
                work();
                return window == 0 || end.isPresent();
            });
            return List.copyOf(sent);
        }

        @Override
        public void execute(Runnable step) {
            steps.add(step);
        }

        @Override
        public void request(int messages) {
            requested += messages;
        }

        @Override
        public boolean isReady() {
            return window > 0;
        }

        @Override
        public void onReady(Runnable action) {
            onReady = action;
        }

        @Override
        public void send(Object message) {
            assertThat(window--).as("messages that the client is ready for").isPositive();
            usedAtLastSend = results.usedBytes();
            sent.add(WatchClient.word((WatchResponse) message, revision -> revision - base));
        }

        @Override
        public void end(Status status) {
            end = Optional.of(status);
        }

        @Override
        public Optional<Status> endStatus() {
            return end;
        }

        @Override
        public void onEnd(Runnable action) {
            request.onClose(action);
        }

        @Override
        public void cleanUp(Runnable work) {
            work.run();
        }

        @Override
        public ResponseHeader at(long revision) {
            return ResponseHeader.newBuilder().setRevision(revision).build();
        }

        @Override
        public ResponseHeader now() {
            return at(Math.max(store.revision(), returned));
        }

        @Override
        public boolean isCaughtUp() {
            return false;
        }

        @Override
        public void awaitReturned() {
            whileAwaitingReturned.run();
        }
    }

    @Test
    void aWatcherWithoutTheRightIsRefusedAndOneThatLosesItEndsTheStream() {
        transport.write(creating(key("c")), creating(WatchClient.range("a", "c")), creating(key("a1")), creating(key("a2")), creating(key("b")));
        assertThat(transport.read(5)).containsExactly(
                "-1: created canceled " + DENIED, "-1: created canceled " + DENIED, "0: created", "1: created", "2: created");

        long goodbyes = Hubs.goodbyes(SERVER.hub());
        rights.role("reader", Rights.grant(Right.READ, "b"));
        put("a1", "secret");
        put("b", "x");
        assertThat(transport.read(3)).isEmpty();
        assertThat(transport.end).map(status -> status.getCode() + " " + status.getDescription())
                .contains("UNAVAILABLE canvass: A watcher has lost its permission. Resume the other watchers.");
        assertThat(Hubs.goodbyes(SERVER.hub())).isEqualTo(goodbyes + 1);
    }

    @Test
    void anIdleWatcherThatLosesItsRightEndsTheStream() {
        transport.window = Integer.MAX_VALUE;
        transport.write(creating(key("a")), creating(key("b")));

        rights.role("reader", Rights.grant(Right.READ, "b"));
        await().pollInSameThread().until(() -> {
            transport.work();
            return transport.end.isPresent();
        });
        assertThat(transport.end).map(Status::getDescription).get().asString().contains("lost its permission");
    }

    @Test
    void aNewWatcherBeginsAfterEveryRevisionThatTheNodeHasReturned() {
        returned = base + 1;
        whileAwaitingReturned = () -> put("a", "returned");
        transport.write(creating(key("a")));
        assertThat(transport.read(1)).containsExactly("0: created");
        put("a", "new");
        assertThat(transport.read(1)).containsExactly("0: 2=new");
    }

    @Test
    void aNewWatcherSeesAWriteThatOvertookItsCreation() {
        transport.write(creating(key("a")));
        put("a", "early");
        assertThat(transport.read(2)).containsExactly("0: created", "0: 1=early");
    }

    @Test
    void aCompactionThatOvertookItsCreationDoesNotCancelANewWatcher() {
        transport.write(creating(key("a")));
        put("a", "x");
        store.compact(put("a", "y"));
        assertThat(transport.read(1)).containsExactly("0: created");
        put("a", "new");
        assertThat(transport.read(1)).containsExactly("0: 3=new");
    }

    @Test
    void aClientThatNeverReadsHasOneRequestTakenFromIt() {
        for (int i = 0; i < 50; i++) {
            transport.write(creating(key("a")), PROGRESS);
        }
        assertThat(transport.unread).hasSize(99);
        assertThat(transport.read(100)).filteredOn(word -> word.equals("-1: progress 0")).hasSize(50);
    }

    @Test
    void onlyAnIdleWatcherThatAskedGetsProgressUnderItsId() {
        transport.write(creating(key("a")), creating(key("b").setProgressNotify(true).setStartRevision(base + 100)),
                creating(key("b").setProgressNotify(true)));
        transport.read(3);
        put("other", "x");
        assertThat(transport.read(3)).endsWith("2: progress 1").allMatch(word -> word.startsWith("2: progress"));
    }

    @Test
    void aWatcherPastTheLimitIsRefusedAndTheOthersContinue() {
        int limit = 10 * TestServer.WATCHES.maxStreams();
        for (int i = 0; i <= limit; i++) {
            transport.write(creating(key("a" + i)));
        }
        assertThat(transport.read(limit + 1).subList(limit - 1, limit + 1)).satisfiesExactly(
                last -> assertThat(last).isEqualTo(limit - 1 + ": created"),
                refused -> assertThat(refused).startsWith("-1: created canceled canvass: ").contains("kv.watch.max-streams"));
        assertThat(transport.refusals).hasSize(1);
        transport.write(cancel(0), creating(key("b")));
        assertThat(transport.read(2)).containsExactly("0: canceled", limit + ": created");
        put("a1", "x");
        assertThat(transport.read(1)).containsExactly("1: 1=x");
    }

    @Test
    void theLastHundredIdsThatTheNodeCancelledStayInUse() {
        put("a", "x");
        store.compact(put("a", "y"));
        for (int i = 0; i <= 100; i++) {
            transport.write(creating(key("a").setStartRevision(base + 1)));
        }
        assertThat(transport.read(202)).endsWith("100: created", "100: canceled compacted 2");
        transport.write(cancel(0), creating(key("a").setWatchId(1)), cancel(1), creating(key("a").setWatchId(1)));

        assertThat(transport.read(3)).containsExactly(
                "-1: created canceled mvcc: duplicate watch ID provided on the WatchStream", "1: canceled", "1: created");
    }

    /** Two watchers need the same page of history, and the client has read it for the first. */
    private void stallInAPage() {
        transport.write(creating(key("a")), creating(key("a")));
        transport.read(2);
        for (int i = 0; i < 12; i++) {
            put("a", "x".repeat(60_000));
        }
        await().pollInterval(ofMillis(5)).until(() -> SERVER.hub().neededRevision() == base + 12);
        assertThat(transport.read(1).getFirst()).contains(" 1=x", " 12=x");
    }

    @Test
    void thePageOfAStalledClientIsCountedAndThenFreed() {
        stallInAPage();
        assertThat(transport.usedAtLastSend).isGreaterThan(12 * 60_000);
        await().until(() -> results.usedBytes() == 0);
        assertThat(transport.read(1).getFirst()).contains(" 1=x", " 12=x");
    }

    @Test
    void watchersContinueWhileLargeReadsUseAllMemory() throws Exception {
        try (MemoryBudget.Hold _ = results.reserveMore(0, results.maxBytes(), ZERO).orElseThrow()) {
            stallInAPage();
            assertThat(transport.read(1).getFirst()).contains(" 1=x", " 12=x");
            put("a", "y".repeat(60_000));
            assertThat(transport.read(2)).allMatch(word -> word.contains(" 13=y"));
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aStoppingNodeEndsAStalledStreamAsUnavailable() {
        transport.write(creating(key("a")));
        transport.read(1);
        SERVER.hub().close();
        transport.work();

        assertThat(transport.end).map(status -> status.getCode() + " " + status.getDescription())
                .contains("UNAVAILABLE etcdserver: server stopped");
    }
}
