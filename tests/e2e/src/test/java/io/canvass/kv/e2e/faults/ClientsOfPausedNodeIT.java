package io.canvass.kv.e2e.faults;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

/** A node pauses for longer than its limits for clients, while requests have partly arrived on both ports. */
@Tag("full")
@Timeout(600)
class ClientsOfPausedNodeIT {
    private static final Duration LIMIT = Duration.ofSeconds(6);
    /** Time for the node to read, and to check each connection. */
    private static final Duration SWEEP = Duration.ofSeconds(1);

    private static final String BODY = "{\"key\":\"YQ==\"}";
    private static final String REST = " HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
            + "Content-Length: " + BODY.length() + "\r\n\r\n" + BODY;

    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.of(1,
            "--kv.request.head-timeout=" + LIMIT, "--kv.request.body-timeout=" + LIMIT).withEtcdPorts();

    private final List<Socket> sockets = new ArrayList<>();

    private record Partial(Socket socket, String sent, String unsent) {
        /** The status line, or else how the connection ended. */
        String answer() {
            try {
                return "" + new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII)).readLine();
            } catch (IOException e) {
                return e.toString();
            }
        }
    }

    @AfterEach
    void disconnect() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Test
    void thePauseDoesNotCountAgainstTheClients() throws IOException, InterruptedException {
        LocalNode node = cluster.awaitLeader();
        // A cold node might begin to read the bodies only after the pause.
        finish(begin(node));

        List<Partial> requests = begin(node);
        Thread.sleep(SWEEP);
        node.pause();
        Thread.sleep(LIMIT);
        node.resume();
        Thread.sleep(SWEEP);
        finish(requests);
    }

    private List<Partial> begin(LocalNode node) throws IOException {
        List<Partial> requests = begin(node.settings().httpPort(), "PUT /v1/kv/a" + REST);
        requests.addAll(begin(node.etcdPort(), "POST /v3/kv/put" + REST));
        return requests;
    }

    /** One client stops before its request, one in the headers, and one in the body. */
    private List<Partial> begin(int port, String request) throws IOException {
        List<Partial> requests = new ArrayList<>();
        for (int cut : List.of(0, request.indexOf("Content-Type"), request.length() - 1)) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
            sockets.add(socket);
            socket.setSoTimeout((int) LocalNode.START_LIMIT.toMillis());
            socket.getOutputStream().write(request.getBytes(US_ASCII), 0, cut);
            requests.add(new Partial(socket, request.substring(0, cut), request.substring(cut)));
        }
        return requests;
    }

    private static void finish(List<Partial> requests) throws IOException {
        for (Partial request : requests) {
            request.socket().getOutputStream().write(request.unsent().getBytes(US_ASCII));
        }
        assertThat(requests).allSatisfy(request -> assertThat(request.answer()).startsWith("HTTP/1.1 20"));
    }
}
