package io.canvass.kv.etcd.gateway;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.etcd.RawHttp;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.RangeRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;

import static io.canvass.kv.etcd.RawHttp.base64;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Sends the same write to the HTTP port and the etcd port, in the forms that RFC 9112 forbids and allows. A proxy in
 * front may read a forbidden form differently, so neither port may apply it, or read another request after it.
 *
 * <p>In a template, {@code $M} is the method, {@code $T} the target, {@code $B} the body, and {@code $D} and {@code $X}
 * are the body's length in decimal and hexadecimal digits.
 */
@Timeout(180)
@Tag("full")
class MalformedHttpTest {
    private static final String LINE = "$M $T HTTP/1.1\r\n";
    private static final String HOST = "Host: localhost\r\n";
    private static final String BODY = "Content-Length: $D\r\n\r\n$B";
    private static final String CHUNKS = "\r\n$X\r\n$B\r\n0\r\n\r\n";
    private static final String CHUNKED = LINE + HOST + "Transfer-Encoding: chunked\r\n\r\n";

    private final EtcdNode node = EtcdNode.shared();

    private record Port(int number, String method, String target, String body, String key, String value) {}

    private record Group(String template, List<String> parts) {}

    static Stream<String> forbidden() {
        return all(
                each(CHUNKED + "@\r\n$B\r\n0\r\n\r\n", "$X 1", " $X", "\t$X", "$X ", "$X\t", "$X\0", "\0$X", "+$X",
                        "-$X", "0x$X", "$Xg", "$X,$X", "", "$X\r", "$X\13", "1000000000000000$X", "$X;a\nb",
                        "$X;a=\"\r\n\"", "$X;\0", "$X;a=\"b", "$X;a="),
                each(CHUNKED + "@", "$X\n$B\r\n0\r\n\r\n", "$X\r\n$B\n0\r\n\r\n", "$X\r\n$Bxx\r\n0\r\n\r\n",
                        "$X\r\n$B0\r\n\r\n", "$X\r\n$B\r\n0\n\r\n", "$X\r\n$B\r\n0 0\r\n\r\n",
                        "$X\r\n$B\r\n-0\r\n\r\n", "$X\r\n$B\r\n0\r\n\n"),
                each(CHUNKED + "$X\r\n$B\r\n0\r\n@\r\n\r\n", "no colon", "a b: c", "a: \0", "a : b", ": a"),
                each(LINE + HOST + "Content-Length: @\r\n\r\n$B", "+$D", "-$D", "$D 1", "$D, 1", "$D, $D", "0x$X",
                        "$D.0", "", "$D\0", "\13$D", "$D\13", "$D\f", "9223372036854775808", "$D\r\nContent-Length: 1",
                        "$D\r\nContent-Length: $D"),
                each(LINE + HOST + "Transfer-Encoding: @\r\n" + CHUNKS, "gzip", "identity", "xchunked", "chunked, gzip",
                        "gzip, chunked", "chunked, chunked", "\"chunked\"", "\13chunked", "chunked\13", "chunked;a=b",
                        "chunked\r\nTransfer-Encoding: chunked", "chunked\r\nContent-Length: $D",
                        "chunked\r\ncontent-length: 0", "chunked\r\nContent-Length: x"),
                each(LINE + HOST + "@\r\n" + BODY, "no colon", "a : b", "a\t: b", ": a", "a b: c", "a\0: b", "é: b",
                        "a(: b", "a: b\0c", "a: b\0", "a: \0b", "a: b\rc", "a: b\177", "a: b\1c",
                        "Transfer-Encoding : chunked", "Transfer-Encoding:", "Host: localhost"),
                each(LINE + "Host: @\r\n" + BODY, "local host", "localhost:x", "a@localhost", "localhost/a",
                        "localhost,localhost", "[::1"),
                each(LINE + "@" + BODY, "", " " + HOST, "Host: localhost\n", HOST + "a: b\nc: d\r\n"),
                each("@", "$M $T HTTP/1.1\n" + HOST + BODY, LINE + HOST + "Content-Length: $D\r\n\n$B"),
                each("@\r\n" + HOST + BODY, "$M $T http/1.1", "$M $T HTTP/1.10", "$M $T HTTP/01.1", "$M $T HTTP/2.0",
                        "$M $T HTTP/1.1 a", "$M $T", "$M\0 $T HTTP/1.1", "\0$M $T HTTP/1.1", "$M $T\0 HTTP/1.1",
                        "$M $T#a HTTP/1.1", "$M $T?\1 HTTP/1.1", "$M $T?é HTTP/1.1"),
                each("$M $T HTTP/1.0\r\n@", "Transfer-Encoding: chunked\r\n" + CHUNKS, HOST + HOST + BODY,
                        "Content-Length: 1\r\n" + BODY));
    }

