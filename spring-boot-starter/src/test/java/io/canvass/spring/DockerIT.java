package io.canvass.spring;

import java.nio.file.Files;
import java.nio.file.Path;

import io.canvass.client.CanvassClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.boot.testcontainers.service.connection.ServiceConnectionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;

import static org.awaitility.Awaitility.await;

/** Service connections to real containers. */
@Tag("long")
@EnabledIfSystemProperty(named = "docker", matches = "true", disabledReason = "Needs -Ddocker=true, Compose 2 and the image canvass:local")
@Timeout(300)
class DockerIT {
    private static final String IMPORT = "spring.config.import=optional:canvass:app/";

    @ImportAutoConfiguration(ServiceConnectionAutoConfiguration.class)
    static class WithContainer {
        @Bean
        @ServiceConnection(name = "canvass")
        GenericContainer<?> canvass() {
            return new GenericContainer<>("canvass:local")
                    .withEnv("KV_SECURITY_INSECURE", "true")
                    .withExposedPorts(8080)
                    .waitingFor(Wait.forHttp("/readyz"));
        }
    }

    @Test
    void testcontainersSuppliesTheNode() {
        try (var app = Applications.start(WithContainer.class, "canvass.nodes=", IMPORT)) {
            writeAndAwaitProperty(app);
        }
    }

    @Test
    void dockerComposeSuppliesTheNode(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("compose.yaml"), """
                services:
                  store:
                    image: canvass:local
                    environment:
                      KV_SECURITY_INSECURE: "true"
                    ports: ["127.0.0.1::8080"]
                """);
        try (var app = Applications.start(
                Applications.Starter.class,
                "canvass.nodes=",
                IMPORT,
                "spring.docker.compose.file=" + file,
                "spring.docker.compose.skip.in-tests=false",
                "spring.docker.compose.lifecycle-management=start-only")) {
            writeAndAwaitProperty(app);
        } finally {
            // Spring Boot would stop the container only at JVM exit, after the Compose file is deleted.
            new ProcessBuilder("docker", "compose", "-f", file.toString(), "down", "--volumes").start().waitFor();
        }
    }

    private static void writeAndAwaitProperty(ApplicationContext app) {
        app.getBean(CanvassClient.class).put("app/color", "green");
        await().forever().until(() -> "green".equals(app.getEnvironment().getProperty("color")));
    }
}
