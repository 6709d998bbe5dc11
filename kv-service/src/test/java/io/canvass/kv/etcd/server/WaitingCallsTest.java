package io.canvass.kv.etcd.server;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.etcd.RawHttp;
import io.canvass.kv.etcd.call.Exchange;
import io.canvass.kv.fuzz.Http2;
import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.security.Call;
import io.canvass.kv.node.security.Caller;
import io.canvass.kv.node.service.Admission;
import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.Client;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.LeaseGrantRequest;
import io.canvass.proto.etcd.LeaseGrpc;
import io.canvass.proto.etcd.LeaseKeepAliveRequest;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.RequestOp;
import io.canvass.proto.etcd.TxnRequest;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.buffer.PooledByteBufAllocator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static io.canvass.kv.etcd.server.Clients.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Calls that find a budget used up. The test itself holds the budget, so no result depends on speed. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
class WaitingCallsTest {
    private static final int THREADS = 40;

    // The limit on connections also limits the threads.
    private final EtcdNode node = EtcdNode.start("server.tomcat.max-connections=" + THREADS);
    private final KVGrpc.KVFutureStub kv = KVGrpc.newFutureStub(node.channel());
    private final Capacity capacity = node.bean(Capacity.class);
    private final Admitted other =
            node.bean(Admission.class).admit(new Call(new Caller.Anybody(), "GET", "/", "127.0.0.1", "other"), Client.NONE);

