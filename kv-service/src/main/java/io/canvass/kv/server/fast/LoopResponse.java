package io.canvass.kv.server.fast;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import org.apache.tomcat.util.http.FastHttpDateFormat;
import org.jspecify.annotations.Nullable;

/** Collects a handler's response and encodes it exactly as Tomcat would. Methods that the handlers do not need throw. */
final class LoopResponse extends HttpServletResponseWrapper {
    private static final HttpServletResponse UNSUPPORTED = LoopRequest.unsupported(HttpServletResponse.class);
    private static final byte[] EMPTY = {};
    /** The size of Tomcat's write buffer. */
    private static final int LARGE_BYTES = 8192;

    /** Sends the response's headers and this body, and may block. */
    interface Sender {
        void send(ByteBuffer body) throws IOException;
    }

    /** Names and values, alternating. */
    private final List<String> headers = new ArrayList<>(32);

    private final boolean closeRequested;
    private int status = SC_OK;
    private String contentType = "";
    private byte[] body = EMPTY;
    private int declaredLength;
    private @Nullable Sender sender;
    private boolean committed;

    LoopResponse(LoopRequest request) {
        super(UNSUPPORTED);
        closeRequested = "close".equalsIgnoreCase(request.getHeader("Connection"));
    }

    /**
     * Sends a large body while the handler writes it. The body is then not copied, and the handler's reservation of memory lasts
     * until the client has taken it.
     */
    void sendLargeBodyBy(Sender blocking) {
        sender = blocking;
    }

    /** Like Tomcat, closes the connection after certain errors. */
    boolean closesConnection() {
        return switch (status) {
            case 400, 408, 411, 413, 414, 500, 501, 503 -> true;
            default -> closeRequested;
        };
    }

    /** @param keepAliveMillis the idle timeout to announce, or 0 */
    byte[] head(int keepAliveMillis) {
        StringBuilder head = new StringBuilder(512).append("HTTP/1.1 ").append(status).append(" \r\n");
        for (int i = 0; i < headers.size(); i += 2) {
            head.append(headers.get(i)).append(": ").append(singleLine(headers.get(i + 1))).append("\r\n");
        }
        if (!contentType.isEmpty()) {
            head.append("Content-Type: ").append(contentType).append("\r\n");
        }
        if (status != SC_NO_CONTENT && status != SC_NOT_MODIFIED) {
            head.append("Content-Length: ").append(committed ? declaredLength : body.length).append("\r\n");
        }
        head.append("Date: ").append(FastHttpDateFormat.getCurrentDate()).append("\r\n");
        if (closesConnection()) {
            head.append("Connection: close\r\n");
        } else if (keepAliveMillis > 0) {
            head.append("Keep-Alive: timeout=").append(keepAliveMillis / 1000).append("\r\nConnection: keep-alive\r\n");
        }
        return head.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    private static String singleLine(String value) {
        return value.indexOf('\r') < 0 && value.indexOf('\n') < 0 ? value : value.replace('\r', ' ').replace('\n', ' ');
    }

    byte[] body() {
        return body;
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
    }

    @Override
    public void reset() {
        headers.clear();
        status = SC_OK;
        contentType = "";
        body = EMPTY;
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
            if (sender != null && !committed && body.length == 0 && length > LARGE_BYTES && length == declaredLength) {
                committed = true;
                sender.send(ByteBuffer.wrap(bytes, offset, length));
                return;
            }
            body = Arrays.copyOf(body, body.length + length);
            System.arraycopy(bytes, offset, body, body.length - length, length);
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
