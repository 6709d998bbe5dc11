package io.canvass.kv.etcd;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** One HTTP/1.1 connection that shows each chunk. Text is Latin-1, so that any byte can be sent. */
public final class RawHttp implements AutoCloseable {
    private static final int PATIENCE_MILLIS = 60_000;

    private final Socket socket;
    private final InputStream in;

    /** @param body empty for a chunked response, whose chunks follow */
    public record Reply(int status, Map<String, String> headers, String body) {
        public JsonNode json() {
            return JsonMapper.shared().readTree(body);
        }

        public boolean isChunked() {
            return "chunked".equals(headers.get("transfer-encoding"));
        }
    }

    public RawHttp(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    public RawHttp(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(PATIENCE_MILLIS);
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream());
    }

    public static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    public static String head(String method, String path, String... headers) {
        return method + " " + path + " HTTP/1.1\r\nHost: localhost\r\n" + (headers.length == 0 ? "" : String.join("\r\n", headers) + "\r\n")
                + "\r\n";
    }

    public static String request(String path, String body, String... headers) {
        return head("POST", path, headers).stripTrailing() + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    public RawHttp send(String bytes) throws IOException {
        socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
        return this;
    }

    /** An empty chunk ends the body. */
    public RawHttp sendChunk(String bytes) throws IOException {
        return send(Integer.toHexString(bytes.length()) + "\r\n" + bytes + "\r\n");
    }

    public Reply post(String path, String body, String... headers) throws IOException {
        return send(request(path, body, headers)).reply();
    }

    public Reply get(String path) throws IOException {
        return send(head("GET", path)).reply();
    }

    public Reply reply() throws IOException {
        int status = Integer.parseInt(line().split(" ", 3)[1]);
        Map<String, String> headers = new HashMap<>();
        for (String line = line(); !line.isEmpty(); line = line()) {
            String[] parts = line.split(": ", 2);
            headers.put(parts[0].toLowerCase(Locale.ROOT), parts[1]);
        }
        return new Reply(status, headers, text(Integer.parseInt(headers.getOrDefault("content-length", "0"))));
    }

    /** Empty at the end of the response. */
    public String chunk() throws IOException {
        String chunk = text(Integer.parseInt(line(), 16));
        line();
        return chunk;
    }

    /** The remaining chunks of the response, as one document. */
    public JsonNode chunkedJson() throws IOException {
        StringBuilder body = new StringBuilder();
        for (String next = chunk(); !next.isEmpty(); next = chunk()) {
            body.append(next);
        }
        return JsonMapper.shared().readTree(body.toString());
    }

    /** Reads until the server closes the connection. */
    public String rest() throws IOException {
        try {
            return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (SocketException _) {
            return "";
        }
    }

    private String text(int length) throws IOException {
        return new String(in.readNBytes(length), StandardCharsets.ISO_8859_1);
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("The server closed the connection");
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
