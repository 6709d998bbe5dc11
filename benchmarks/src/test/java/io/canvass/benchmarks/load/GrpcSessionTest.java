package io.canvass.benchmarks.load;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The gRPC workloads on a session whose server is played by the test. */
class GrpcSessionTest {
    private static final EventLoop.Schedule SCHEDULE = new EventLoop.Schedule(0, Long.MAX_VALUE);

    private final Tally tally = new Tally();
    private final GrpcSession session = new GrpcSession("a:1");
    private final List<GrpcSession> sessions = List.of(session);

    @Test
    void countsOnlyCallsThatReturnTheValue() throws IOException {
        LoadOptions options = options("--streams 6");
        new Callers(options, sessions, tally, _ -> new KeyCalls.Get(options, () -> 42)).start(SCHEDULE, 0);
        byte[] found = header(1).bytes(2, keyValue("bench/", 42, 256, 1)).build();
        ByteBuffer input = ByteBuffer.allocate(2_048)
                .put(frame(GrpcSession.HEADERS, 0, 1, 2))
                .put(data(1, found))
                .put(data(3, header(1).bytes(2, keyValue("bench/", 42, 255, 1)).build()))
                .put(trailers(3))
                .put(trailers(5))
                .put(data(7, found))
                .put(frame(GrpcSession.RST_STREAM, 0, 7, 4))
                .put(data(9, header(1).bytes(2, keyValue("bench/", 43, 256, 1)).build()))
                .put(trailers(9))
                .put(frame(GrpcSession.DATA, 0, 11, 30).putInt(10, 300))
                .put(trailers(11))
                .put(trailers(1))
                .flip();
        int end = input.limit();
        for (int received = 1; received <= end; received++) {
            session.consume(input.limit(received), 1);
        }
        assertThat(tally.answered()).isEqualTo(1);
        assertThat(tally.errors()).isEqualTo(Map.of("gRPC error", 3L, "value missing or short", 2L));
    }

    @Test
    void waitsForTheFlowControlWindow() throws IOException {
        startPuts("--payload 16000 --streams 8");
        assertThat(session.output().position() / 16_000).isEqualTo(4);
        session.consume(frame(GrpcSession.WINDOW_UPDATE, 0, 0, 4).putInt(9, 16_000), 1);
        assertThat(session.output().position() / 16_000).isEqualTo(5);
    }

    @Test
    void encodesTheSameKeyAndValueLengthAsTheHttpRequests() {
        startPuts("--op put");
        assertThat(sent()).contains("/etcdserverpb.KV/Put").containsPattern("\0\0\0\1\024\n\017bench/000000042\022\200\2[A-Za-z]{256}\\z");
    }

    @Test
    void aTransactionComparesTheLastRevisionAndCountsOnlyIfItSucceeded() throws IOException {
        CompareAndPut workload = new CompareAndPut(options("--keys 1"), sessions, tally);
        workload.prepare();
        reply(1, header(9).bytes(2, keyValue("txn/", 0, 0, 7)));
        workload.start(SCHEDULE, 0);
        assertThat(sent()).contains("txn/000000000\060\7");
        reply(3, header(20).number(2, 1).bytes(3, new Message.Builder().bytes(2, header(20).build()).build()));
        assertThat(sent()).contains("txn/000000000\060\024");
        reply(5, header(21));
        assertThat(tally.answered()).isEqualTo(1);
        assertThat(tally.errors()).isEqualTo(Map.of("comparison failed", 1L));
    }

