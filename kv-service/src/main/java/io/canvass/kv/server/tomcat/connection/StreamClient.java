package io.canvass.kv.server.tomcat.connection;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

import io.canvass.kv.http.request.ClientConnection;
import io.canvass.kv.node.service.Admitted;
import jakarta.servlet.RequestDispatcher;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequest;
import org.apache.catalina.connector.Request;
import org.apache.coyote.ActionCode;
import org.apache.coyote.Response;
import org.jspecify.annotations.Nullable;

/** The HTTP/2 stream of one request. Its socket belongs to other requests too, so a stalled stream must leave it open. */
final class StreamClient extends ClientConnection {
    private static final String CUT_OFF = "The node stopped waiting for the body";

    private final Request request;
    private volatile @Nullable Admitted admitted;
    private volatile @Nullable Awaited awaited;

    private record Awaited(FutureTask<Integer> read, long sinceNanos) {}

    StreamClient(Request request) {
        super(BoundedEndpoint.clockOf(request));
        this.request = request;
    }

    @Override
    public void begin(HttpServletRequest filtered, Admitted begun) {
        admitted = begun;
    }

    /** Gives up a response whose write has failed. Tomcat would try to send the rest, and end the whole connection when that fails. */
    @Override
    public void end() {
        Response response = request.getCoyoteRequest().getResponse();
        if (response.isCommitted() && (response.isError() || response.isExceptionPresent())) {
            response.action(ActionCode.CLOSE_NOW, null);
        }
    }

    /** Tomcat reports a reset stream itself, as an error. */
    @Override
    public boolean isGone() {
        return false;
    }

    /** Tomcat closes a stream a moment before it records the reset, and does not show whether END_STREAM came. */
    @Override
    protected boolean reportsCancelledBody() {
        return false;
    }

    @Override
    protected int read(InputStream body, byte[] target, int offset, int length) throws IOException {
        if (wasCutOff()) {
            throw new IOException(CUT_OFF);
        }
        boolean arrived = body.available() > 0 || (body instanceof ServletInputStream servlet && servlet.isFinished());
        int read = arrived ? body.read(target, offset, length) : await(new FutureTask<>(() -> body.read(target, offset, length)));
        // After a reset between two reads, Tomcat reports the end of the body.
        if (read < 0 && request.getAttribute(RequestDispatcher.ERROR_EXCEPTION) instanceof IOException reset) {
            throw reset;
        }
        return read;
    }

    /**
     * Reads on another thread, so that the request can stop waiting. That thread ends with the stream. An interrupt could reach a
     * write to the shared socket, and end every stream of the connection.
     */
    private int await(FutureTask<Integer> read) throws IOException {
        awaited = new Awaited(read, listenedNanos(System.nanoTime()));
        Thread.startVirtualThread(read);
        try {
            return read.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e);
        } catch (CancellationException e) {
            markCutOff();
            throw new IOException(CUT_OFF, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        } finally {
            awaited = null;
        }
    }

    /** Only Tomcat's timeout ends a blocked write. Others need not wait for that, because the stream's buffers are reserved. */
    @Override
    public void disconnectIfBlocked(Duration silence) {
        Awaited blocked = awaited;
        if (blocked == null) {
            Optional.ofNullable(admitted).ifPresent(Admitted::releaseThreadAndTurn);
        } else if (listenedNanos(System.nanoTime()) - blocked.sinceNanos() >= silence.toNanos()) {
            blocked.read().cancel(false);
        }
    }
}
