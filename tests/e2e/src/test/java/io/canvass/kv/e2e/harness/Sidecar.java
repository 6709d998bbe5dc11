package io.canvass.kv.e2e.harness;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** A TCP proxy in front of a node's peer port. Like a service mesh, it accepts a connection even if the node is dead. */
public final class Sidecar {
    public static final int PORT = 15006;

    private Sidecar() {}

    /** @param args the node's address */
    public static void main(String[] args) throws IOException {
        InetAddress address = InetAddress.ofLiteral(args[0]);
        try (ServerSocket server = new ServerSocket(PORT, 0, address)) {
            while (true) {
                Socket peer = server.accept();
                try {
                    Socket node = new Socket(address, NamespacedNode.PEER_PORT);
                    Thread.ofPlatform().start(() -> copy(peer, node));
                    Thread.ofPlatform().start(() -> copy(node, peer));
                } catch (IOException _) {
                    peer.close();
                }
            }
        }
    }

    private static void copy(Socket from, Socket to) {
        try (from; to) {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException _) {
            // One side has closed its connection.
        }
    }
}
