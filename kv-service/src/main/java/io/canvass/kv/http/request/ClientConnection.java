package io.canvass.kv.http.request;

import java.io.IOException;

import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.apache.coyote.ActionCode;

/**
 * Detects that the client of a waiting request has disconnected. The servlet API does not report this, but a non-blocking
 * read in Tomcat does.
 *
 * <p>A connection that was checked in this way is closed after the response, because the non-blocking read may overwrite a
 * pipelined request.
 */
public final class ClientConnection {
    private static final String ATTRIBUTE = ClientConnection.class.getName();
    /** Tomcat reports one available byte if the read failed. No valid request is that short. */
    private static final int FAILED = 1;

    private ClientConnection() {}

    /** Call this on the request's thread, after reading the body. A half-closed connection counts as disconnected. */
    public static boolean isGone(HttpServletRequest request) {
        return request.getAttribute(ATTRIBUTE) instanceof Request connection && hasEnded(connection);
    }

    private static boolean hasEnded(Request connection) {
        connection.getResponse().setHeader("Connection", "close");
        org.apache.coyote.Request request = connection.getCoyoteRequest();
        request.action(ActionCode.DISABLE_SWALLOW_INPUT, null);
        request.action(ActionCode.AVAILABLE, true);
        return request.getAvailable() == FAILED;
    }

    /** Attaches Tomcat's connection to each request. */
    public static final class Known extends ValveBase {
        public Known() {
            super(true);
        }

        @Override
        public void invoke(Request request, Response response) throws IOException, ServletException {
            request.setAttribute(ATTRIBUTE, request);
            getNext().invoke(request, response);
        }
    }
}
