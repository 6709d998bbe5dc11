package io.canvass.kv.e2e.load;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.proto.etcd.CompactionRequest;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.RangeResponse;
import io.canvass.proto.etcd.RequestOp;
import io.canvass.proto.etcd.TxnRequest;
import io.canvass.proto.etcd.WatchCreateRequest;
import io.canvass.proto.etcd.WatchGrpc;
import io.canvass.proto.etcd.WatchRequest;
import io.canvass.proto.etcd.WatchResponse;
import io.canvass.raft.transport.Ports;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Lists without a limit, on a node with a 256 MiB heap ({@link Repository#jvmFlags}). It prints how long they take. */
@Timeout(600)
@Tag("long")
class LargeRangesIT {
    private static final int LARGE_KEYS = 10_000;
    private static final int LARGE_BYTES = 12 << 10;
    private static final int SMALL_KEYS = 100_000;
    private static final int PUTS_PER_TXN = 100;
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final int port = Ports.next();

    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.of(1, "--kv.etcd.port=" + port);

    private final ManagedChannel channel = Grpc.newChannelBuilderForAddress("127.0.0.1", port, InsecureChannelCredentials.create())
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
    private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);

    @AfterEach
    void close() {
        channel.shutdownNow();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static RangeRequest.Builder under(String folder) {
        return RangeRequest.newBuilder().setKey(bytes(folder + "/")).setRangeEnd(bytes(folder + "0"));
    }

    private void fill(String folder, int keys, int valueBytes) {
        Random random = new Random(keys);
        byte[] value = new byte[valueBytes];
        for (int from = 0; from < keys; from += PUTS_PER_TXN) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = from; i < from + PUTS_PER_TXN; i++) {
                random.nextBytes(value);
                txn.addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder()
                        .setKey(bytes(folder + "/default/object-" + (1_000_000 + i)))
                        .setValue(ByteString.copyFrom(value))));
            }
            kv.txn(txn.build());
        }
    }

    private static <T> T timed(String what, Supplier<T> work) {
        long start = System.nanoTime();
        T result = work.get();
        System.out.printf(Locale.ROOT, "%s: %.0f ms%n", what, (System.nanoTime() - start) / 1e6);
        return result;
    }

    /** Drops the entries early, so that the test's own heap holds one response at most. */
    private int listed(String what, RangeRequest.Builder request) {
        return timed(what, () -> kv.range(request.build()).getKvsCount());
    }

    @Test
    void largeListsSucceedDuringWritesAndCompactionsAndWatchesContinue() throws Exception {
        LocalNode node = cluster.awaitLeader();
        fill("large", LARGE_KEYS, LARGE_BYTES);
        fill("small", SMALL_KEYS, 200);
        BlockingQueue<WatchResponse> events = watch();
        assertThat(events.take().getCreated()).isTrue();

        CompletableFuture<List<Integer>> lists = CompletableFuture.supplyAsync(() -> List.of(
                listed("large", under("large")),
                listed("large by value", under("large").setSortTarget(RangeRequest.SortTarget.VALUE)),
                listed("small", under("small")),
                listed("small by revision", under("small").setSortTarget(RangeRequest.SortTarget.MOD)),
                listed("small by value", under("small").setSortTarget(RangeRequest.SortTarget.VALUE))), Thread::startVirtualThread);
        long slowestNanos = 0;
        while (!lists.isDone()) {
            long start = System.nanoTime();
            long revision = kv.put(PutRequest.newBuilder().setKey(bytes("watched")).build()).getHeader().getRevision();
            assertThat(events.take().getEvents(0).getKv().getModRevision()).isEqualTo(revision);
            slowestNanos = Math.max(slowestNanos, System.nanoTime() - start);
            kv.compact(CompactionRequest.newBuilder().setRevision(revision).build());
            TimeUnit.MILLISECONDS.sleep(50);
        }
        System.out.printf(Locale.ROOT, "slowest write and event: %.0f ms%n", slowestNanos / 1e6);
        assertThat(lists.get()).containsExactly(LARGE_KEYS, LARGE_KEYS, SMALL_KEYS, SMALL_KEYS, SMALL_KEYS);
        assertThat(timed("small in pages", this::listInPages)).isEqualTo(SMALL_KEYS);

        aStalledClientDelaysNoOther(node);
        assertThat(timed("large, four times as JSON", () -> jsonBytes(4))).isGreaterThan(4L * LARGE_KEYS * LARGE_BYTES / 3 * 4);
        assertThat(node.log()).doesNotContain("OutOfMemoryError", "OutOfDirectMemoryError", " ERROR ");
    }

    private int listInPages() {
        RangeRequest.Builder request = under("small").setLimit(500);
        int listed = 0;
        while (true) {
            RangeResponse page = kv.range(request.build());
            assertThat(page.getCount()).isEqualTo(SMALL_KEYS - listed);
            if (listed == 0) {
                request.setRevision(page.getHeader().getRevision());
                kv.put(PutRequest.newBuilder().setKey(bytes("small/new")).build());
            }
            listed += page.getKvsCount();
            if (!page.getMore()) {
                return listed;
            }
            request.setKey(page.getKvsList().getLast().getKey().concat(bytes("\0")));
        }
    }

    private void aStalledClientDelaysNoOther(LocalNode node) {
        ClientCall<RangeRequest, RangeResponse> stalled = channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
        stalled.start(new ClientCall.Listener<>() {}, new Metadata());
        stalled.sendMessage(under("large").build());
        stalled.halfClose();
        await().atMost(PATIENCE).until(() -> !isResponseMemoryFree(node));
        assertThat(listed("large beside a stalled client", under("large"))).isEqualTo(LARGE_KEYS);
        stalled.cancel("Done", null);
        await().atMost(PATIENCE).until(() -> isResponseMemoryFree(node));
    }

    private static boolean isResponseMemoryFree(LocalNode node) {
        return node.http().get(node.url() + "/actuator/prometheus").body().lines()
                .filter(line -> line.startsWith("kv_capacity_used{") && line.contains("response_bytes"))
                .findFirst().orElseThrow().endsWith(" 0.0");
    }

    /** From two ranges on, the response is larger than the node's heap and than its direct memory. */
    private long jsonBytes(int ranges) {
        String range = "{\"request_range\":{\"key\":\"bGFyZ2Uv\",\"range_end\":\"bGFyZ2Uw\"}}";
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v3/kv/txn"))
                .POST(HttpRequest.BodyPublishers.ofString("{\"success\":[" + String.join(",", Collections.nCopies(ranges, range)) + "]}"))
                .build();
        AtomicLong bytes = new AtomicLong();
        try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            http.sendAsync(request, HttpResponse.BodyHandlers.ofByteArrayConsumer(part -> part.ifPresent(some -> bytes.addAndGet(some.length))))
                    .join();
        }
        return bytes.get();
    }

    /** On the same connection as the lists. */
    private BlockingQueue<WatchResponse> watch() {
        BlockingQueue<WatchResponse> events = new LinkedBlockingQueue<>();
        WatchGrpc.newStub(channel).watch(new StreamObserver<>() {
            @Override
            public void onNext(WatchResponse response) {
                events.add(response);
            }

            @Override
            public void onError(Throwable failure) {
                onCompleted();
            }

            @Override
            public void onCompleted() {
                events.add(WatchResponse.getDefaultInstance());
            }
        }).onNext(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("watched"))).build());
        return events;
    }
}
