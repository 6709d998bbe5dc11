import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

/** TCP relays from a second loopback address to the same ports on 127.0.0.1. They can hold back all traffic, like a cut cable. */
final class Relays {
    static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    private final InetAddress address;
    private final Map<Integer, ServerSocket> listeners = new ConcurrentHashMap<>();
    private volatile CountDownLatch whole = new CountDownLatch(0);

    Relays() throws IOException {
        address = secondLoopback();
    }

    /** Linux has all of 127.0.0.0/8, but may lack IPv6. macOS has only 127.0.0.1 and ::1. */
    private static InetAddress secondLoopback() throws IOException {
        for (String literal : List.of("127.0.0.2", "::1")) {
            if (canListen(InetAddress.ofLiteral(literal), 0)) {
                return InetAddress.ofLiteral(literal);
            }
        }
        throw new IOException("The relays need the address 127.0.0.2 or ::1, but this machine has neither");
    }

    static boolean canListen(InetAddress address, int port) {
        try (ServerSocket _ = new ServerSocket(port, 1, address)) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    InetAddress address() {
        return address;
    }

    void listen(int port) throws IOException {
        ServerSocket listener = new ServerSocket(port, 0, address);
        listeners.put(port, listener);
        Thread.startVirtualThread(() -> {
            try {
                while (true) {
                    Socket client = listener.accept();
                    Thread.startVirtualThread(() -> relay(client, port));
                }
            } catch (IOException _) {
                // The listener was closed.
            }
        });
    }

    /** Refuses new connections, as the port of a dead process does. Open connections are not affected. */
    void refuse(int port) throws IOException {
        listeners.remove(port).close();
    }

    void cut() {
        whole = new CountDownLatch(1);
    }

    /** Delivers what was held back, as TCP does after a partition. */
    void heal() {
        whole.countDown();
    }

    private void relay(Socket client, int port) {
        try (client; Socket server = new Socket(LOOPBACK, port)) {
            Thread.startVirtualThread(() -> copy(server, client));
            copy(client, server);
        } catch (IOException _) {
            // The node is down, so the client's connection is closed.
        }
    }

    private void copy(Socket from, Socket to) {
        byte[] buffer = new byte[16_384];
        try (from; to) {
            to.setTcpNoDelay(true);
            while (true) {
                int count = from.getInputStream().read(buffer);
                whole.await();
                if (count < 0) {
                    return;
                }
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException | InterruptedException _) {
            // One side closed its connection, which closes the other.
        }
    }
}
