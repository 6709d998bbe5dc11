package io.canvass.kv.server.tomcat;

import org.apache.catalina.connector.Connector;
import org.apache.catalina.connector.CoyoteAdapter;
import org.apache.coyote.Request;
import org.apache.coyote.Response;

/**
 * Gives a request over HTTP/2 the {@code Host} header and the scheme that it would have over HTTP/1.1. That must happen
 * before the first valve, which may replace the server name and the scheme with forwarded ones.
 */
final class Http2Requests extends CoyoteAdapter {
    Http2Requests(Connector connector) {
        super(connector);
    }

    @Override
    public void service(Request request, Response response) throws Exception {
        if (request.protocol().equals("HTTP/2.0")) {
            if (!request.serverName().isNull()) {
                String port = request.getServerPort() < 0 ? "" : ":" + request.getServerPort();
                request.getMimeHeaders().setValue("host").setString(request.serverName() + port);
            }
            // Tomcat would take the client's word that the request is secure.
            request.scheme().setString(request.getServletConnection().isSecure() ? "https" : "http");
        }
        super.service(request, response);
    }
}
