package io.canvass.kv.etcd.server;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.fuzz.Http2;
import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.security.Call;
import io.canvass.kv.node.security.Caller;
import io.canvass.kv.node.service.Admission;
import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.BudgetInternals;
import io.canvass.kv.node.service.Client;
import io.canvass.kv.node.support.tasks.ClientClock;
import io.canvass.proto.etcd.DeleteRangeRequest;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.RequestOp;
import io.canvass.proto.etcd.TxnRequest;
import io.canvass.proto.etcd.WatchCreateRequest;
import io.canvass.proto.etcd.WatchGrpc;
import io.canvass.proto.etcd.WatchRequest;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.Primary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Lists as Kubernetes sends them: huge, or many at once. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
class LargeListsTest {
    private static final int KEYS = 20;

    /** Lets the port's clients grow old without waiting. */
    @Primary
    static final class SkippingClock extends ClientClock {
        private final AtomicLong skippedNanos = new AtomicLong();

        @Override
        public long at(long nowNanos) {
            return super.at(nowNanos) + skippedNanos.get();
        }
    }

    private final EtcdNode node = EtcdNode.start("spring.main.sources=" + SkippingClock.class.getName());
    private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(node.channel());
    private final Admitted other =
            node.bean(Admission.class).admit(new Call(new Caller.Anybody(), "GET", "/", "127.0.0.1", "other"), Client.NONE);

    @BeforeAll
    void fill() {
        for (int i = 0; i < KEYS; i++) {
            kv.put(Clients.put("large" + i, 1_000_000));
            kv.put(Clients.put("medium" + i, 20_000));
            kv.put(Clients.put("small" + i, 10));
        }
    }

    @AfterEach
    void everythingIsGivenBack() {
        other.rest();
        awaitCalls(0);
        assertThat(used("result_bytes") + used("response_bytes")).isZero();
    }

    @AfterAll
    void stop() {
        node.close();
    }

    private void awaitCalls(int calls) {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(Clients.gauge(node, "kv.etcd.calls")).isEqualTo(calls));
    }

    private double used(String budget) {
        return Clients.gauge(node, "kv.capacity.used", "budget", budget);
    }

    private static RangeRequest under(String prefix) {
        return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(prefix)).setRangeEnd(ByteString.copyFromUtf8(prefix + "~")).build();
    }

    private static int streamed(KVGrpc.KVBlockingStub client, String prefix) {
        AtomicInteger keys = new AtomicInteger();
        client.rangeStream(under(prefix)).forEachRemaining(chunk -> keys.addAndGet(chunk.getRangeResponse().getKvsCount()));
        return keys.get();
    }

    private static byte[] framed(Message request) {
        return Http2.message(0, request.getSerializedSize(), request.toByteArray());
    }

    @Test
    void manyStreamsWaitUntilTheirDeadlinesAndASmallOnePasses() {
        other.holdResult(node.bean(Capacity.class).resultBytes());
        List<CompletableFuture<Integer>> streams = IntStream.range(0, 300)
                .mapToObj(_ -> CompletableFuture.supplyAsync(() -> streamed(kv, "medium"), Thread::startVirtualThread))
                .toList();

        assertThatThrownBy(() -> streamed(kv.withDeadlineAfter(1, TimeUnit.SECONDS), "medium")).hasMessageStartingWith("DEADLINE_EXCEEDED");
        assertThat(streamed(kv, "small")).isEqualTo(KEYS);
        awaitCalls(streams.size());
        other.rest();

        assertThat(streams).extracting(CompletableFuture::join).containsOnly(KEYS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"KV/Range", "KV/RangeStream", "KV/Txn"})
    void anUnreadListHoldsOnePageUntilOthersNeedIt(String method) throws Exception {
        // 2,140 MB, just below the limit.
        TxnRequest txn = TxnRequest.newBuilder()
                .addAllSuccess(Collections.nCopies(107, RequestOp.newBuilder().setRequestRange(under("large")).build()))
                .build();
        try (RawGrpc deaf = new RawGrpc(node.etcdPort())) {
            deaf.open(method).data(Http2.END_STREAM, framed(method.equals("KV/Txn") ? txn : under("large")));
            await().atMost(Duration.ofMinutes(1)).until(() -> Clients.gauge(node, "kv.etcd.backlog.bytes") > 10_000);

            assertThat(used("result_bytes")).isZero();
            assertThat(used("response_bytes")).isBetween(1e6, 1.5e6);
            assertThat(streamed(kv, "large")).isEqualTo(KEYS);
            // A list's client may pause for this long.
            node.bean(SkippingClock.class).skippedNanos.addAndGet(TimeUnit.SECONDS.toNanos(10));
            // The sorted keys of a large range can need the whole budget.
            BudgetInternals.holdAllForLists(other);
            awaitCalls(0);
        }
    }

    @Test
    void watchersThatWaitForALargeRevisionDelayNoListAndFrozenOnesLeaveTheQueue() throws Exception {
        for (int i = 0; i < 4; i++) {
            kv.put(Clients.put("drained" + i, 1_000_000));
        }
        RangeRequest range = under("drained");
        long revision = kv.deleteRange(
                DeleteRangeRequest.newBuilder().setKey(range.getKey()).setRangeEnd(range.getRangeEnd()).build())
                .getHeader().getRevision();
        WatchRequest create = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(range.getKey()).setRangeEnd(range.getRangeEnd())
                        .setStartRevision(revision).setPrevKv(true))
                .build();
        other.holdMessage(node.bean(Capacity.class).responseBytes() / 4 * 3);
        var healthy = WatchGrpc.newBlockingV2Stub(node.channel()).watch();
        healthy.write(create);
        assertThat(healthy.read().getCreated()).isTrue();

        try (RawGrpc frozen = new RawGrpc(node.etcdPort())) {
            for (int i = 0; i < 30; i++) {
                frozen.open("Watch/Watch").data(0, framed(create));
            }
            await().atMost(Duration.ofMinutes(1)).until(() -> node.bean(MeterRegistry.class).find("kv.etcd.requests")
                    .tag("code", "UNAVAILABLE").timers().stream().mapToLong(Timer::count).sum() == 30);
        }
        assertThat(kv.range(under("large")).getKvsCount()).as("while the healthy watcher waits").isEqualTo(KEYS);
        awaitCalls(1);
        other.rest();

        assertThat(healthy.read().getEventsList()).extracting(event -> event.getPrevKv().getValue().size())
                .hasSize(4).containsOnly(1_000_000);
        healthy.cancel("Done", null);
    }
}
