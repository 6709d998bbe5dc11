package io.canvass.kv.http.request;

import java.io.IOException;

import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.apache.coyote.ActionCode;

/**
 * Whether the client of a request that waits is still there. A servlet that waits is not told; Tomcat, asked to look for
 * further bytes without waiting, notices the end of the connection.
 *
 * <p>A connection that was looked at ends with its answer: looking takes the place of what the client may have sent behind the
 * request already, and Tomcat would not find its way back to that.
 */
public final class ClientConnection {
    private static final String ATTRIBUTE = ClientConnection.class.getName();
    /** What Tomcat says where looking failed; also of a single byte, which no request is. */
    private static final int FAILED = 1;

    private ClientConnection() {}

    /**
     * On the request's own thread, after its body was read. A client that has closed its sending half counts as gone.
     */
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

    /** Makes its connection known to each request. */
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
