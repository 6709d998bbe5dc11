package io.canvass.embedding;

import java.time.Duration;

import io.canvass.client.CanvassClient;
import io.canvass.test.CanvassServer;
import io.canvass.test.CanvassTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The starter and the client are built with a newer Spring Boot than an application may have. */
@Tag("full")
@CanvassTest
class StarterTest {
    @Test
    void anApplicationImportsItsConfigurationAndFollowsAChange(CanvassServer server) {
        assertThat(SpringBootVersion.getVersion()).isEqualTo(System.getProperty("boot.version"));
        server.client().put("app/application.yml", "color: green");
        try (ConfigurableApplicationContext application =
                SpringApplication.run(Application.class, "--spring.config.import=canvass:app/application.yml")) {
            Environment environment = application.getEnvironment();
            assertThat(environment.getProperty("color")).isEqualTo("green");

            application.getBean(CanvassClient.class).put("app/application.yml", "color: blue");

            await().atMost(Duration.ofMinutes(1)).until(() -> "blue".equals(environment.getProperty("color")));
        }
    }

    @SpringBootConfiguration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}
}
