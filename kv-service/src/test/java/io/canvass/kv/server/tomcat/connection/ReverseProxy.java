package io.canvass.kv.server.tomcat.connection;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

import io.canvass.kv.api.Wire;
import org.apache.catalina.Host;

import static org.awaitility.Awaitility.await;

/** A real proxy on loopback, set up as in docs/operate/proxies.md. It passes everything to one node. */
public record ReverseProxy(Process process, int port) implements AutoCloseable {
    static ReverseProxy nginx(String node, Path authority, Path folder) throws IOException {
        int port = freePort();
        Path settings = Files.writeString(folder.resolve("nginx.conf"), """
                daemon off;
                master_process off;
                pid nginx.pid;
                events { worker_connections 2000; }
                http {
                  access_log off;
                  client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
                  server {
                    listen 127.0.0.1:%d;
                    location / {
                      proxy_pass %s;
                      proxy_ssl_verify on; proxy_ssl_name localhost; proxy_ssl_trusted_certificate %s;
                      proxy_http_version 1.1;
                      proxy_set_header Host $http_host;
                      proxy_read_timeout 10m;
                      client_max_body_size 0;
                    }
                  }
                }
                %s
                """.formatted(port, node, authority, System.getProperty("user.name").equals("root") ? "user root;" : ""));
        return start(port, folder, "nginx", "-e", "stderr", "-p", folder.toString(), "-c", settings.toString());
    }

    public static ReverseProxy traefik(String node, Path authority, Path folder) throws IOException {
        int port = freePort();
        Path settings = Files.writeString(folder.resolve("routes.yaml"), """
                http:
                  routers: {kv: {rule: "PathPrefix(`/`)", service: kv}}
                  services: {kv: {loadBalancer: {servers: [{url: "%s"}], serversTransport: kv}}}
                  serversTransports: {kv: {serverName: localhost, rootCAs: ["%s"]}}
                """.formatted(node, authority));
        return start(port, folder, "traefik", "--global.checknewversion=false", "--global.sendanonymoususage=false",
                "--entrypoints.web.address=127.0.0.1:" + port, "--providers.file.filename=" + settings);
    }

    private static ReverseProxy start(int port, Path folder, String... command) throws IOException {
        Path log = folder.resolve("proxy.log");
        ReverseProxy proxy = new ReverseProxy(
                new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true).redirectOutput(log.toFile()).start(), port);
        try {
            await().atMost(Duration.ofMinutes(1)).failFast(() -> !proxy.process.isAlive()).ignoreExceptions()
                    .pollInterval(Duration.ofMillis(20))
                    .until(() -> new Wire(port).get("/livez").status() == 200);
            return proxy;
        } catch (RuntimeException e) {
            proxy.close();
            throw new IllegalStateException(command[0] + " did not start: " + Files.readString(log), e);
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
