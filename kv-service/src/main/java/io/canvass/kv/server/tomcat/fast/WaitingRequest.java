package io.canvass.kv.server.tomcat.fast;

import java.io.IOException;
import java.util.Objects;

import io.canvass.kv.http.request.RequestIds;
import io.canvass.kv.node.support.logging.RequestScope;
import io.canvass.kv.server.tomcat.connection.Connection;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A request that may wait, and that holds no Tomcat processor. A processor consists of about 180 objects, and thousands
 * of them make a full garbage collection outlast the election timeout. Each step runs on a virtual thread, with the
 * connection's lock.
 */
final class WaitingRequest {
    private static final Logger LOG = LoggerFactory.getLogger(WaitingRequest.class);

    private final SocketWrapperBase<?> wrapper;
    private final LentSocket socket;
    private final LoopRequest request;
    private final LoopResponse response;
    private Routes.@Nullable Steps steps;

    WaitingRequest(SocketWrapperBase<?> wrapper, LentSocket socket, LoopRequest request) {
        this.wrapper = wrapper;
        this.socket = socket;
        this.request = request;
        this.response = socket.responseTo(request);
        response.streamTo(socket.blockingOutput());
    }

    /** Serves the request on this thread, until it is over or waits. */
    void start(Routes routes) {
        // The poller may still wait for input from an earlier request.
        wrapper.setReadTimeout(-1);
        run(() -> {
            steps = routes.admit(request, response, this::resume);
            return steps.next();
        });
    }

    private void resume() {
        Routes.Steps rest = Objects.requireNonNull(steps);
        Thread.startVirtualThread(() -> run(rest));
    }

    private void run(Routes.Steps work) {
        wrapper.getLock().lock();
        try (RequestScope _ = RequestScope.open(RequestIds.of(request))) {
            if (work.next()) {
                Connection.of(wrapper).ifPresent(connection -> connection.park(0));
            } else {
                end();
            }
        } catch (IOException e) {
            LOG.debug("A client connection was lost", e);
            socket.close();
        } catch (RuntimeException | Error e) {
            LOG.error("A request failed unexpectedly, so its connection is closed", e);
            socket.close();
        } finally {
            wrapper.getLock().unlock();
        }
    }

    private void end() throws IOException {
        response.end();
        socket.sent();
        if (response.closesConnection() || wrapper.getError() != null) {
            socket.close();
            return;
        }
        Connection.of(wrapper).ifPresent(Connection::unpark);
        // The TLS layer may already hold the next request, which the selector would not report.
        if (socket.isTls() && socket.peek() == LentSocket.Input.CLOSED) {
            socket.close();
        } else {
            socket.giveBack();
        }
    }
}
