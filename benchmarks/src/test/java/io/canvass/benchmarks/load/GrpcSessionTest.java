package io.canvass.benchmarks.load;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class GrpcSessionTest {
    private static final int TRAILERS = GrpcSession.END_STREAM;

    private final Tally tally = new Tally();

    @Test
    void countsOnlyCallsThatReturnTheValue() throws IOException {
        GrpcSession session = session("--op get --streams 4");
        ByteBuffer input = ByteBuffer.allocate(1_024)
                .put(frame(GrpcSession.HEADERS, 0, 1, 2))
                .put(frame(GrpcSession.DATA, 0, 1, 300))
                .put(frame(GrpcSession.DATA, 0, 3, 30))
                .put(frame(GrpcSession.HEADERS, TRAILERS, 3, 2))
                .put(frame(GrpcSession.HEADERS, TRAILERS, 5, 400))
                .put(frame(GrpcSession.RST_STREAM, 0, 7, 4))
                .put(frame(GrpcSession.HEADERS, TRAILERS, 1, 2))
                .flip();
        int end = input.limit();
        for (int received = 1; received <= end; received++) {
            session.consume(input.limit(received), 1);
        }
        assertThat(tally.answered()).isEqualTo(1);
        assertThat(tally.errors()).isEqualTo(Map.of("gRPC error", 2L, "value missing or short", 1L));
        assertThat(session.inFlight()).isZero();
    }

    @Test
    void waitsForTheFlowControlWindow() throws IOException {
        GrpcSession session = session("--payload 16000 --streams 8");
        assertThat(session.inFlight()).isEqualTo(4);
        session.consume(frame(GrpcSession.WINDOW_UPDATE, 0, 0, 4).putInt(9, 16_000), 1);
        session.startCalls(() -> 42, 1);
        assertThat(session.inFlight()).isEqualTo(5);
    }

    @Test
    void encodesTheSameKeyAndValueAsTheHttpRequests() {
        assertThat(StandardCharsets.ISO_8859_1.decode(session("--op put").output().flip()).toString())
                .contains("/etcdserverpb.KV/Put")
                .endsWith("\0\0\0\1\024\n\017bench/000000042\022\200\2" + RequestTemplate.value(256));
    }

    private GrpcSession session(String args) {
        LoadOptions options = LoadOptions.parse(List.of(("--kind grpc --target http://127.0.0.1:1 " + args).split(" ", -1)));
        GrpcSession session = new GrpcSession(options, options.targets().getFirst(), new EventLoop.Schedule(0, 10), tally);
        session.startCalls(() -> 42, 0);
        return session;
    }

    private static ByteBuffer frame(int type, int flags, int stream, int length) {
        return ByteBuffer.allocate(9 + length).putInt(length << 8 | type).put((byte) flags).putInt(stream).clear();
    }
}
