package io.canvass.kv.server.tomcat.connection;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;

import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.config.Resources;
import io.canvass.raft.transport.TestAuthority;
import io.micrometer.core.instrument.MeterRegistry;

/** Connections that a test keeps open. */
final class Clients implements AutoCloseable {
    private final List<Socket> open = new ArrayList<>();

    /** Opens a connection and sends the text. */
    Socket open(Wire wire, String text) throws IOException {
        Socket socket = wire.connect();
        open.add(socket);
        send(socket, text);
        return socket;
    }

    static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    static String get(String target, String... headers) {
        return "GET " + target + " HTTP/1.1\r\nHost: t\r\n" + String.join("", List.of(headers).stream().map(line -> line + "\r\n").toList())
                + "\r\n";
    }

    static Wire.Reply reply(Socket socket) throws IOException {
        return Wire.Reply.read(socket.getInputStream(), "GET");
    }

    /** Reads until the server closes the connection, and returns the number of bytes. Throws if it stays open. */
    static long readToEnd(Socket socket) throws IOException {
        long total = 0;
        byte[] bytes = new byte[1 << 16];
        try {
            for (int read = 0; read >= 0; read = socket.getInputStream().read(bytes)) {
                total += read;
            }
        } catch (SocketException _) {
            // A reset also ends the connection.
        }
        return total;
    }

    /** The heap in use after a full collection, by the server and the clients together. */
    static long liveBytes() {
        // By default, the serial collector leaves some dead objects in place, except in every fourth full collection.
        boolean leavesNone = ManagementFactory.getRuntimeMXBean().getInputArguments().contains("-XX:MarkSweepDeadRatio=0");
        long least = Long.MAX_VALUE;
        for (int i = 0; i < (leavesNone ? 2 : 4); i++) {
            ManagementFactory.getMemoryMXBean().gc();
            least = Math.min(least, ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        }
        return least;
    }

    /** The capacity of a node of {@code bin/cluster} with TLS and HTTP/2. */
    static Capacity smallNode(KvProperties settings) {
        return Capacity.of(settings, new Capacity.Port(10_000, true, true), new Resources(241 << 20, 20_000));
    }

    static SSLContext trusting(TestAuthority authority) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, TestAuthority.trustManagers(authority).toArray(TrustManager[]::new), null);
        return context;
    }

    /** The first message of a TLS handshake. */
    static String hello(TestAuthority authority) throws IOException, GeneralSecurityException {
        SSLEngine engine = trusting(authority).createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer record = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), record);
        return StandardCharsets.ISO_8859_1.decode(record.flip()).toString();
    }

    static double gauge(TestServer server, String name) {
        return server.bean(MeterRegistry.class).get(name).gauge().value();
    }

    static double refusals(TestServer server, String limit) {
        return server.bean(MeterRegistry.class).counter("kv.limit.refusals", "limit", limit).count();
    }

    @Override
    public void close() throws IOException {
        for (Socket socket : open) {
            socket.close();
        }
        open.clear();
    }
}
