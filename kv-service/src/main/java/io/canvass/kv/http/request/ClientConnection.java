package io.canvass.kv.http.request;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.Client;
import io.canvass.kv.node.support.tasks.ClientClock;
import jakarta.servlet.http.HttpServletRequest;

/** What a request needs from its connection beyond the servlet API. The web server attaches a subclass to each. Thread-safe. */
public abstract class ClientConnection implements Client {
    private static final String ATTRIBUTE = ClientConnection.class.getName();

    private final ClientClock clock;
    private volatile boolean cutOff;

    protected ClientConnection(ClientClock clock) {
        this.clock = clock;
    }

    @Override
    public final long listenedNanos(long nowNanos) {
        return clock.at(nowNanos);
    }

    public static Optional<ClientConnection> of(HttpServletRequest request) {
        return Optional.ofNullable((ClientConnection) request.getAttribute(ATTRIBUTE));
    }

    public final void attachTo(HttpServletRequest request) {
        request.setAttribute(ATTRIBUTE, this);
    }

    /**
     * Call this before the request's handler.
     *
     * @throws io.canvass.kv.node.service.Refusal if the request may wait, and there is no memory for that
     */
    public abstract void begin(HttpServletRequest request, Admitted admitted);

    /** Call this when the request is over. */
    public void end() {}

    /** Reads the body in a way that {@link #disconnectIfBlocked} can end. */
    protected int read(InputStream body, byte[] target, int offset, int length) throws IOException {
        return body.read(target, offset, length);
    }

    /** Whether a read always fails if the client has cancelled its body. Otherwise it may report the body's end. */
    protected boolean reportsCancelledBody() {
        return true;
    }

    /** Records that this node stopped reading the request's body to make room for other requests. */
    protected final void markCutOff() {
        cutOff = true;
    }

    protected final boolean wasCutOff() {
        return cutOff;
    }
}
