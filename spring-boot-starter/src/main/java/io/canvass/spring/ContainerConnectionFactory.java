package io.canvass.spring;

import java.util.List;

import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;
import org.testcontainers.containers.Container;

/** Connects to a Testcontainers container that has {@code @ServiceConnection(name = "canvass")}. */
final class ContainerConnectionFactory extends ContainerConnectionDetailsFactory<Container<?>, CanvassConnectionDetails> {
    ContainerConnectionFactory() {
        super("canvass");
    }

    @Override
    protected CanvassConnectionDetails getContainerConnectionDetails(ContainerConnectionSource<Container<?>> source) {
        return new Details(source);
    }

    private static final class Details extends ContainerConnectionDetails<Container<?>> implements CanvassConnectionDetails {
        Details(ContainerConnectionSource<Container<?>> source) {
            super(source);
        }

        @Override
        public List<String> nodes() {
            return List.of("http://" + getContainer().getHost() + ":" + getContainer().getMappedPort(CONTAINER_PORT));
        }
    }
}
