package io.canvass.kv.node.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.config.KvProperties;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.Environment;

/**
 * Decides which host names a node without authentication serves over plain HTTP. The owner of a DNS name can point it
 * at the node, and a browser then gives the owner's page full access (DNS rebinding). The page cannot change the
 * {@code Host} header. It can set the forwarded headers, so they never count.
 *
 * <p>As in etcd, a port with TLS does not use this rule, because a browser checks the name against the certificate.
 * Thread-safe, and never blocks.
 */
public final class HostRule {
    private final Security security;
    private final Set<String> names;

    HostRule(Security security, KvProperties settings, Optional<ClusterPlan> plan, Environment environment) {
        this.security = security;
        Stream<String> own = Stream.concat(
                plan.stream().flatMap(known -> Stream.of(known.url(), known.address())),
                Stream.of(settings.etcd().url(), environment.getProperty("server.address", ""), machineName()));
        names = Stream.concat(own, settings.security().trustedOrigins().stream())
                .map(url -> nameOf(url.replaceFirst("^https?://([^/]*).*", "$1")))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Empty outside Linux. Java's own way to get the name asks DNS, which can delay the start by seconds. */
    private static String machineName() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException _) {
            return "";
        }
    }

    /** @param host a host with an optional port; null for a request without one, which no browser sends */
    public boolean allows(@Nullable String host) {
        if (host == null || security.isOn() || isAddress(host)) {
            return true;
        }
        String name = nameOf(host);
        // No one can register a name under .localhost or .internal. Containers use host.docker.internal for their host.
        return name.indexOf('.') < 0 || name.endsWith(".localhost") || name.endsWith(".internal")
                || names.contains(name);
    }

    /** Like {@link #allows}, for the host of an {@code Origin} header. A page can hide its origin as {@code null}. */
    public boolean allowsOrigin(String origin) {
        int scheme = origin.indexOf("://");
        return scheme < 0 ? security.isOn() : allows(origin.substring(scheme + "://".length()));
    }

    /** The message for a host that this rule refuses. The host must be safe to print. */
    public static String refusal(String host) {
        return "Authentication is off, so this node serves only its own host names, and not '" + host + "'. Nothing"
                + " was done. Use the node's IP address, or add http://" + host + " to kv.security.trusted-origins.";
    }

    /** A browser never looks up a host that has only digits and dots. */
    private static boolean isAddress(String host) {
        for (int i = 0; i < host.length() && host.charAt(i) != ':'; i++) {
            char next = host.charAt(i);
            if (next != '.' && (next < '0' || next > '9')) {
                return host.charAt(0) == '[';
            }
        }
        return true;
    }

    /** The host's name in lower case, without the port or a trailing dot. */
    private static String nameOf(String host) {
        int colon = host.indexOf(':');
        int end = colon < 0 ? host.length() : colon;
        return host.substring(0, host.startsWith(".", end - 1) ? end - 1 : end).toLowerCase(Locale.ROOT);
    }
}