    @ParameterizedTest
    @CsvSource({"500, 600, 9, 1", "499, 600, 9, 0", "500, 500, 9, 0", "500, 600, 10, 0"})
    void aPageCountsOnlyWithAllKeysOfItsRevisionAndTheRightCount(int keys, int count, int modRevision, int answered) throws IOException {
        LoadOptions options = options("--op page --keys 600 --payload 1");
        new Callers(options, sessions, tally, caller -> new PagedList(options, caller)).start(SCHEDULE, 0);
        reply(1, header(10));
        Message.Builder page = header(10);
        for (int i = 0; i < keys; i++) {
            page.bytes(2, keyValue("bench/", i, 1, modRevision));
        }
        reply(3, page.number(3, 1).number(4, count));
        assertThat(tally.answered()).isEqualTo(answered);
        assertThat(tally.errors()).hasSize(1 - answered);
    }

    @Test
    void everyWatcherMustReceiveEachWriteOnce() throws IOException {
        FanOut workload = new FanOut(options("--watchers 2"), sessions, tally);
        workload.prepare();
        session.consume(data(1, header(1).number(3, 1).build()), 1);
        session.consume(data(1, header(1).number(2, 1).number(3, 1).build()), 1);
        assertThat(workload.pending()).isZero();
        workload.start(SCHEDULE, 0);
        workload.tick(0);
        reply(3, header(2));
        byte[] event = header(2).bytes(11, new Message.Builder().bytes(2, keyValue("watched/", 0, 256, 2)).build()).build();
        session.consume(data(1, event), 1);
        session.consume(data(1, event), 1);
        assertThat(tally.answered()).isEqualTo(1);
        assertThat(tally.errors()).isEqualTo(Map.of("event wrong or out of order", 1L));
        assertThat(workload.pending()).as("the second watcher's event").isEqualTo(1);
    }

    @Test
    void aLeaseIsRenewedThreeTimesPerTtlAndMustNotExpire() throws IOException {
        KeepAlives workload = new KeepAlives(options("--leases 1"), sessions, tally);
        workload.prepare();
        reply(1, header(1).number(2, 77));
        workload.start(SCHEDULE, 0);
        workload.tick(10_000_000_000L);
        assertThat(workload.pending()).isEqualTo(3);
        session.consume(data(3, header(1).number(2, 77).number(3, 10).build()), 10_000_000_001L);
        session.consume(data(3, header(1).number(2, 77).build()), 10_000_000_001L);
        assertThat(tally.answered()).isEqualTo(1);
        assertThat(tally.errors()).isEqualTo(Map.of("lease not renewed", 1L));
    }

    private void startPuts(String args) {
        LoadOptions options = options(args);
        new Callers(options, sessions, tally, _ -> new KeyCalls.Put(options, () -> 42)).start(SCHEDULE, 0);
    }

    private String sent() {
        String text = StandardCharsets.ISO_8859_1.decode(session.output().flip()).toString();
        session.output().clear();
        return text;
    }

    private void reply(int stream, Message.Builder response) throws IOException {
        session.consume(data(stream, response.build()), 1);
        session.consume(trailers(stream), 1);
    }

    private static LoadOptions options(String args) {
        return LoadOptions.parse(List.of(("--kind grpc --connections 1 --target http://127.0.0.1:1 " + args).split(" ", -1)));
    }

    private static Message.Builder header(long revision) {
        return new Message.Builder().bytes(1, new Message.Builder().number(3, revision).build());
    }

    private static byte[] keyValue(String prefix, int key, int valueBytes, long modRevision) {
        return new Message.Builder().bytes(1, EtcdApi.key(prefix, key)).number(3, modRevision).bytes(5, new byte[valueBytes]).build();
    }

    private static ByteBuffer data(int stream, byte[] message) {
        return frame(GrpcSession.DATA, 0, stream, 5 + message.length).putInt(10, message.length).put(14, message);
    }

    private static ByteBuffer trailers(int stream) {
        return frame(GrpcSession.HEADERS, GrpcSession.END_STREAM, stream, 2);
    }

    private static ByteBuffer frame(int type, int flags, int stream, int length) {
        return ByteBuffer.allocate(9 + length).putInt(length << 8 | type).put((byte) flags).putInt(stream).clear();
    }
}