    static Stream<String> allowed() {
        return all(
                each(CHUNKED + "@\r\n$B\r\n0\r\n\r\n", "$X", "000$X", "$X;a", "$X;a=b;c=\"d\"", "$X; a = b"),
                each(CHUNKED + "$X\r\n$B\r\n@\r\n\r\n", "000", "0;a=b", "0\r\nChecksum: a"),
                each(LINE + HOST + "@\r\n" + CHUNKS, "transfer-encoding:CHUNKED", "Transfer-Encoding: \tchunked ",
                        "X-Content-Length: 1\r\nTransfer-Encoding: chunked"),
                each(LINE + HOST + "@\r\n\r\n$B", "content-length:$D", "Content-Length: \t00$D \t"),
                each(LINE + HOST + "@\r\n" + BODY, "a:", "a:     b  ", "a: é\tb", "a!#%&'*+-.^_`|~: b"),
                each(LINE + "Host: @\r\n" + BODY, "LOCALHOST:80", "127.0.0.1", "[::1]:2379", "kv_1:80", "kv-1.a.localhost."),
                each("@" + BODY, "\r\n" + LINE + HOST, "\r\n\n" + LINE + HOST, "$M $T HTTP/1.0\r\n"));
    }

    /**
     * RFC 9112 lets a server accept other white space in the request line (3) and a folded header (5.2). It tells a
     * server to ignore chunk extensions (7.1.1). Tomcat and Netty choose differently, and have no setting for it.
     */
    static Stream<String> leftToTheServer() {
        return all(
                each(LINE + HOST + "a: b\r\n @\r\n" + BODY, "c", "a longer line"),
                each("@" + HOST + BODY, " " + LINE, "$M\13$T HTTP/1.1\r\n", "$M $T HTTP/1.1 \r\n"),
                each(CHUNKED + "$X@\r\n$B\r\n0\r\n\r\n", ";", ";a b", ";=a", " ;a", ";a=\"\\\"\""));
    }

    private static Stream<String> all(Group... groups) {
        return Stream.of(groups)
                .flatMap(group -> group.parts().stream().map(part -> group.template().replace("@", part)));
    }

    /** Each part replaces the template's {@code @}. */
    private static Group each(String template, String... parts) {
        return new Group(template, List.of(parts));
    }

    @ParameterizedTest(name = "[{index}]")
    @MethodSource("forbidden")
    void bothPortsRefuseAndApplyNeitherTheRequestNorTheNextOne(String template) throws IOException {
        for (Port port : ports()) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), port.number());
            try (RawHttp http = new RawHttp(socket)) {
                int status = http.send(fill(template + LINE + HOST + BODY, port)).reply().status();
                socket.shutdownOutput();

                assertThat(status).as(describe(template, port)).isIn(400, 501, 505);
                assertThat(http.rest()).as(describe(template, port)).doesNotContain("HTTP/1.1 2");
            }
            assertThat(stored(port)).as(describe(template, port)).isEmpty();
        }
    }

    @ParameterizedTest(name = "[{index}]")
    @MethodSource("allowed")
    void bothPortsApply(String template) throws IOException {
        for (Port port : ports()) {
            assertThat(status(template, port)).as(describe(template, port)).isIn(200, 201);
            assertThat(stored(port)).as(describe(template, port)).containsExactly(port.value());
        }
    }

    @ParameterizedTest(name = "[{index}]")
    @MethodSource("leftToTheServer")
    void eachPortAppliesTheWholeBodyOrRefuses(String template) throws IOException {
        for (Port port : ports()) {
            List<String> expected = status(template, port) == 400 ? List.of() : List.of(port.value());

            assertThat(stored(port)).as(describe(template, port)).isEqualTo(expected);
        }
    }

    /** The first request's body stays in Tomcat's buffer, and is not part of the second one's headers. */
    @Test
    void aPipelinedWriteMayFollowABodyWithLineFeeds() throws IOException {
        Port port = ports().getFirst();
        String first = LINE + HOST + "Content-Length: 20\r\n\r\na\ncontent-length: 1\n";
        try (RawHttp http = new RawHttp(port.number())) {
            http.send(fill(first + CHUNKED + "$X\r\n$B\r\n0\r\n\r\n", port));

            assertThat(List.of(http.reply().status(), http.reply().status())).containsExactly(201, 200);
        }
    }

    private static int status(String template, Port port) throws IOException {
        try (RawHttp http = new RawHttp(port.number())) {
            return http.send(fill(template, port)).reply().status();
        }
    }

    private List<Port> ports() {
        String key = "malformed/" + UUID.randomUUID();
        String value = "a value of more than 16 bytes";
        String put = "{\"key\":\"" + base64(key + "/v3") + "\",\"value\":\"" + base64(value) + "\"}";
        return List.of(
                new Port(URI.create(node.httpUrl()).getPort(), "PUT", "/v1/kv/" + key, value, key, value),
                new Port(node.etcdPort(), "POST", "/v3/kv/put", put, key + "/v3", value));
    }

    private static String fill(String template, Port port) {
        int length = port.body().length();
        return template.replace("$M", port.method()).replace("$T", port.target()).replace("$B", port.body())
                .replace("$D", Integer.toString(length)).replace("$X", Integer.toHexString(length));
    }

    private List<String> stored(Port port) {
        RangeRequest range = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(port.key())).build();
        return KVGrpc.newBlockingStub(node.channel()).withWaitForReady().range(range).getKvsList().stream()
                .map(entry -> entry.getValue().toStringUtf8())
                .toList();
    }

    private static String describe(String template, Port port) {
        return port.target() + ": " + JsonMapper.shared().writeValueAsString(template);
    }
}
