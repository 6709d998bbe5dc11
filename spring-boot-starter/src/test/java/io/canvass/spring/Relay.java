package io.canvass.spring;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import io.canvass.test.CanvassServer;

/** Forwards connections to the shared node, or drops them to simulate an outage. */
final class Relay implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final int target = URI.create(CanvassServer.shared().url()).getPort();
    private volatile boolean up;

    Relay() throws IOException {
        threads.execute(this::accept);
    }

    String url() {
        return "http://127.0.0.1:" + server.getLocalPort();
    }

    void open() {
        up = true;
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                if (up) {
                    Socket node = new Socket(InetAddress.getLoopbackAddress(), target);
                    threads.execute(() -> copy(client, node));
                    threads.execute(() -> copy(node, client));
                } else {
                    client.close();
                }
            }
        } catch (IOException e) {
            // The relay is closed.
        }
    }

    private static void copy(Socket from, Socket to) {
        try (from; to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException e) {
            // The other direction has ended.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        threads.shutdown();
    }
}
