package io.canvass.client;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import javax.net.ServerSocketFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/** A server whose script writes the bytes of each response. */
final class RawServer implements AutoCloseable {
    private static final Pattern LENGTH = Pattern.compile("(?i)content-length: (\\d+)");

    private final ServerSocket server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Socket> connections = new CopyOnWriteArrayList<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();

    interface Script {
        /** @param request the request line and the headers */
        void answer(String request, Socket socket) throws IOException, InterruptedException;
    }

    RawServer(Script script) {
        this(ServerSocketFactory.getDefault(), script);
    }

    RawServer(ServerSocketFactory sockets, Script script) {
        this(sockets, new Semaphore(Integer.MAX_VALUE), script);
    }

    /** @param handshakes each connection takes a permit before anything is read from it */
    RawServer(ServerSocketFactory sockets, Semaphore handshakes, Script script) {
        try {
            server = sockets.createServerSocket(0, 50, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Future<?> unused = threads.submit(() -> {
            while (true) {
                Socket socket = server.accept();
                connections.add(socket);
                threads.execute(() -> serve(socket, handshakes, script));
            }
        });
    }

    private void serve(Socket socket, Semaphore handshakes, Script script) {
        try (socket) {
            handshakes.acquire();
            socket.setTcpNoDelay(true);
            DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            while (true) {
                StringBuilder request = new StringBuilder();
                while (request.indexOf("\r\n\r\n") < 0) {
                    request.append((char) in.readUnsignedByte());
                }
                Matcher length = LENGTH.matcher(request);
                in.readFully(new byte[length.find() ? Integer.parseInt(length.group(1)) : 0]);
                requests.add(request.toString());
                script.answer(request.toString(), socket);
            }
        } catch (IOException | InterruptedException e) {
            // The connection has ended.
        }
    }

    /** In the text, {@code |} stands for the end of a line, and a final {@code $} closes the connection. */
    static Script sends(String text) {
        return (request, socket) -> {
            socket.getOutputStream().write(text.replace("|", "\r\n").replace("$", "").getBytes(StandardCharsets.ISO_8859_1));
            if (text.endsWith("$")) {
                socket.close();
            }
        };
    }

    /** Has and trusts a certificate for localhost. */
    static SSLContext selfSigned(Path file) throws Exception {
        String password = "test-only";
        Process keytool = new ProcessBuilder(System.getProperty("java.home") + "/bin/keytool", "-genkeypair", "-keyalg", "EC",
                "-dname", "CN=node", "-ext", "san=dns:localhost", "-keystore", file.toString(), "-storepass", password).start();
        assertThat(keytool.waitFor()).isZero();
        KeyStore store = KeyStore.getInstance(file.toFile(), password.toCharArray());
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, password.toCharArray());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return tls;
    }

    int port() {
        return server.getLocalPort();
    }

    String url() {
        return "http://127.0.0.1:" + port();
    }

    int connections() {
        return connections.size();
    }

    /** The number of requests that began with the text. */
    long count(String start) {
        return requests.stream().filter(request -> request.startsWith(start)).count();
    }

    @Override
    public void close() {
        threads.shutdownNow();
        try {
            server.close();
            for (Socket socket : connections) {
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
