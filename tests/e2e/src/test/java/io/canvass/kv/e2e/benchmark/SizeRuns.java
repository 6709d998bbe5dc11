package io.canvass.kv.e2e.benchmark;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.canvass.kv.e2e.harness.NamespacedNode;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.MaintenanceGrpc;
import io.canvass.proto.etcd.SnapshotRequest;
import io.canvass.proto.etcd.SnapshotResponse;
import io.grpc.Channel;

import static io.canvass.kv.e2e.harness.Namespaces.shell;
import static org.assertj.core.api.Assertions.assertThat;

/** The runs whose result depends on the size of the store. */
final class SizeRuns {
    private static final int WRITES_PER_SECOND = 200;
    private static final Duration CALL_LIMIT = Duration.ofSeconds(10);

    private SizeRuns() {}

    /** Each run adds one part of the keys beyond the first {@link Keys#FEWEST}. */
    static Row.Job loading(int parts) {
        int keys = Math.ceilDiv(Keys.COUNT - Keys.FEWEST, parts);
        return (store, _) -> List.of(store.calls().fill(store.load(), keys));
    }

    static List<Sample> pages(Store store, Duration length) throws InterruptedException {
        try (Load writes = writesTo(store, store.channels())) {
            Sample pages = store.load().closed(1, store.calls()::page).endAfter(length).latency();
            int failed = pages.failed() + writes.endAfter(Duration.ZERO).latency().failed();
            return List.of(new Sample(pages.value(), pages.p99Millis(), failed));
        }
    }

    static Row.Job disk() {
        return (store, _) -> List.of(new Sample(
                store.nodes().stream().mapToDouble(SizeRuns::diskBytes).average().orElseThrow() / 1e6, Double.NaN, 0));
    }

    /** A compaction may delete a file while {@code du} runs, which then still prints the sum. */
    static long diskBytes(NamespacedNode node) {
        return Long.parseLong(shell("du -sB1 " + node.data() + " | cut -f1").strip());
    }

    /** The call of {@code etcdctl snapshot save}, whose last message is the digest of the others. */
    static Row.Job backup() {
        return onAFollower((store, node) -> {
            Iterator<SnapshotResponse> parts = MaintenanceGrpc.newBlockingStub(store.asAdmin(node))
                    .withDeadlineAfter(Store.TRANSFER_LIMIT)
                    .snapshot(SnapshotRequest.getDefaultInstance());
            Hasher digest = Hashing.sha256().newHasher();
            ByteString last = ByteString.EMPTY;
            long bytes = 0;
            while (parts.hasNext()) {
                digest.putBytes(last.asReadOnlyByteBuffer());
                bytes += last.size();
                last = parts.next().getBlob();
            }
            assertThat(last.toByteArray()).as("the backup's digest").isEqualTo(digest.hash().asBytes());
            assertThat(bytes).as("the backup's size").isGreaterThan((long) Keys.COUNT * Keys.VALUE_BYTES);
        });
    }

    static Row.Job restart() {
        return onAFollower((store, node) -> {
            node.kill();
            store.servers().start(node);
            store.awaitServing(node);
        });
    }

    static Row.Job newNode() {
        return onAFollower((store, node) -> {
            store.servers().replace(node, store);
            store.awaitServing(node);
        });
    }

    /** It is the same follower each time, so that the other nodes stay warm. */
    private static Row.Job onAFollower(BiConsumer<Store, NamespacedNode> work) {
        return (store, _) -> {
            store.makeLeader(store.nodes().getFirst());
            NamespacedNode follower = store.nodes().getLast();
            Sample sample = underWrites(store, store.channelsExcept(follower), () -> work.accept(store, follower));
            store.recover();
            return List.of(sample);
        };
    }

    /** The sample has the seconds of the work, and the p99 and failures of the writes to these nodes meanwhile. */
    static Sample underWrites(Store store, List<Channel> nodes, Runnable work) throws InterruptedException {
        try (Load load = writesTo(store, nodes)) {
            double seconds = seconds(work);
            Sample writes = load.endAfter(Duration.ZERO).latency();
            return new Sample(seconds, writes.p99Millis(), writes.failed());
        }
    }

    static double seconds(Runnable work) {
        long begunNanos = System.nanoTime();
        work.run();
        return (System.nanoTime() - begunNanos) / 1e9;
    }

    private static Load writesTo(Store store, List<Channel> nodes) {
        return store.load().atRandom(WRITES_PER_SECOND, turn -> store.calls()
                .put(KVGrpc.newStub(nodes.get(turn % nodes.size())).withDeadlineAfter(CALL_LIMIT)));
    }
}
