package io.canvass.kv.node.security.tls;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.canvass.kv.node.config.InvalidSettingException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.WebServerSslBundle;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/** Opens the certificates of the HTTP ports before Tomcat does, whose errors do not name the setting. */
public final class HttpBundles {
    private HttpBundles() {}

    /** The TLS settings of each HTTP port that uses them, by their prefix. */
    public static Map<String, Ssl> settings(Environment environment) {
        int management = environment.getProperty("management.server.port", Integer.class, -1);
        boolean ownPort = management == 0 || (management > 0 && management != environment.getProperty("server.port", Integer.class, 8080));
        Map<String, Ssl> settings = new LinkedHashMap<>();
        for (String prefix : ownPort ? List.of("server.ssl", "management.server.ssl") : List.of("server.ssl")) {
            Binder.get(environment).bind(prefix, Ssl.class).ifBound(ssl -> settings.put(prefix, ssl));
        }
        settings.values().removeIf(ssl -> !ssl.isEnabled());
        return settings;
    }

    /** A sentence for each TLS setting that has no effect. None is fatal, so that no upgrade stops at one. */
    public static List<String> warnings(Environment environment) {
        Binder binder = Binder.get(environment);
        Map<String, Ssl> ports = settings(environment);
        List<String> warnings = new ArrayList<>();
        ports.forEach((prefix, ssl) -> {
            Stream.of("certificate", "key-store", "key-alias", "trust-certificate", "trust-store")
                    .map(name -> prefix + "." + name)
                    .filter(name -> StringUtils.hasText(ssl.getBundle())
                            && StringUtils.hasText(binder.bind(name, String.class).orElse("")))
                    .forEach(name -> warnings.add(name + " is ignored, because " + prefix + ".bundle is set. Move it"
                            + " into that bundle, under spring.ssl.bundle."));
            if (!"TLS".equals(ssl.getProtocol()) && ssl.getEnabledProtocols() == null) {
                warnings.add(prefix + ".protocol does not limit TLS versions. Set " + prefix + ".enabled-protocols.");
            }
        });
        String management = "management.server.ssl";
        if (!ports.containsKey(management) && Ssl.isEnabled(binder.bind(management, Ssl.class).orElse(null))) {
            warnings.add(management + " is ignored, because management.server.port names no port of its own.");
        }
        return warnings;
    }

    /** @throws InvalidSettingException if no client could connect to a port with these settings */
    public static SslBundle open(String prefix, Ssl ssl, SslBundles bundles) {
        ssl.getServerNameBundles().forEach(named -> open(prefix + ".server-name-bundles", named.bundle(), () -> bundles.getBundle(named.bundle())));
        String name = Objects.requireNonNullElse(ssl.getBundle(), "");
        return open(name.isEmpty() ? prefix : prefix + ".bundle", name.isEmpty() ? "on" : name, () -> WebServerSslBundle.get(ssl, bundles));
    }

    private static SslBundle open(String property, String value, Supplier<SslBundle> source) {
        try {
            SslBundle bundle = source.get();
            var _ = NodeCertificate.of(bundle);
            bundle.createSslContext();
            return bundle;
        } catch (RuntimeException e) {
            throw refused(property, value, e);
        }
    }

    static InvalidSettingException refused(String property, String value, RuntimeException cause) {
        String problem = switch (cause) {
            case NoSuchSslBundleException _ -> "there is no such bundle under spring.ssl.bundle.pem or spring.ssl.bundle.jks";
            case IllegalArgumentException _ -> String.valueOf(cause.getMessage());
            default -> "it cannot be read (" + NestedExceptionUtils.getMostSpecificCause(cause).getMessage() + ")";
        };
        InvalidSettingException refused = new InvalidSettingException(property, value, problem, "correct the setting or its files");
        refused.addSuppressed(cause);
        return refused;
    }
}
