package io.canvass.kv.startup;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

@Timeout(60)
class StartingHttpTest {
    private static final InetSocketAddress ANY = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    @Test
    void aWaitingNodeIsAliveButNotReadyAndThenFreesThePort() throws IOException, InterruptedException {
        int port;
        try (StartingHttp http = new StartingHttp(ANY, Optional.empty(), List.of("/livez"))) {
            port = http.port();
            assertThat(get(port, "/livez").statusCode()).isEqualTo(200);
            assertThat(get(port, "/readyz").statusCode()).isEqualTo(503);
            HttpResponse<String> read = get(port, "/v1/kv/a");
            assertThat(read.statusCode()).isEqualTo(503);
            assertThat(read.headers().firstValue("Retry-After")).hasValue("1");
            assertThat(read.body()).contains("/problems/starting", "\"outcome\":\"not-applied\"");
        }
        try (ServerSocket service = new ServerSocket()) {
            service.setReuseAddress(true);
            service.bind(new InetSocketAddress(ANY.getAddress(), port));
            assertThat(service.isBound()).isTrue();
        }
    }

    @Test
    void aPortConflictIsLeftForTheRealServerToReport() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, ANY.getAddress());
                StartingHttp http = new StartingHttp(new InetSocketAddress(ANY.getAddress(), other.getLocalPort()),
                        Optional.empty(), List.of())) {
            assertThat(http.port()).isEqualTo(-1);
        }
    }

    private static HttpResponse<String> get(int port, String path) throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build(),
                    HttpResponse.BodyHandlers.ofString());
        }
    }
}
