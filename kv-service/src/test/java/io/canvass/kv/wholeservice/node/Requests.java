package io.canvass.kv.wholeservice.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;

import static org.assertj.core.api.Assertions.assertThat;

/** Sends requests whose responses the test reads later, or never. */
final class Requests {
    private Requests() {}

    /** @param headers complete lines, each with its line end */
    static Socket begin(TestServer server, String line, String headers, String body) {
        return begin(server, line, headers, body.length(), body);
    }

    /** Declares a body of this length, and sends only its start. */
    static Socket begin(TestServer server, String line, String headers, int length, String start) {
        try {
            Socket socket = new Wire(server.port()).connect();
            send(socket, line + " HTTP/1.1\r\nHost: test\r\n" + headers + "Content-Length: " + length + "\r\n\r\n" + start);
            return socket;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    static Wire.Reply reply(Socket socket) throws IOException {
        return Wire.Reply.read(socket.getInputStream(), "GET");
    }

    /** Reads a stream until it contains the text. */
    static void readUntil(Socket socket, String text) throws IOException {
        StringBuilder seen = new StringBuilder();
        byte[] buffer = new byte[8192];
        while (seen.indexOf(text) < 0) {
            seen.delete(0, Math.max(0, seen.length() - text.length()));
            int count = socket.getInputStream().read(buffer);
            assertThat(count).as("bytes before '%s'", text).isPositive();
            seen.append(new String(buffer, 0, count, StandardCharsets.US_ASCII));
        }
    }
}
