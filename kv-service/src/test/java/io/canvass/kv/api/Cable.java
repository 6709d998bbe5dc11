package io.canvass.kv.api;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** Forwards connections to a port on loopback, and can be unplugged. */
final class Cable implements AutoCloseable {
    private final ServerSocket listener;
    private final int port;
    private final List<Socket> sockets = new ArrayList<>();
    private boolean plugged = true;

    Cable(int port) {
        this.port = port;
        try {
            listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread.startVirtualThread(() -> {
            try {
                while (true) {
                    connect(listener.accept());
                }
            } catch (IOException e) {
                // The cable is closed.
            }
        });
    }

    private synchronized void connect(Socket client) throws IOException {
        if (!plugged) {
            client.close();
            return;
        }
        Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
        sockets.addAll(List.of(client, server));
        Thread.startVirtualThread(() -> copy(client, server));
        Thread.startVirtualThread(() -> copy(server, client));
    }

    private static void copy(Socket from, Socket to) {
        try (from; to) {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException e) {
            // Both sides are closed.
        }
    }

    String url() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    synchronized void unplug() throws IOException {
        plugged = false;
        for (Socket socket : sockets) {
            socket.close();
        }
        sockets.clear();
    }

    synchronized void plug() {
        plugged = true;
    }

    @Override
    public void close() throws IOException {
        listener.close();
        unplug();
    }
}
