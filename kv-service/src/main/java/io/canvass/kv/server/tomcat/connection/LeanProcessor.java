package io.canvass.kv.server.tomcat.connection;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.service.Admitted;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.connector.CoyoteAdapter;
import org.apache.catalina.connector.Request;
import org.apache.coyote.ActionCode;
import org.apache.coyote.ErrorState;
import org.apache.coyote.http11.AbstractHttp11Protocol;
import org.apache.coyote.http11.Constants;
import org.apache.coyote.http11.Http11InputBuffer;
import org.apache.coyote.http11.Http11Processor;
import org.apache.coyote.http11.filters.ChunkedInputFilter;
import org.apache.tomcat.util.buf.MessageBytes;
import org.apache.tomcat.util.http.MimeHeaders;
import org.apache.tomcat.util.net.AbstractEndpoint.Handler.SocketState;
import org.apache.tomcat.util.net.NioEndpoint;
import org.apache.tomcat.util.net.SocketWrapperBase;

/**
 * Tomcat's HTTP/1.1 processor, which gives up its buffers while it waits. A request is parked when its handler calls
 * {@code startAsync}. That is the last moment at which no other thread can be writing the response.
 */
public final class LeanProcessor extends Http11Processor {
    /** Less than the socket's read buffer, so that TLS never decrypts directly into the small input buffer. */
    private static final int SPARE_INPUT_BYTES = LazyBuffers.PARKED_READ_BYTES / 2;

    private static final ByteBuffer NO_BYTES = ByteBuffer.allocate(0);
    private static final Set<String> READS = Set.of("GET", "HEAD", "OPTIONS");
    private static final int READER_CHARS = 64;
    /** The heap for a processor without buffers, and with them. */
    private static final int OBJECT_BYTES = 8 << 10;

    private static final int FULL_BYTES = 64 << 10;
    /** The heap for a parsed header or cookie, without its text. */
    private static final int FIELD_BYTES = 400;
    /** A header's text is in the input buffer, in its own copy, and in a string. */
    private static final int TEXT_COPIES = 3;
    /** The heap for headers that the cost of a waiting request includes. */
    private static final int USUAL_HEADER_BYTES = 6 << 10;

    private final AbstractHttp11Protocol<?> protocol;
    private final Http11InputBuffer input;
    private volatile boolean parked;
    private boolean shrunk;
    private long reservedBytes;

    public LeanProcessor(AbstractHttp11Protocol<?> protocol, Connector connector) {
        super(protocol, protocol.getAdapter());
        this.protocol = protocol;
        this.input = (Http11InputBuffer) request.getInputBuffer();
        if (TomcatFields.USABLE) {
            LeanResponse servletResponse = new LeanResponse(response, this);
            Request servletRequest = new LeanRequest(connector, servletResponse);
            servletRequest.setResponse(servletResponse);
            servletResponse.setRequest(servletRequest);
            request.setNote(CoyoteAdapter.ADAPTER_NOTES, servletRequest);
            response.setNote(CoyoteAdapter.ADAPTER_NOTES, servletResponse);
        }
    }

    public static Capacity.Buffers buffers() {
        return TomcatFields.USABLE ? Capacity.Buffers.DROPPED : Capacity.Buffers.KEPT;
    }

    /** Empty for a request over HTTP/2. */
    public static Optional<LeanProcessor> of(Request request) {
        return request instanceof LeanRequest lean ? Optional.of(lean.processor()) : Optional.empty();
    }

    private final class LeanRequest extends Request {
        private final LeanResponse lean;

        LeanRequest(Connector connector, LeanResponse lean) {
            super(connector, LeanProcessor.this.request);
            this.lean = lean;
            TomcatFields.READER_CHARS.set(inputBuffer, CharBuffer.allocate(READER_CHARS).limit(0));
        }

        LeanProcessor processor() {
            return LeanProcessor.this;
        }

        @Override
        public AsyncContext startAsync(ServletRequest servletRequest, ServletResponse servletResponse) {
            AsyncContext context = super.startAsync(servletRequest, servletResponse);
            lean.shrink();
            forgetSentHeaders();
            // Tomcat finds the end of a chunked body through references into the input buffer.
            boolean bodyRead = isFinished() && getHeader(Constants.TRANSFERENCODING) == null;
            if (bodyRead) {
                inputBuffer.setByteBuffer(NO_BYTES);
            }
            long unusualBytes = bodyRead ? shrinkInput() - USUAL_HEADER_BYTES : FULL_BYTES;
            park(Math.max(0, unusualBytes - reservedBytes));
            return context;
        }

