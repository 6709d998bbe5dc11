package io.canvass.kv.server.tomcat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

import io.canvass.kv.server.tomcat.connection.LeanProcessor;
import io.canvass.kv.server.tomcat.connection.SocketClient;
import org.apache.catalina.connector.Connector;
import org.apache.coyote.http11.AbstractHttp11Protocol;
import org.apache.tomcat.util.buf.MessageBytes;
import org.apache.tomcat.util.net.AbstractEndpoint.Handler.SocketState;
import org.apache.tomcat.util.net.SocketWrapperBase;

/**
 * Accepts host names such as {@code canvass_backend} or {@code kv_1:8080}, which Tomcat rejects with 400. Containers and
 * nginx upstreams often have such names. The API does not depend on the host.
 */
final class AnyHostProcessor extends LeanProcessor {
    AnyHostProcessor(AbstractHttp11Protocol<?> protocol, Connector connector) {
        super(protocol, connector);
    }

    @Override
    public SocketState service(SocketWrapperBase<?> socket) throws IOException {
        getRequest().setNote(SocketClient.SOCKET_NOTE, socket);
        return super.service(socket);
    }

    @Override
    protected void parseHost(MessageBytes host) {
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
}
