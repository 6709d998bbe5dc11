package io.canvass.spring;

import java.util.List;

import org.springframework.boot.docker.compose.core.RunningService;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionDetailsFactory;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionSource;

/** Connects to each Docker Compose service whose image is named {@code canvass}. */
final class ComposeConnectionFactory extends DockerComposeConnectionDetailsFactory<CanvassConnectionDetails> {
    ComposeConnectionFactory() {
        super("canvass");
    }

    // Older releases of Spring Boot lack the replacement of ConnectionPorts.get(int).
    @SuppressWarnings("removal")
    @Override
    protected CanvassConnectionDetails getDockerComposeConnectionDetails(DockerComposeConnectionSource source) {
        RunningService service = source.getRunningService();
        return new Details(List.of("http://" + service.host() + ":" + service.ports().get(CanvassConnectionDetails.CONTAINER_PORT)));
    }

    private record Details(List<String> nodes) implements CanvassConnectionDetails {}
}