        /** They take 5 KiB. Only an access log, which is a valve of the engine, would read them again. */
        private void forgetSentHeaders() {
            MimeHeaders headers = lean.getCoyoteResponse().getMimeHeaders();
            if (headers.size() > 0
                    && lean.getCoyoteResponse().isCommitted()
                    && connector.getService().getContainer().getPipeline().getValves().length == 1) {
                headers.recycle();
            }
        }
    }

    private Optional<Connection> connection() {
        return Connection.of(socketWrapper);
    }

    /** Reserves what the request would hold while it waits, beyond the usual cost. Its body may arrive in the same buffer. */
    void reserveWait(Admitted admitted) {
        long bodyBytes = Math.clamp(request.getContentLengthLong(), 0, input.getByteBuffer().capacity());
        reservedBytes = request.getHeader(Constants.TRANSFERENCODING) == null
                ? Math.max(0, headerBytes() + TEXT_COPIES * bodyBytes - USUAL_HEADER_BYTES)
                : FULL_BYTES;
        if (reservedBytes > 0) {
            connection().ifPresent(connection -> connection.endpoint().stalls().reserve(reservedBytes, admitted));
        }
    }

    private void park(long unusualBytes) {
        parked = true;
        shrunk = true;
        if (!usesWriter()) {
            dropResponseHeaders();
        }
        connection().ifPresent(connection -> connection.park(unusualBytes));
    }

    /** Output through a writer could commit the response without {@link LeanResponse} noticing. */
    private boolean usesWriter() {
        return response.getNote(CoyoteAdapter.ADAPTER_NOTES) instanceof LeanResponse lean && lean.hasWriter();
    }

    boolean isParked() {
        return parked;
    }

    /** Shrinks a processor that waits for the rest of the headers, and returns the heap that it still holds. */
    long shrinkIncomplete() {
        // Tomcat also keeps a processor that has read nothing yet, after a late event of an earlier request.
        if (!TomcatFields.USABLE || input.getByteBuffer() == null) {
            return FULL_BYTES;
        }
        dropResponseHeaders();
        return OBJECT_BYTES + shrinkInput();
    }

    /** Keeps the bytes at their positions, because Tomcat remembers offsets. Returns the heap that the headers hold. */
    private long shrinkInput() {
        shrunk = true;
        resizeInput(input.getByteBuffer().limit() + SPARE_INPUT_BYTES);
        ParsedHeaders.detach(request);
        chunks().setByteBuffer(NO_BYTES);
        TomcatFields.TRAILER_BYTES.set(chunks(), NO_BYTES);
        return headerBytes();
    }

    private long headerBytes() {
        int fields = request.getMimeHeaders().size() + request.getCookies().getCookieCount();
        return (long) TEXT_COPIES * input.getByteBuffer().limit() + (long) FIELD_BYTES * fields;
    }

    private void resizeInput(int capacity) {
        ByteBuffer bytes = input.getByteBuffer();
        input.setByteBuffer(ByteBuffer.allocate(capacity).put(0, bytes, 0, bytes.limit()).limit(bytes.limit()).position(bytes.position()));
    }

    private ChunkedInputFilter chunks() {
        return (ChunkedInputFilter) ((Object[]) TomcatFields.INPUT_FILTERS.get(input))[Constants.CHUNKED_FILTER];
    }

    private void dropResponseHeaders() {
        Object output = TomcatFields.PROCESSOR_OUTPUT.get(this);
        if (((ByteBuffer) TomcatFields.RESPONSE_HEADER_BYTES.get(output)).capacity() > 0) {
            TomcatFields.RESPONSE_HEADER_BYTES.set(output, NO_BYTES);
        }
    }

    void allocateResponseHeaders() {
        Object output = TomcatFields.PROCESSOR_OUTPUT.get(this);
        if (((ByteBuffer) TomcatFields.RESPONSE_HEADER_BYTES.get(output)).capacity() == 0) {
            TomcatFields.RESPONSE_HEADER_BYTES.set(output, ByteBuffer.allocate(protocol.getMaxHttpResponseHeaderSize()));
        }
    }

    /** Tomcat copies what a non-blocking write cannot send at once. */
    void wrote(int bytes) {
        if (parked && response.getWriteListener() != null) {
            connection().filter(connection -> !connection.wrapper().canWrite()).ifPresent(connection -> connection.holdsUnsent(bytes));
        }
    }

    /** Called on the writing thread after a parked response was flushed. */
    void flushed() {
        if (response.isCommitted()) {
            dropResponseHeaders();
        }
        connection().ifPresent(connection -> {
            if (connection.wrapper().hasDataToWrite()) {
                connection.holdsUnsent(0);
            } else {
                connection.allSent();
                connection.dropOutputBuffers();
            }
        });
    }

    @Override
    protected boolean flushBufferedWrite() throws IOException {
        boolean left = super.flushBufferedWrite();
        if (!left) {
            connection().ifPresent(Connection::allSent);
        }
        return left;
    }

