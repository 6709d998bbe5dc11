package io.canvass.kv.server.tomcat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

import io.canvass.kv.http.request.BodyTime;
import io.canvass.kv.http.request.OpenStreams;
import io.canvass.kv.node.support.tasks.ClientClock;
import io.canvass.kv.server.tomcat.connection.BoundedEndpoint;
import io.canvass.kv.server.tomcat.connection.LeanProcessor;
import jakarta.servlet.ServletException;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.apache.coyote.ActionCode;
import org.apache.tomcat.util.net.ApplicationBufferHandler;

/**
 * Discards the unread part of a request body after the response, so that a client that is still sending can see the response.
 * Many clients, such as Python's, read nothing until they have sent the whole body. Discarding is therefore limited by time
 * rather than by size, and the connection is closed when the time is up. Tomcat alone would read only 2 MiB, with no limit on
 * the total time.
 */
final class UnreadBodies extends ValveBase {
    private static final Duration LONGEST = Duration.ofSeconds(30);

    UnreadBodies() {
        super(true);
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        getNext().invoke(request, response);
        // A client that waits for 100 Continue has sent no body, and an HTTP/2 stream ends by itself.
        if (!request.isAsync()
                && !request.isFinished()
                && !request.getCoyoteRequest().hasExpectation()
                && !isBroken(request)
                && OpenStreams.HTTP_1_1.equals(request.getServletConnection().getProtocol())) {
            response.finishResponse();
            Duration limit = limit(request);
            boolean later = LeanProcessor.of(request).filter(processor -> processor.discardBodyLater(limit)).isPresent();
            if (!later && !drop(request, limit)) {
                request.getCoyoteRequest().action(ActionCode.CLOSE_NOW, null);
            }
        }
    }

    /** After a framing error, Tomcat closes the connection without reading further. */
    private static boolean isBroken(Request request) {
        AtomicBoolean broken = new AtomicBoolean();
        request.getCoyoteRequest().action(ActionCode.IS_ERROR, broken);
        return broken.get();
    }

    private static Duration limit(Request request) {
        // A request that Tomcat rejected for its headers has no context.
        Duration most = request.getContext() == null ? LONGEST : BodyTime.of(request);
        return most.compareTo(LONGEST) < 0 ? most : LONGEST;
    }

    /** Returns true if the end of the body was reached. */
    private static boolean drop(Request request, Duration limit) {
        ClientClock clock = BoundedEndpoint.clockOf(request);
        long limitNanos = limit.toNanos();
        long startNanos = clock.nanos();
        Dropped dropped = new Dropped();
        try {
            while (clock.nanos() - startNanos <= limitNanos) {
                // The servlet's stream may be closed.
                if (request.getCoyoteRequest().doRead(dropped) < 0) {
                    return true;
                }
            }
        } catch (IOException e) {
            // The client stalled, disconnected or sent a malformed body.
        }
        return false;
    }

    /** Receives the bytes that Tomcat reads. */
    private static final class Dropped implements ApplicationBufferHandler {
        private ByteBuffer shown = ByteBuffer.allocate(0);

        @Override
        public void setByteBuffer(ByteBuffer buffer) {
            shown = buffer;
        }

        @Override
        public ByteBuffer getByteBuffer() {
            return shown;
        }

        @Override
        public void expand(int size) {
            // The bytes are discarded, so the buffer never needs to grow.
        }
    }
}
