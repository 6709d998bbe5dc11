package io.canvass.kv.e2e.load;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.canvass.kv.e2e.harness.EtcdConnection;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.proto.etcd.DeleteRangeRequest;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.TxnRequest;
import io.canvass.proto.etcd.WatchCreateRequest;
import io.canvass.proto.etcd.WatchGrpc;
import io.canvass.proto.etcd.WatchRequest;
import io.canvass.proto.etcd.WatchResponse;
import io.grpc.Channel;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A quiet watcher resumes on a node that it never used, after more deletions around its prefix than a node can remember. */
@Tag("full")
@Timeout(300)
class QuietWatcherIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String WATCHED = "jobs/07050/quiet/";

    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.of(3, "--kv.history.max-revisions=100", "--kv.history.interval=100ms").withEtcdPorts();

    private static WatchRequest watch(String prefix, long from) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key(prefix)).setRangeEnd(key(prefix + "~")).setStartRevision(from))
                .build();
    }

    private static ByteString key(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static PutRequest put(String key) {
        return PutRequest.newBuilder().setKey(key(key)).build();
    }

    /** Makes the prefix's first change after the watcher has resumed, and returns what the watcher gets. */
    private static WatchResponse resume(Channel channel, String prefix, long from) throws Exception {
        var stream = WatchGrpc.newBlockingV2Stub(channel).watch();
        stream.write(watch(prefix, from));
        assertThat(stream.read().getCreated()).isTrue();
        KVGrpc.newBlockingStub(channel).put(put(prefix + "first"));
        WatchResponse next = stream.read();
        stream.cancel("Done", null);
        return next;
    }

    @Test
    void aWatcherOfAnEmptyPrefixOutlivesItsNode() throws Exception {
        LocalNode leader = cluster.awaitLeader();
        LocalNode follower = cluster.others(leader).findFirst().orElseThrow();
        try (EtcdConnection first = new EtcdConnection(follower, follower.access());
                EtcdConnection second = new EtcdConnection(leader, leader.access())) {
            KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(second.channel());
            long from = kv.put(put("other")).getHeader().getRevision() + 1;
            var stream = WatchGrpc.newBlockingV2Stub(first.channel()).watch();
            stream.write(watch(WATCHED, from));
            assertThat(stream.read().getCreated()).isTrue();

            for (int job = 0; job < 30_000; job += 100) {
                TxnRequest.Builder puts = TxnRequest.newBuilder();
                IntStream.range(job, job + 100).forEach(i -> puts.addSuccessBuilder().setRequestPut(put("jobs/%05d/".formatted(i) + "a".repeat(230))));
                kv.txn(puts.build());
                kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(key("jobs/")).setRangeEnd(key("jobs0")).build());
            }
            // Neighbours that nobody has watched show when the leader has merged these deletions.
            AtomicInteger neighbour = new AtomicInteger(7050);
            await().atMost(PATIENCE).until(() -> resume(second.channel(), "jobs/%05d/quiet/".formatted(neighbour.addAndGet(10)), from)
                    .getCompactRevision() > 0);
            follower.kill();

            assertThat(resume(second.channel(), WATCHED, from)).returns(0L, WatchResponse::getCompactRevision).returns(1, WatchResponse::getEventsCount);
        }
    }
}
