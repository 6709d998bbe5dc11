package io.canvass.kv.server.tomcat.fast;

import java.io.ByteArrayInputStream;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.canvass.kv.http.request.OpenStreams;
import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletConnection;
import jakarta.servlet.ServletContext;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.jspecify.annotations.Nullable;

/** Presents a {@link SimpleRequest} to the handlers. Methods that they do not need throw. */
final class LoopRequest extends HttpServletRequestWrapper {
    private static final HttpServletRequest UNSUPPORTED = unsupported(HttpServletRequest.class);

    private final SimpleRequest head;
    private final Body body;
    private final SocketWrapperBase<?> socket;
    private final String remoteAddress;
    private final ServletContext context;
    private final Map<String, Object> attributes = new HashMap<>(8);

    LoopRequest(SimpleRequest head, byte[] body, SocketWrapperBase<?> socket, ServletContext context) {
        super(UNSUPPORTED);
        this.head = head;
        this.body = new Body(body);
        this.socket = socket;
        this.remoteAddress = socket.getRemoteAddr();
        this.context = context;
    }

    static <T> T unsupported(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, _) -> {
            throw new UnsupportedOperationException("The fast path does not implement " + method);
        }));
    }

    @Override
    public String getMethod() {
        return head.method();
    }

    @Override
    public String getRequestURI() {
        return head.path();
    }

    @Override
    public String getContextPath() {
        return "";
    }

    @Override
    public @Nullable String getQueryString() {
        return head.query();
    }

    @Override
    public ServletConnection getServletConnection() {
        return socket.getServletConnection(OpenStreams.HTTP_1_1, "");
    }

    @Override
    public String getRemoteAddr() {
        return remoteAddress;
    }

    @Override
    public ServletContext getServletContext() {
        return context;
    }

    @Override
    public @Nullable String getHeader(String name) {
        List<String> headers = head.headers();
        for (int i = 0; i < headers.size(); i += 2) {
            if (headers.get(i).equalsIgnoreCase(name)) {
                return headers.get(i + 1);
            }
        }
        return null;
    }

    @Override
    public Enumeration<String> getHeaders(String name) {
        if (getHeader(name) == null) {
            return Collections.emptyEnumeration();
        }
        List<String> headers = head.headers();
        List<String> values = new ArrayList<>(1);
        for (int i = 0; i < headers.size(); i += 2) {
            if (headers.get(i).equalsIgnoreCase(name)) {
                values.add(headers.get(i + 1));
            }
        }
        return Collections.enumeration(values);
    }

    @Override
    public @Nullable String getContentType() {
        return getHeader("Content-Type");
    }

    @Override
    public long getContentLengthLong() {
        return head.contentLength();
    }

    @Override
    public ServletInputStream getInputStream() {
        return body;
    }

    @Override
    public @Nullable Object getAttribute(String name) {
        return attributes.get(name);
    }

    @Override
    public void setAttribute(String name, Object value) {
        attributes.put(name, value);
    }

    @Override
    public void removeAttribute(String name) {
        attributes.remove(name);
    }

    private static final class Body extends ServletInputStream {
        private final ByteArrayInputStream bytes;

        Body(byte[] bytes) {
            this.bytes = new ByteArrayInputStream(bytes);
        }

        @Override
        public int read() {
            return bytes.read();
        }

        @Override
        public int read(byte[] target, int offset, int length) {
            return bytes.read(target, offset, length);
        }

        @Override
        public boolean isFinished() {
            return bytes.available() == 0;
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void setReadListener(ReadListener listener) {
            throw new UnsupportedOperationException();
        }
    }
}
