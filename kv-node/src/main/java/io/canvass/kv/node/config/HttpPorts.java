package io.canvass.kv.node.config;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

import org.springframework.core.env.Environment;

/**
 * Checks early that the HTTP ports are free. They open last, so a conflict would otherwise appear only after the node
 * had taken part in elections and written to its log.
 */
public final class HttpPorts {
    private static final int DEFAULT_PORT = 8080;

    private HttpPorts() {}

    /** The API's address. Port 0 means an ephemeral port or none. */
    public static InetSocketAddress api(Environment environment) {
        return address(environment, "server", DEFAULT_PORT);
    }

    /** Port 0 means an ephemeral port or none. */
    public static InetSocketAddress management(Environment environment) {
        return address(environment, "management.server", 0);
    }

    /** @throws InvalidSettingException if a port cannot be bound */
    public static void requireFree(Environment environment) {
        requireFree("server.port", api(environment));
        requireFree("management.server.port", management(environment));
        int etcdPort = environment.getProperty("kv.etcd.port", Integer.class, 0);
        InetSocketAddress api = api(environment);
        if (!api.isUnresolved()) {
            requireFree("kv.etcd.port", new InetSocketAddress(api.getAddress(), etcdPort));
            int metricsPort = environment.getProperty("kv.etcd.metrics-port", Integer.class, 0);
            requireFree("kv.etcd.metrics-port", new InetSocketAddress(api.getAddress(), metricsPort));
        }
    }

    private static InetSocketAddress address(Environment environment, String prefix, int otherwise) {
        int port = Math.max(0, environment.getProperty(prefix + ".port", Integer.class, otherwise));
        String host = environment.getProperty(prefix + ".address", "");
        return host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
    }

    private static void requireFree(String property, InetSocketAddress address) {
        if (address.getPort() == 0 || address.isUnresolved()) {
            return;
        }
        try (ServerSocket probe = new ServerSocket()) {
            // Like Tomcat, ignore connections in TIME_WAIT.
            probe.setReuseAddress(true);
            probe.bind(address);
        } catch (IOException e) {
            InvalidSettingException refused = new InvalidSettingException(
                    property,
                    Integer.toString(address.getPort()),
                    "this node cannot listen on " + address.getAddress().getHostAddress() + ", port " + address.getPort() + " ("
                            + e.getMessage() + ")",
                    "stop the process that holds the port, or choose another port or address");
            refused.addSuppressed(e);
            throw refused;
        }
    }
}