    @Override
    protected SocketState dispatchEndRequest() {
        if (shrunk) {
            allocateResponseHeaders();
        }
        return super.dispatchEndRequest();
    }

    @Override
    public SocketState service(SocketWrapperBase<?> wrapper) throws IOException {
        Optional<Connection> connection = Connection.of(wrapper);
        connection.ifPresent(Connection::unpark);
        // The fast path may have read the headers. Tomcat would then count the idle time before them against the body.
        if (wrapper instanceof NioEndpoint.NioSocketWrapper socket) {
            socket.updateLastRead();
        }
        reservedBytes = 0;
        request.setNote(SocketClient.SOCKET_NOTE, wrapper);
        if (shrunk) {
            restore(wrapper);
        }
        SocketState state = super.service(wrapper);
        return state == SocketState.CLOSED && connection.map(Connection::unread).isPresent() ? SocketState.OPEN : state;
    }

    /** Accepts names such as {@code kv_1:8080}, which containers and nginx upstreams often have. Tomcat rejects them with 400. */
    @Override
    protected void parseHost(MessageBytes host) {
        guardAgainstAmbiguousEnd();
        if (host == null || host.isNull() || !hasUnusualName(host.toString())) {
            super.parseHost(host);
            return;
        }
        // Let Tomcat parse a valid name of the same length, then restore the original.
        String sent = host.toString();
        byte[] usual = sent.replace('_', 'x').replace('-', 'x').getBytes(StandardCharsets.ISO_8859_1);
        MessageBytes judged = MessageBytes.newInstance();
        judged.setBytes(usual, 0, usual.length);
        super.parseHost(judged);
        MessageBytes name = getRequest().serverName();
        if (!name.isNull()) {
            name.setString(sent.substring(0, name.getLength()));
        }
    }

    /**
     * Refuses a request whose end a proxy may have found elsewhere. Hand-written health checks have bare line feeds, so
     * such a read is served, as the last request of its connection.
     */
    private void guardAgainstAmbiguousEnd() {
        boolean bare = ParsedHeaders.haveBareLineFeed(input.getByteBuffer());
        // A malformed request has no method.
        boolean reads = request.getMethod() != null && READS.contains(request.getMethod());
        if (ParsedHeaders.haveLengthAndChunks(request, input.getByteBuffer()) || (bare && !reads)) {
            response.setStatus(400);
            setErrorState(ErrorState.CLOSE_CLEAN, null);
        } else if (bare) {
            response.setHeader(Constants.CONNECTION, Constants.CLOSE);
        }
    }

    /** Whether the name has an underscore, or a label that begins or ends with a hyphen. */
    private static boolean hasUnusualName(String host) {
        char previous = '.';
        for (int index = 0; index < host.length(); index++) {
            char next = host.charAt(index);
            boolean border = next == '.' || next == ':';
            if (next == '_' || (next == '-' && previous == '.') || (border && previous == '-')) {
                return true;
            }
            previous = next;
        }
        return previous == '-';
    }

    /** Tomcat would replace a small input buffer itself, but lose the bytes in it. */
    private void restore(SocketWrapperBase<?> wrapper) {
        parked = false;
        shrunk = false;
        int capacity = protocol.getMaxHttpRequestHeaderSize() + wrapper.getSocketBufferHandler().getReadBuffer().capacity();
        if (input.getByteBuffer().capacity() < capacity) {
            resizeInput(capacity);
        }
        allocateResponseHeaders();
        TomcatFields.TRAILER_BYTES.set(chunks(), ByteBuffer.allocate(protocol.getMaxTrailerSize()).limit(0));
    }

    /**
     * Leaves the rest of the request's body to the endpoint, which discards it without a thread. Call this after the response.
     *
     * @return false if the caller must read the rest, because its length is unknown or because it has arrived already
     */
    public boolean discardBodyLater(Duration limit) {
        long left = request.getContentLengthLong() - request.getBytesRead() - input.getByteBuffer().remaining();
        Connection connection = connection().orElse(null);
        if (connection == null) {
            return false;
        }
        if (left <= 0) {
            connection.holdsRequest(request.getContentLengthLong() < 0 ? FULL_BYTES : 0);
            return false;
        }
        boolean keepAlive = request.protocol().equals(Constants.HTTP_11)
                && !Constants.CLOSE.equalsIgnoreCase(response.getMimeHeaders().getHeader(Constants.CONNECTION));
        long endNanos = connection.endpoint().clock().nanos() + limit.toNanos();
        connection.unread(new UnreadBody(left, endNanos, keepAlive ? UnreadBody.Then.KEEP_ALIVE : UnreadBody.Then.CLOSE));
        action(ActionCode.DISABLE_SWALLOW_INPUT, null);
        return true;
    }
}