    private static RangeRequest under(String prefix) {
        return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(prefix)).setRangeEnd(ByteString.copyFromUtf8(prefix + "~")).build();
    }

    private void awaitGauge(String name, double value, String... tags) {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(Clients.gauge(node, name, tags)).as(name).isEqualTo(value));
    }

    @AfterEach
    void everythingIsGivenBack() {
        other.rest();
        awaitGauge("kv.etcd.calls", 0);
        awaitGauge("kv.etcd.backlog.bytes", 0);
        Stream.of("body_bytes", "result_bytes", "response_bytes", "active_requests")
                .forEach(budget -> awaitGauge("kv.capacity.used", 0, "budget", budget));
    }

    @AfterAll
    void stop() {
        node.close();
    }

    /** On the connection of the waiting calls. */
    private void smallCallsAndRenewalsPass() throws Exception {
        kv.put(put("small", 10_000)).get();
        assertThat(kv.range(under("small")).get().getCount()).isOne();
        long lease = LeaseGrpc.newBlockingStub(node.channel()).leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()).getID();
        var renewals = LeaseGrpc.newBlockingV2Stub(node.channel()).leaseKeepAlive();
        renewals.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
        assertThat(renewals.read().getTTL()).isEqualTo(600);
        renewals.cancel("Done", null);
    }

    private void allWaitAndThenSucceed(List<? extends Future<?>> calls) throws Exception {
        awaitGauge("kv.etcd.calls", calls.size());
        smallCallsAndRenewalsPass();
        assertThat(calls).noneMatch(Future::isDone);
        other.rest();
        for (Future<?> call : calls) {
            call.get();
        }
    }

    /** Together, their windows exceed that of the connection. */
    @Test
    void largeWritesWaitWithOneWindowEach() throws Exception {
        kv.put(put("connected", 1)).get();
        other.holdBody(capacity.bodyBytes());

        var writes = IntStream.range(0, 400).mapToObj(_ -> kv.put(put("body", 100_000))).toList();

        await().atMost(Duration.ofMinutes(1)).until(() -> Clients.gauge(node, "kv.etcd.backlog.bytes") >= 400 * Admitted.SMALL_BYTES);
        smallCallsAndRenewalsPass();
        assertThat(Clients.gauge(node, "kv.etcd.backlog.bytes")).isLessThan(2 * 400 * Admitted.SMALL_BYTES);
        allWaitAndThenSucceed(writes);
    }

    @Test
    void callsThatWaitForResultsLeaveTheThreadsToOthers() throws Exception {
        kv.put(put("result", 50_000)).get();
        other.holdResult(capacity.resultBytes());

        allWaitAndThenSucceed(IntStream.range(0, 6 * THREADS).<Future<?>>mapToObj(i -> switch (i % 3) {
            case 0 -> kv.range(under("result"));
            case 1 -> kv.range(under("result").toBuilder().clearRangeEnd().build());
            default -> kv.put(put("result", 50_000).toBuilder().setPrevKv(true).build());
        }).toList());
    }

    @Test
    void aWaitEndsAtTheDeadlineChangesNothingAndIsCounted() throws Exception {
        Counter refusals = node.bean(MeterRegistry.class).counter("kv.limit.refusals", "limit", "capacity.body_bytes");
        double before = refusals.count();
        other.holdBody(capacity.bodyBytes());

        try (RawHttp http = new RawHttp(node.etcdPort())) {
            String body = "{\"key\":\"" + RawHttp.base64("late") + "\",\"value\":\"" + "A".repeat(20_000) + "\"}";
            assertThat(http.post("/v3/kv/put", body, "Grpc-Timeout: 1500m").status()).isEqualTo(504);
        }
        awaitGauge("kv.etcd.calls", 0);
        other.rest();

        assertThat(refusals.count()).isEqualTo(before + 1);
        assertThat(kv.range(under("late")).get().getCount()).isZero();
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aLimitThatEtcdLacksIsCountedAndLoggedAtMostOnceAMinute(CapturedOutput log) throws Exception {
        kv.put(put("returned", 1_000_000)).get();
        TxnRequest txn = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestPut(put("unwritten", 1)))
                .addAllSuccess(Collections.nCopies(10, RequestOp.newBuilder().setRequestRange(under("returned")).build()))
                .build();

        for (int i = 0; i < 4; i++) {
            assertThatThrownBy(kv.txn(txn)::get).hasMessageContaining("INVALID_ARGUMENT: canvass: ");
        }

        assertThat(node.bean(MeterRegistry.class).counter("kv.limit.refusals", "limit", "transaction result").count()).isEqualTo(4);
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() ->
                assertThat(log.getAll().lines()).filteredOn(line -> line.contains("limit transaction result")).hasSizeBetween(1, 2));
    }

    @Test
    void aCancelledCallAndThoseOfAFrozenClientLeaveTheQueue() throws Exception {
        other.holdBody(capacity.bodyBytes());
        Future<?> patient = kv.put(put("patient", 100_000));
        Future<?> cancelled = kv.put(put("cancelled", 100_000));
        try (RawGrpc frozen = new RawGrpc(node.etcdPort())) {
            frozen.open("KV/Put").data(0, Http2.message(0, 100_000));
            awaitGauge("kv.etcd.calls", 3);

            cancelled.cancel(true);

            allWaitAndThenSucceed(List.of(patient));
        }
    }

    @Test
    void aBodyBehindOtherDataOfItsConnectionHasNotStalled() throws Exception {
        other.holdBody(capacity.bodyBytes() - 250_000);
        double held = Clients.gauge(node, "kv.capacity.used", "budget", "body_bytes");
        try (RawGrpc busy = new RawGrpc(node.etcdPort()); RawHttp silent = new RawHttp(node.etcdPort())) {
            busy.open("KV/Put").data(0, Http2.message(0, 100_000));
            await().atMost(Duration.ofMinutes(1)).until(() -> Clients.gauge(node, "kv.capacity.used", "budget", "body_bytes") > held);
            silent.send(RawHttp.head("POST", "/v3/kv/put", "Content-Length: 100000"));
            awaitGauge("kv.etcd.calls", 2);
            Future<?> needsBoth = kv.put(put("both", 200_000));
            FutureTask<RawHttp.Reply> cut = new FutureTask<>(silent::reply);
            Thread.startVirtualThread(cut);

            byte[] sibling = put("sibling", 16_000).toByteArray();
            await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(10)).until(() -> {
                busy.open("KV/Put").data(Http2.END_STREAM, Http2.message(0, sibling.length, sibling));
                return cut.isDone();
            });
            kv.put(put("later", 1)).get();

            assertThat(cut.get().status()).isEqualTo(429);
            assertThat(needsBoth).isNotDone();
            // Now the connection is silent too.
            needsBoth.get();
        }
    }

    @Test
    void anUnreadLargeResponseHoldsAFewPiecesAndNoThread() throws Exception {
        for (int i = 0; i < 24; i++) {
            kv.put(put("huge" + i, 1_000_000)).get();
        }
        byte[] range = under("huge").toByteArray();
        PooledByteBufAllocator buffers = (PooledByteBufAllocator) Loops.BUFFERS;
        long before = buffers.pinnedDirectMemory();

        try (RawGrpc deaf = new RawGrpc(node.etcdPort())) {
            deaf.open("KV/Range").data(Http2.END_STREAM, Http2.message(0, range.length, range));
            await().atMost(Duration.ofMinutes(1)).until(() -> Clients.gauge(node, "kv.etcd.backlog.bytes") >= Exchange.PACED_BYTES);
            awaitGauge("kv.capacity.used", 0, "budget", "active_requests");

            assertThat(buffers.pinnedDirectMemory() - before).isLessThan(12_000_000);
            assertThat(kv.range(under("huge")).get().getKvsCount()).isEqualTo(24);
        }
    }
}
