package io.canvass.spring;

import java.util.List;

import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;

/** The nodes' addresses. If beans of this type exist, the client uses the nodes of all of them in place of {@code canvass.nodes}. */
public interface CanvassConnectionDetails extends ConnectionDetails {
    /** The HTTP port of a node in its container. */
    int CONTAINER_PORT = 8080;

    /** URLs such as {@code http://kv-1:8080}. */
    List<String> nodes();
}
