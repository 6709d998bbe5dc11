package io.canvass.spring.discovery;

import java.net.URI;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;
import org.springframework.util.function.SingletonSupplier;

/** This application as an instance. Its port is known only once the web server has started. */
final class OwnRegistration implements Registration {
    private final DiscoveryProperties properties;
    private final Environment environment;
    private final SingletonSupplier<String> host;
    private final Map<String, String> metadata;

    OwnRegistration(DiscoveryProperties properties, Environment environment, Supplier<String> defaultHost) {
        this.properties = properties;
        this.environment = environment;
        String configured = properties.host();
        this.host = SingletonSupplier.of(() -> configured != null && StringUtils.hasText(configured) ? configured : defaultHost.get());
        this.metadata = new ConcurrentHashMap<>(properties.metadata());
    }

    @Override
    public String getServiceId() {
        return Objects.requireNonNullElse(properties.service(), environment.getProperty("spring.application.name", "application"));
    }

    @Override
    public String getInstanceId() {
        return Objects.requireNonNullElse(properties.instanceId(), getHost() + ":" + getPort());
    }

    @Override
    public String getHost() {
        return host.obtain();
    }

    /** 0 without a running web server. */
    @Override
    public int getPort() {
        return Objects.requireNonNullElse(properties.port(), environment.getProperty("local.server.port", Integer.class, 0));
    }

    @Override
    public boolean isSecure() {
        boolean hasKey = environment.containsProperty("server.ssl.bundle")
                || environment.containsProperty("server.ssl.key-store")
                || environment.containsProperty("server.ssl.certificate");
        return Objects.requireNonNullElse(properties.secure(), environment.getProperty("server.ssl.enabled", Boolean.class, hasKey));
    }

    @Override
    public String getScheme() {
        return isSecure() ? "https" : "http";
    }

    @Override
    public URI getUri() {
        return InstanceRecord.uri(getScheme(), getHost(), getPort());
    }

    /** A listener of {@code InstancePreRegisteredEvent} may add to it. */
    @Override
    public Map<String, String> getMetadata() {
        return metadata;
    }
}
