package io.canvass.client;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

import com.sun.net.httpserver.HttpExchange;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/** Nothing that the client remembers is used against another cluster. */
@Timeout(60)
class IdentityTest {
    private static final String HEADER = "Kv-Cluster-Id";
    /** Stands for a response that names no cluster. */
    private static final String NONE = "";

    private volatile String cluster = "a";
    private final AtomicReference<Runnable> beforeNext = new AtomicReference<>(() -> {});
    private volatile Runnable afterWrite = () -> {};
    private volatile long revision = 4;
    private final List<String> applied = new CopyOnWriteArrayList<>();
    private final BlockingQueue<HttpExchange> streams = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    private final FakeNode node = new FakeNode(this::answer);
    private final CanvassClient client =
            CanvassClient.builder().nodes(node.url()).timeout(Duration.ofSeconds(50)).patience(Duration.ofHours(1)).build();

    private final WatchListener listener = new WatchListener() {
        @Override
        public void initial(List<Entry> entries, long at) {
            seen.add("initial " + at);
        }

        @Override
        public void changed(long at, List<Change> changes) {
            seen.add("changed " + at);
        }

        @Override
        public void ended(CanvassException reason) {
            seen.add("ended " + reason.type());
        }
    };

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    private void answer(HttpExchange exchange) throws IOException {
        beforeNext.getAndSet(() -> {}).run();
        String expected = exchange.getRequestHeaders().getFirst(HEADER);
        String identity = cluster;
        if (!identity.equals(NONE)) {
            exchange.getResponseHeaders().add(HEADER, identity);
            if (expected != null && !expected.equals(identity)) {
                FakeNode.answers(412, "{\"type\":\"/problems/cluster-changed\",\"outcome\":\"not-applied\"}").answer(exchange);
                return;
            }
        }
        if (exchange.getRequestURI().getPath().equals("/v1/watch")) {
            stream(exchange);
            return;
        }
        applied.add(identity);
        afterWrite.run();
        FakeNode.answers(200, "{\"revision\":7,\"id\":\"1\",\"next\":\"c\",\"items\":[{\"key\":\"k\",\"value\":\"v\"}]}").answer(exchange);
    }

    private void stream(HttpExchange exchange) throws IOException {
        String from = exchange.getRequestURI().getQuery().replaceFirst(".*from-revision=([0-9]+).*|.*", "$1");
        if (!from.isEmpty() && Long.parseLong(from) > revision + 1) {
            FakeNode.answers(400, "{\"type\":\"/problems/revision-in-future\"}").answer(exchange);
            return;
        }
        boolean initial = exchange.getRequestURI().getQuery().contains("initial");
        String event = !from.isEmpty() ? "change" : initial ? "synced" : "progress";
        FakeNode.streams("{\"event\":\"connected\"}\n{\"event\":\"" + event + "\",\"revision\":" + revision + "}\n").answer(exchange);
        streams.add(exchange);
    }

    private void moveTo(String identity, long at) throws InterruptedException {
        HttpExchange stream = streams.take();
        cluster = identity;
        revision = at;
        stream.close();
    }

    private String next() throws InterruptedException {
        return String.valueOf(seen.poll(20, TimeUnit.SECONDS));
    }

    @Test
    void aWatchWithInitialEntriesBeginsAgain() throws InterruptedException {
        client.watchWithInitial("k", listener);
        moveTo("b", 9);
        assertThat(List.of(next(), next())).containsExactly("initial 4", "initial 9");
    }

    @Test
    void anyOtherWatchEnds() throws InterruptedException {
        client.watch("k", listener);
        moveTo("b", 9);
        assertThat(next()).isEqualTo("ended cluster-changed");
    }

    @Test
    void aWatchGoesOnDuringARollingUpgradeAndKeepsTheIdentity() throws InterruptedException {
        cluster = NONE;
        client.watchWithInitial("k", listener);
        moveTo("a", 5);
        moveTo(NONE, 6);
        moveTo("b", 7);
        assertThat(List.of(next(), next(), next(), next())).containsExactly("initial 4", "changed 5", "changed 6", "initial 7");
    }

    @Test
    void aLowerRevisionRevealsAnotherClusterWithoutAnIdentity() throws InterruptedException {
        cluster = NONE;
        client.watchWithInitial("k", listener);
        moveTo(NONE, 2);
        assertThat(List.of(next(), next())).containsExactly("initial 4", "initial 2");
    }

    @Test
    void aPlainWriteMovesToTheNewCluster() {
        client.put("k", "1");
        cluster = "b";
        client.put("k", "2");
        assertThat(applied).containsExactly("a", "b");
        assertThat(client.clusterId()).contains("b");
    }

    @Test
    void aPlainWriteMovesAlthoughItsFirstAttemptIsSlow() {
        try (CanvassClient hasty = CanvassClient.builder().nodes(node.url()).timeout(Duration.ofSeconds(50)).build()) {
            hasty.put("k", "1");
            cluster = "b";
            beforeNext.set(() -> {
                while (hasty.clusterId().equals(Optional.of("a"))) {
                    LockSupport.parkNanos(1_000_000);
                }
            });
            applied.clear();
            hasty.put("k", "2");
            assertThat(applied).containsOnly("b");
        }
    }

    @Test
    void aWriteThatMayHaveBeenAppliedIsNotRepeatedInAnotherCluster() {
        client.put("k", "1");
        afterWrite = () -> {
            afterWrite = () -> {};
            cluster = "b";
            throw new IllegalStateException("The response is lost");
        };
        CanvassException failure = catchThrowableOfType(CanvassException.class, () -> client.counter("n").add(1));
        assertThat(applied).containsExactly("a", "a");
        assertThat(failure.type()).isEqualTo("cluster-changed");
        assertThat(failure.outcome()).isEqualTo(CanvassException.Outcome.UNKNOWN);
    }

    @Test
    void aRevisionInAConditionBelongsToTheClusterThatAnsweredLast() {
        long written = client.put("k", "1").revision();
        cluster = "b";
        assertRefused(() -> client.put("k", "2", WriteOption.ifRevision(written)));
        cluster = "c";
        assertRefused(() -> client.transaction().when(Condition.revision("k", written)).put("k", "2").commit());
    }

    @Test
    void aStoredRevisionCanNameItsCluster() {
        client.put("k", "1");
        String stored = client.clusterId().orElseThrow();
        cluster = "b";
        client.put("k", "2");
        assertRefused(() -> client.put("k", "3", WriteOption.ifRevision(7), WriteOption.inCluster(stored)));
        assertRefused(() -> client.put("k", "3", WriteOption.inCluster("b"), WriteOption.inCluster(stored)));
        assertRefused(() -> client.transaction().inCluster(stored).put("k", "3").commit());
        assertRefused(() -> client.watch(WatchTarget.key("k").after(2).inCluster(stored), listener));
    }

    @Test
    void leasesAndCursorsStayWithTheirCluster() {
        Lease lease = client.lease(Duration.ofHours(1));
        Optional<String> cursor = client.async().page("", Optional.empty()).join().next();
        cluster = "b";
        client.put("k", "1");
        assertRefused(() -> Results.await(client.async().page("", cursor)));
        assertRefused(() -> client.put("k", "2", WriteOption.lease(lease)));
        assertRefused(() -> client.transaction().put("k", new byte[0], lease).commit());
    }

    private void assertRefused(Runnable call) {
        int before = applied.size();
        CanvassException failure = catchThrowableOfType(CanvassException.class, call::run);
        assertThat(applied).hasSize(before);
        assertThat(failure.type()).isEqualTo("cluster-changed");
    }
}
