package io.canvass.kv.e2e.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.raft.transport.Ports;
import io.canvass.raft.transport.TestAuthority;
import org.jspecify.annotations.Nullable;

import static org.awaitility.Awaitility.await;

/**
 * A real proxy on loopback, with TLS on both sides and a path prefix for each node. It shows its certificate only to clients that
 * send the server name.
 */
abstract class FrontProxy implements AutoCloseable {
    /** What a route does with a request. */
    enum State {
        WORKS(200), GONE(404), APPLIES_AND_FAILS(500), PAGE(200), REDIRECT(302), LOGIN(401);

        final int status;

        State(int status) {
            this.status = status;
        }
    }

    final int port = Ports.next();
    final Path folder;
    final Map<LocalNode, State> routes = new LinkedHashMap<>();
    private @Nullable Process process;

    private FrontProxy(LocalCluster cluster, TestAuthority authority, Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
        cluster.nodes().forEach(node -> routes.put(node, State.WORKS));
        TestAuthority.Issued own = authority.issue("localhost");
        Files.writeString(folder.resolve("ca.crt"), authority.pem());
        Files.writeString(folder.resolve("front.crt"), own.certificatePem());
        Files.writeString(folder.resolve("front.key"), own.keyPem());
    }

    abstract List<String> command() throws IOException;

    /** Makes the proxy follow {@link #routes}. */
    abstract void configure() throws IOException;

    String url(LocalNode node) {
        return "https://localhost:" + port + "/" + node.id();
    }

    /** Starts the proxy if it is down, and returns when the routes are in effect. */
    void route(Function<LocalNode, State> states) throws IOException {
        routes.replaceAll((node, _) -> states.apply(node));
        configure();
        Path log = folder.resolve("proxy.log");
        if (process == null) {
            process = new ProcessBuilder(command()).directory(folder.toFile()).redirectErrorStream(true).redirectOutput(log.toFile()).start();
        }
        try {
            routes.forEach((node, state) -> await(url(node) + " " + state).atMost(Duration.ofMinutes(1)).pollDelay(Duration.ZERO).ignoreExceptions()
                    .until(() -> node.http().get(url(node) + "/livez").status() == state.status));
        } catch (RuntimeException e) {
            throw new IllegalStateException("The proxy's log: " + Files.readString(log), e);
        }
    }

    /** Kills the proxy. */
    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
            process = null;
        }
    }

    static final class Nginx extends FrontProxy {
        private final int errorPort = Ports.next();

        Nginx(LocalCluster cluster, TestAuthority authority, Path folder) throws IOException {
            super(cluster, authority, folder);
        }

        /** A file selects the state. The mirror passes a request to the node, while the client gets an error. */
        private String locations(LocalNode node) {
            return """
                    location /%1$s/ {
                      if (-f %1$s.GONE) { return 404; }
                      if (-f %1$s.PAGE) { return 200 '{}'; }
                      if (-f %1$s.REDIRECT) { return 302 /login; }
                      if (-f %1$s.LOGIN) { return 401; }
                      if (-f %1$s.APPLIES_AND_FAILS) { rewrite ^ /failing/%1$s last; }
                      proxy_pass %2$s/;
                    }
                    location = /failing/%1$s { mirror /copy/%1$s; proxy_pass http://127.0.0.1:%3$d; }
                    location = /copy/%1$s {
                      if ($request_uri ~ ^/%1$s(/v1/(kv|counters).*)) { proxy_pass %2$s$1; }
                    }
                    """.formatted(node.id(), node.url().replace("localhost", "127.0.0.1"), errorPort);
        }

        @Override
        List<String> command() throws IOException {
            String locations = routes.keySet().stream().map(this::locations).collect(Collectors.joining());
            Path settings = Files.writeString(folder.resolve("nginx.conf"), """
                    daemon off; master_process off; pid nginx.pid; %4$s
                    events { worker_connections 2000; }
                    http {
                      access_log off;
                      client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
                      proxy_ssl_verify on; proxy_ssl_name localhost; proxy_ssl_trusted_certificate ca.crt;
                      proxy_http_version 1.1; proxy_set_header Host $http_host; proxy_next_upstream off;
                      server { listen 127.0.0.1:%2$d; default_type application/problem+json; return 500 '{"type":"about:blank"}'; }
                      server { listen 127.0.0.1:%1$d ssl default_server; ssl_reject_handshake on; }
                      server {
                        listen 127.0.0.1:%1$d ssl; server_name localhost; ssl_certificate front.crt; ssl_certificate_key front.key;
                        %3$s
                      }
                    }
                    """.formatted(port, errorPort, locations, System.getProperty("user.name").equals("root") ? "user root;" : ""));
            return List.of("nginx", "-e", "stderr", "-p", folder.toString(), "-c", settings.toString());
        }

        @Override
        void configure() throws IOException {
            for (Map.Entry<LocalNode, State> route : routes.entrySet()) {
                Files.writeString(folder.resolve(route.getKey().id() + "." + route.getValue()), "");
                for (State other : EnumSet.complementOf(EnumSet.of(route.getValue()))) {
                    Files.deleteIfExists(folder.resolve(route.getKey().id() + "." + other));
                }
            }
        }
    }

    /** A route that does not work is removed. */
    static final class Traefik extends FrontProxy {
        Traefik(LocalCluster cluster, TestAuthority authority, Path folder) throws IOException {
            super(cluster, authority, folder);
        }

        @Override
        List<String> command() {
            return List.of("traefik", "--global.checknewversion=false", "--global.sendanonymoususage=false",
                    "--entrypoints.web.address=127.0.0.1:" + port, "--providers.providersthrottleduration=100ms",
                    "--providers.file.directory=" + folder.resolve("routes"));
        }

        @Override
        void configure() throws IOException {
            routes.replaceAll((_, state) -> state == State.WORKS ? state : State.GONE);
            StringJoiner routers = new StringJoiner(", ");
            StringJoiner services = new StringJoiner(", ");
            routes.forEach((node, state) -> {
                services.add("%s: {loadBalancer: {servers: [{url: '%s'}], serversTransport: kv}}".formatted(node.id(), node.url()));
                if (state == State.WORKS) {
                    routers.add("%1$s: {rule: 'PathPrefix(`/%1$s/`)', service: %1$s, middlewares: [strip], tls: {}}".formatted(node.id()));
                }
            });
            Path next = Files.writeString(folder.resolve("next"), """
                    tls: {certificates: [{certFile: front.crt, keyFile: front.key}]}
                    http:
                      %s
                      services: {%s}
                      middlewares: {strip: {stripPrefix: {prefixes: [/kv-1, /kv-2, /kv-3]}}}
                      serversTransports: {kv: {serverName: localhost, rootCAs: [ca.crt]}}
                    """.formatted(routers.length() == 0 ? "" : "routers: {" + routers + "}", services));
            Files.move(next, Files.createDirectories(folder.resolve("routes")).resolve("kv.yaml"), StandardCopyOption.ATOMIC_MOVE);
        }
    }
}
