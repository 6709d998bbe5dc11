package io.canvass.spring.discovery;

import java.time.Duration;
import java.util.Map;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings of service registration and discovery.
 *
 * @param enabled Whether to use Canvass for Spring Cloud's service registration and discovery.
 * @param prefix Prefix of the keys of all services.
 * @param service Name under which this application registers. The default is spring.application.name.
 * @param instanceId ID of this instance. The default is its host and port.
 * @param host Host at which others reach this instance. The default is the address that Spring Cloud chooses.
 * @param port Port at which others reach this instance. The default is the web server's port.
 * @param secure Whether others use HTTPS. The default follows server.ssl.
 * @param metadata Metadata of this instance.
 * @param ttl Time for which the registration outlives a crashed instance, from 1s to 1d.
 * @param shutdownDelay Time between deregistering and stopping the web server, up to 5m.
 */
@ConfigurationProperties("canvass.discovery")
public record DiscoveryProperties(
        @DefaultValue("false") boolean enabled,
        @DefaultValue("services/") String prefix,
        @Nullable String service,
        @Nullable String instanceId,
        @Nullable String host,
        @Nullable Integer port,
        @Nullable Boolean secure,
        @DefaultValue Map<String, String> metadata,
        @DefaultValue("10s") Duration ttl,
        @DefaultValue("1s") Duration shutdownDelay) {
    public DiscoveryProperties {
        require(prefix.endsWith("/"), "prefix must end with a slash", prefix);
        require(port == null || (port >= 1 && port <= 0xffff), "port must be between 1 and 65535", port);
        require(ttl.compareTo(Duration.ofSeconds(1)) >= 0 && ttl.compareTo(Duration.ofDays(1)) <= 0, "ttl must be between 1s and 1d", ttl);
        require(!shutdownDelay.isNegative() && shutdownDelay.compareTo(Duration.ofMinutes(5)) <= 0, "shutdown-delay must be between 0s and 5m", shutdownDelay);
    }

    private static void require(boolean holds, String rule, @Nullable Object value) {
        if (!holds) {
            throw new IllegalArgumentException("canvass.discovery." + rule + ", but is \"" + value + "\"");
        }
    }
}
