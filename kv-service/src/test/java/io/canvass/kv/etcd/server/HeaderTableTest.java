package io.canvass.kv.etcd.server;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.fuzz.Http2;
import io.canvass.proto.etcd.KVGrpc;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.env.Environment;

import static org.assertj.core.api.Assertions.assertThat;

/** The node remembers the headers that it has sent in an HPACK table, and sends a repeated one as a short index. */
@Tag("full")
class HeaderTableTest {
    private static final short HEADER_TABLE_SIZE = 1;
    private static final int NAME_BYTES = 400;

    private final EtcdNode node = EtcdNode.shared();
    private final Socket socket = new Socket();
    private int stream = -1;

    HeaderTableTest() throws IOException {
        // A node closes new connections until it has caught up.
        var _ = KVGrpc.newBlockingStub(node.channel())
                .withWaitForReady()
                .withDeadlineAfter(Duration.ofMinutes(2))
                .put(Clients.put("header-table", 1));
        socket.setSoTimeout(120_000);
    }

    @AfterEach
    void close() throws IOException {
        socket.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {65_536, Integer.MAX_VALUE, 0xffff_ffff})
    void aClientCannotEnlargeTheTable(int size) throws IOException {
        beginWithTableSizes(node.etcdPort(), size);
        for (int method = 0; method < 20; method++) {
            assertThat(bytesOfRefusal(method)).isGreaterThan(NAME_BYTES / 2);
        }

        assertThat(bytesOfRefusal(19)).as("the newest message is an index").isLessThan(NAME_BYTES / 2);
        assertThat(bytesOfRefusal(0)).as("the oldest message is forgotten").isGreaterThan(NAME_BYTES / 2);
    }

    @Test
    void aClientCanTurnTheTableOff() throws IOException {
        beginWithTableSizes(node.etcdPort(), 0);

        assertThat(bytesOfRefusal(0)).isGreaterThan(NAME_BYTES / 2);
        assertThat(bytesOfRefusal(0)).as("a repeated message").isGreaterThan(NAME_BYTES / 2);
    }

    @Test
    void changesOfTheSizeDoNotPileUpUntilTheNextResponse() throws IOException {
        beginWithTableSizes(node.etcdPort(), IntStream.range(0, 1000).map(i -> 2048 + i % 2).toArray());

        assertThat(bytesOfRefusal(0)).isLessThan(2 * NAME_BYTES);
    }

    @ParameterizedTest
    @ValueSource(ints = {65_536, Integer.MAX_VALUE})
    void thePeerPortRemembersNoErrorMessage(int size) throws IOException {
        beginWithTableSizes(node.bean(Environment.class).getRequiredProperty("kv.peer.port", Integer.class), size);
        for (int method = 0; method < 20; method++) {
            assertThat(bytesOfRefusal(method)).isGreaterThan(NAME_BYTES / 2);
        }

        assertThat(bytesOfRefusal(0)).as("the oldest message").isGreaterThan(NAME_BYTES / 2);
        assertThat(bytesOfRefusal(19)).as("the newest message").isGreaterThan(NAME_BYTES / 2);
    }

    private void beginWithTableSizes(int port, int... sizes) throws IOException {
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        Http2 frames = Http2.begun();
        for (int size : sizes) {
            frames.frame(Http2.SETTINGS, 0, 0, ByteBuffer.allocate(6).putShort(HEADER_TABLE_SIZE).putInt(size).array());
        }
        socket.getOutputStream().write(frames.bytes());
    }

    /** Calls an unknown method, whose name the response repeats in a header. */
    private int bytesOfRefusal(int method) throws IOException {
        byte[] headers = Http2.block(new TreeMap<>(Map.of(":method", "POST", ":scheme", "http", ":authority", "test",
                ":path", "/" + "X".repeat(NAME_BYTES) + method, "content-type", "application/grpc")));
        stream += 2;
        socket.getOutputStream()
                .write(new Http2().frame(Http2.HEADERS, Http2.END_HEADERS | Http2.END_STREAM, stream, headers).bytes());
        DataInputStream input = new DataInputStream(socket.getInputStream());
        while (true) {
            int lengthAndType = input.readInt();
            int length = lengthAndType >>> 8;
            // The flags, the stream and the payload.
            input.skipNBytes(1L + Integer.BYTES + length);
            if ((lengthAndType & 0xff) == Http2.HEADERS) {
                return length;
            }
        }
    }
}
