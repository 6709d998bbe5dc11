package io.canvass.kv.server.tomcat;

import java.io.IOException;

import io.canvass.kv.http.request.RequestIds;
import io.canvass.kv.node.support.logging.RequestScope;
import io.canvass.kv.server.tomcat.connection.SocketClient;
import jakarta.servlet.ServletException;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.startup.Tomcat;
import org.apache.catalina.valves.ValveBase;

/**
 * Gives a request its connection, and adds its ID to everything that its thread logs. A valve, unlike a servlet filter, also
 * covers Tomcat's own log messages and the error dispatch.
 */
final class RequestScopes extends ValveBase {
    RequestScopes() {
        super(true);
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        SocketClient.attach(request);
        RequestIds.echo(request, response);
        try (RequestScope _ = RequestScope.open(RequestIds.of(request))) {
            getNext().invoke(request, response);
        }
    }
}
