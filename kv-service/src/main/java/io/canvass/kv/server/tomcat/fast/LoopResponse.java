package io.canvass.kv.server.tomcat.fast;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

import io.canvass.kv.http.request.KeptConnection;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import org.apache.tomcat.util.http.FastHttpDateFormat;
import org.jspecify.annotations.Nullable;

/** Collects a handler's response and encodes it exactly as Tomcat would. Methods that the handlers do not need throw. */
final class LoopResponse extends HttpServletResponseWrapper implements KeptConnection {
    private static final HttpServletResponse UNSUPPORTED = LoopRequest.unsupported(HttpServletResponse.class);
    private static final byte[] EMPTY = {};
    /** The size of Tomcat's write buffer. */
    private static final int LARGE_BYTES = 8192;

    private static final int UNKNOWN = -1;

    /** Names and values, alternating. */
    private final List<String> headers = new ArrayList<>(32);

    private final boolean closeRequested;
    private final int keepAliveMillis;
    private boolean closeAnnounced;
    private boolean kept;
    private int status = SC_OK;
    private String contentType = "";
    private byte[] body = EMPTY;
    private int bodyLength;
    private int declaredLength = UNKNOWN;
    private long sentLength;
    private @Nullable OutputStream client;
    private boolean committed;

    LoopResponse(LoopRequest request, int keepAliveMillis) {
        super(UNSUPPORTED);
        String connection = request.getHeader("Connection");
        this.closeRequested = "close".equalsIgnoreCase(connection);
        this.keepAliveMillis = connection == null ? 0 : keepAliveMillis;
    }

    /**
     * Sends a large or flushed body while the handler writes it, which may block. The body is then not copied, and the handler's
     * reservation of memory lasts until the client has taken it. Call {@link #end} after the handler.
     */
    void streamTo(OutputStream blocking) {
        client = blocking;
    }

    /** Sends the rest of a {@linkplain #streamTo streamed} response. */
    void end() throws IOException {
        OutputStream out = Objects.requireNonNull(client);
        if (!committed) {
            declaredLength = bodyLength;
        }
        sendCollected(out);
        if (!isEndless() && sentLength != declaredLength) {
            throw new IOException("The response has " + sentLength + " bytes instead of " + declaredLength);
        }
        out.flush();
    }

    private void sendCollected(OutputStream out) throws IOException {
        if (!committed) {
            committed = true;
            out.write(head());
            headers.clear();
        }
        if (bodyLength > 0) {
            send(out, body, 0, bodyLength);
            resetBuffer();
        }
    }

    private void send(OutputStream out, byte[] bytes, int offset, int length) throws IOException {
        out.write(bytes, offset, length);
        sentLength += length;
    }

    /** Whether the body has no declared length, so that closing the connection marks its end. */
    private boolean isEndless() {
        return committed && declaredLength == UNKNOWN;
    }

    @Override
    public void keepConnection() {
        kept = true;
    }

    /** Like Tomcat, closes the connection after certain errors. */
    boolean closesConnection() {
        boolean afterError = switch (status) {
            case 400, 408, 411, 413, 414, 500, 501, 503 -> !kept;
            default -> false;
        };
        return afterError || closeRequested || closeAnnounced || isEndless();
    }

    byte[] head() {
        StringBuilder head = new StringBuilder(512).append("HTTP/1.1 ").append(status).append(" \r\n");
        for (int i = 0; i < headers.size(); i += 2) {
            head.append(headers.get(i)).append(": ").append(singleLine(headers.get(i + 1))).append("\r\n");
        }
        if (!contentType.isEmpty()) {
            head.append("Content-Type: ").append(contentType).append("\r\n");
        }
        if (!isEndless() && status != SC_NO_CONTENT && status != SC_NOT_MODIFIED) {
            head.append("Content-Length: ").append(committed ? declaredLength : bodyLength).append("\r\n");
        }
        head.append("Date: ").append(FastHttpDateFormat.getCurrentDate()).append("\r\n");
        if (closesConnection()) {
            head.append(closeAnnounced ? "" : "Connection: close\r\n");
        } else if (keepAliveMillis > 0) {
            head.append("Keep-Alive: timeout=").append(keepAliveMillis / 1000).append("\r\nConnection: keep-alive\r\n");
        }
        return head.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    private static String singleLine(String value) {
        return value.indexOf('\r') < 0 && value.indexOf('\n') < 0 ? value : value.replace('\r', ' ').replace('\n', ' ');
    }

    byte[] body() {
        return bodyLength == body.length ? body : Arrays.copyOf(body, bodyLength);
    }

    @Override
    public void setStatus(int status) {
        this.status = status;
    }

    @Override
    public int getStatus() {
        return status;
    }

    @Override
    public void setHeader(String name, String value) {
        closeAnnounced |= name.equals("Connection") && value.equals("close");
        for (int i = 0; i < headers.size(); i += 2) {
            if (headers.get(i).equalsIgnoreCase(name)) {
                headers.set(i + 1, value);
                return;
            }
        }
        headers.add(name);
        headers.add(value);
    }

    @Override
    public void setContentType(String type) {
        contentType = type;
    }

    @Override
    public void setContentLength(int length) {
        declaredLength = length;
    }

    @Override
    public boolean isCommitted() {
        return committed;
    }

    @Override
    public void resetBuffer() {
        body = EMPTY;
        bodyLength = 0;
    }

    @Override
    public void reset() {
        headers.clear();
        status = SC_OK;
        contentType = "";
        closeAnnounced = false;
        declaredLength = UNKNOWN;
        resetBuffer();
    }

    @Override
    public ServletOutputStream getOutputStream() {
        return new Body();
    }

    private final class Body extends ServletOutputStream {
        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (client != null && length > LARGE_BYTES - bodyLength) {
                sendCollected(client);
                send(client, bytes, offset, length);
                return;
            }
            if (length > body.length - bodyLength) {
                body = Arrays.copyOf(body, 2 * bodyLength + length);
            }
            System.arraycopy(bytes, offset, body, bodyLength, length);
            bodyLength += length;
        }

        @Override
        public void flush() throws IOException {
            if (client != null) {
                sendCollected(client);
                client.flush();
            }
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void setWriteListener(WriteListener listener) {
            throw new UnsupportedOperationException();
        }
    }
}
