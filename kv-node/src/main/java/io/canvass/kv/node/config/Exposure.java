package io.canvass.kv.node.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.web.server.Ssl;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Whether other machines can reach the HTTP API, and whether it requires authentication. Without authentication, a node
 * may listen only on loopback, unless the port requires a client certificate or {@code kv.security.insecure} is set.
 *
 * @param authentication whether authentication is on
 * @param listensBeyond the non-loopback addresses that the node listens on without requiring a certificate
 * @param admitsCertificates whether the API's ports require a client certificate
 */
public record Exposure(boolean authentication, List<String> listensBeyond, boolean admitsCertificates) {
    private static final List<String> ADDRESSES = List.of("server.address", "management.server.address");
    private static final String SSL = "server.ssl";

    public Exposure {
        listensBeyond = List.copyOf(listensBeyond);
    }

    /**
     * @throws InvalidSettingException if other machines would have unauthenticated access and
     *     {@code kv.security.insecure} is not set
     */
    static Exposure of(KvProperties.Security security, Environment environment) {
        Exposure exposure = new Exposure(security.authentication(), listensBeyond(environment), needsCertificate(environment, SSL));
        if (!security.authentication() && !security.insecure() && !exposure.listensBeyond().isEmpty()) {
            String what = exposure.listensBeyond().getFirst();
            int equals = what.indexOf('=');
            throw new InvalidSettingException(
                    what.substring(0, equals),
                    what.substring(equals + 1),
                    "other machines would have full access to the node, because kv.security.authentication is off."
                            + " The node was not started",
                    "enable authentication, set server.ssl.client-auth=need with a trust store, listen on 127.0.0.1,"
                            + " or set kv.security.insecure=true if the network is trusted");
        }
        return exposure;
    }

    /** Whether other machines have full access without authentication. */
    public boolean allowsAnonymousRemoteAccess() {
        return !authentication && !listensBeyond.isEmpty();
    }

    private static List<String> listensBeyond(Environment environment) {
        WebSettings web = new WebSettings(environment);
        List<String> beyond = new ArrayList<>();
        for (String property : ADDRESSES) {
            boolean management = property.startsWith("management.");
            if (management && !web.hasManagementPort()) {
                // The actuator shares the main port.
                continue;
            }
            String address = environment.getProperty(property, "");
            if (!isLoopback(address) && !needsCertificate(environment, management ? web.managementSsl() : SSL)) {
                beyond.add(property + "=" + address);
            }
        }
        return beyond;
    }

    /** Without a trust store of its own, the port would accept the certificates of every public authority. */
    private static boolean needsCertificate(Environment environment, String prefix) {
        Binder binder = Binder.get(environment);
        Ssl ssl = binder.bindOrCreate(prefix, Ssl.class);
        if (!ssl.isEnabled() || ssl.getClientAuth() != Ssl.ClientAuth.NEED || !ssl.getServerNameBundles().isEmpty()) {
            return false;
        }
        if (!StringUtils.hasText(ssl.getBundle())) {
            return StringUtils.hasText(ssl.getTrustCertificate()) || StringUtils.hasText(ssl.getTrustStore());
        }
        SslProperties.Bundles bundles = binder.bindOrCreate("spring.ssl", SslProperties.class).getBundle();
        var pem = bundles.getPem().get(ssl.getBundle());
        var jks = bundles.getJks().get(ssl.getBundle());
        return (pem != null && StringUtils.hasText(pem.getTruststore().getCertificate()))
                || (jks != null && StringUtils.hasText(jks.getTruststore().getLocation()));
    }

    /** An empty address means all interfaces. */
    private static boolean isLoopback(String address) {
        try {
            return !address.isBlank() && InetAddress.getByName(address).isLoopbackAddress();
        } catch (UnknownHostException e) {
            // The server reports the bad address when it binds. Until then, treat it as unsafe.
            return false;
        }
    }
}
