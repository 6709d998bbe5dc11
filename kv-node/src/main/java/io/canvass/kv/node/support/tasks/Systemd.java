package io.canvass.kv.node.support.tasks;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

/**
 * Reports to systemd, by the protocol of
 * <a href="https://www.freedesktop.org/software/systemd/man/latest/sd_notify.html">sd_notify</a>. Java has no datagrams
 * on Unix sockets, and before systemd 246 a message of the program systemd-notify can be lost.
 */
public final class Systemd {
    private static final Logger LOG = LoggerFactory.getLogger(Systemd.class);
    private static final int AF_UNIX = 1;
    private static final int SOCK_DGRAM = 2;
    /** systemd drops a message of more than 4 KiB. */
    private static final int MAX_STATUS_CHARS = 1000;

    private Systemd() {}

    /** Whether this process runs in a unit of {@code Type=notify}, such as the one of {@code canvass install}. */
    public static boolean supervises() {
        return !socket().isEmpty();
    }

    /** Ends {@code systemctl start}. Does nothing unless systemd waits for the message. It may be repeated. */
    public static void reportStarted() {
        report("READY=1");
    }

    /** Sets the text that {@code systemctl status} shows, also after the process has ended. */
    public static void reportStatus(String text) {
        report("STATUS=" + text.substring(0, Math.min(text.length(), MAX_STATUS_CHARS)).replace('\n', ' '));
    }

    private static String socket() {
        return System.getenv().getOrDefault("NOTIFY_SOCKET", "");
    }

    private static void report(String message) {
        String socket = socket();
        if (socket.isEmpty()) {
            return;
        }
        try (Arena arena = Arena.ofConfined()) {
            send(arena.allocateFrom(JAVA_BYTE, message.getBytes(StandardCharsets.UTF_8)),
                    arena.allocateFrom(JAVA_BYTE, address(socket)));
        } catch (Throwable e) {
            LOG.warn("Cannot report to systemd at {}: {}", socket, e.toString());
        }
    }

    /** A {@code sockaddr_un}. A leading {@code @} stands for the zero of an abstract name. */
    private static byte[] address(String socket) {
        byte[] name = socket.replaceFirst("^@", "\0").getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(Short.BYTES + name.length)
                .order(ByteOrder.nativeOrder())
                .putShort((short) AF_UNIX)
                .put(name)
                .array();
    }

    private static void send(MemorySegment message, MemorySegment address) throws Throwable {
        MethodHandle open = function("socket", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
        MethodHandle sendTo = function(
                "sendto", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT));
        int socket = (int) open.invokeExact(AF_UNIX, SOCK_DGRAM, 0);
        long sent =
                (long) sendTo.invokeExact(socket, message, message.byteSize(), 0, address, (int) address.byteSize());
        int _ = (int) function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT)).invokeExact(socket);
        if (sent < 0) {
            throw new IOException("the message was not sent");
        }
    }

    @SuppressWarnings("restricted")
    private static MethodHandle function(String name, FunctionDescriptor signature) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature);
    }
}
