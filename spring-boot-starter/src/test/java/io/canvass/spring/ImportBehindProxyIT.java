package io.canvass.spring;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

import com.sun.net.httpserver.HttpServer;
import io.canvass.spring.trials.Relay;
import io.canvass.test.CanvassServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

@Tag("full")
class ImportBehindProxyIT {
    static class Application {}

    @Test
    void aProxyWithoutARouteIsAnOutageButItsDemandForCredentialsIsAnError(@TempDir Path copies) throws IOException {
        String prefix = "proxied/" + UUID.randomUUID() + "/";
        CanvassServer.shared().client().put(prefix + "color", "green");
        AtomicInteger status = new AtomicInteger();
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.createContext("/", exchange -> {
            exchange.sendResponseHeaders(status.get(), -1);
            exchange.close();
        });
        proxy.start();
        try (Relay relay = Relay.to(CanvassServer.shared().url())) {
            Function<String, ConfigurableApplicationContext> start = setting -> Applications.start(Application.class,
                    "canvass.nodes=" + relay.url(), "spring.config.import=canvass:" + prefix, "canvass.config.fallback-dir=" + copies, setting);
            try (ConfigurableApplicationContext first = start.apply("canvass.jdk-http-client-only=true")) {
                assertThat(first.getEnvironment().getProperty("color")).isEqualTo("green");
                await().atMost(Duration.ofMinutes(1)).untilAsserted(
                        () -> assertThat(copies).isDirectoryContaining(file -> !file.toString().endsWith(".tmp")));
            }
            relay.redirect("http://127.0.0.1:" + proxy.getAddress().getPort());
            for (int foreign : new int[] {404, 200}) {
                status.set(foreign);
                try (ConfigurableApplicationContext next = start.apply("canvass.timeout=500ms")) {
                    assertThat(next.getEnvironment().getProperty("color")).isEqualTo("green");
                }
            }
            status.set(401);
            assertThatThrownBy(() -> start.apply("canvass.timeout=60s").close()).hasStackTraceContaining("demands credentials");
        } finally {
            proxy.stop(0);
        }
    }
}
