package io.canvass.spring;

import java.lang.reflect.Proxy;
import java.net.URI;
import java.util.Map;
import java.util.function.Function;

import io.canvass.test.CanvassServer;
import io.canvass.test.CanvassTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetailsFactories;
import org.springframework.boot.docker.compose.core.ConnectionPorts;
import org.springframework.boot.docker.compose.core.ImageReference;
import org.springframework.boot.docker.compose.core.RunningService;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionSource;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.boot.testcontainers.service.connection.ServiceConnectionAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;
import org.testcontainers.containers.Container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Spring Boot finds and uses the connection details factories. The containers are stand-ins that point to a real node, so no
 * Docker is needed.
 */
@CanvassTest
@Timeout(120)
@Tag("full")
class ServiceConnectionIT {
    private static int mapped(Object containerPort) {
        assertThat(containerPort).isEqualTo(8080);
        return URI.create(CanvassServer.shared().url()).getPort();
    }

    private static <T> T standIn(Class<T> type, Map<String, Function<Object[], Object>> methods) {
        Object identity = new Object();
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
            Function<Object[], Object> answer = methods.get(method.getName());
            return answer != null ? answer.apply(arguments) : method.invoke(identity, arguments);
        }));
    }

    @ImportAutoConfiguration(ServiceConnectionAutoConfiguration.class)
    static class WithContainer {
        @Bean
        @ServiceConnection(name = "canvass")
        Container<?> canvass() {
            return standIn(Container.class, Map.of("getHost", none -> "127.0.0.1", "getMappedPort", port -> mapped(port[0])));
        }
    }

    @Test
    void aContainerServesTheClientAndAnOptionalImport(CanvassServer server) {
        server.client().put("container/color", "green");
        try (var app = Applications.start(WithContainer.class, "canvass.nodes=", "spring.config.import=optional:canvass:container/")) {
            assertThat(app.getBean(HealthIndicator.class).health()).extracting("status").isEqualTo(Status.UP);
            await().forever().until(() -> "green".equals(app.getEnvironment().getProperty("color")));
        }
    }

    @Test
    void aComposeServiceIsRecognizedByItsImage(CanvassServer server) throws Exception {
        RunningService service = standIn(RunningService.class, Map.of(
                "image", none -> ImageReference.of("canvass:local"),
                "labels", none -> Map.of(),
                "host", none -> "127.0.0.1",
                "ports", none -> standIn(ConnectionPorts.class, Map.of("get", port -> mapped(port[0])))));
        DockerComposeConnectionSource source = BeanUtils.instantiateClass(
                DockerComposeConnectionSource.class.getDeclaredConstructor(RunningService.class, Environment.class),
                service,
                new StandardEnvironment());
        assertThat(new ConnectionDetailsFactories(null).getConnectionDetails(source, true).get(CanvassConnectionDetails.class))
                .isInstanceOfSatisfying(CanvassConnectionDetails.class, details -> assertThat(details.nodes()).containsExactly(server.url()));
    }
}
