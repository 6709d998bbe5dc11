package io.canvass.kv.node.security.tls;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;

import io.canvass.kv.node.config.InvalidSettingException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslOptions;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.WebServerSslBundle;
import org.springframework.util.StringUtils;

/**
 * Applies a port's {@code enabled-protocols} and {@code ciphers} to its bundles. Spring Boot ignores both beside a
 * bundle. If the bundle has limits too, the port allows only what both allow. Other users of the bundle, such as the
 * peer port, are not affected.
 */
public final class TlsLimits {
    private static final Pattern BEFORE_PROTOCOL = Pattern.compile("[,+\\s]+|(?=-)");

    /** How the web server reads a list of ciphers. The application names its implementation in spring.factories. */
    public interface CipherSyntax {
        /** Adds the Java names of the ciphers that are given in OpenSSL's syntax. */
        Stream<String> withJavaNames(String[] lists);
    }

    private final CipherSyntax syntax;

    public TlsLimits(CipherSyntax syntax) {
        this.syntax = syntax;
    }

    /**
     * The bundle of a port. Its options are absent, or list only names that the JVM supports.
     *
     * @throws InvalidSettingException if no client could connect
     */
    public SslBundle open(String prefix, Ssl port, SslBundles bundles) {
        return apply(prefix, port, WebServerSslBundle.get(port, bundles));
    }

    /** The bundles as a port must see them, also after a reload. */
    public SslBundles view(String prefix, Ssl port, SslBundles bundles) {
        return new SslBundles() {
            @Override
            public SslBundle getBundle(String name) {
                return apply(prefix, port, bundles.getBundle(name));
            }

            @Override
            public void addBundleUpdateHandler(String name, Consumer<SslBundle> handler) {
                bundles.addBundleUpdateHandler(name, next -> handler.accept(apply(prefix, port, next)));
            }

            @Override
            public void addBundleRegisterHandler(BiConsumer<String, SslBundle> handler) {
                bundles.addBundleRegisterHandler((name, next) -> handler.accept(name, apply(prefix, port, next)));
            }

            @Override
            public List<String> getBundleNames() {
                return bundles.getBundleNames();
            }
        };
    }

    /** The limits of a bundle from {@link #open} or {@link #view}, for an engine. */
    public static SSLParameters parameters(SslOptions options) {
        return new SSLParameters(options.getCiphers(), options.getEnabledProtocols());
    }

    private SslBundle apply(String prefix, Ssl port, SslBundle bundle) {
        SslOptions own = bundle.getOptions();
        if (!own.isSpecified() && port.getCiphers() == null && port.getEnabledProtocols() == null) {
            return bundle;
        }
        SSLContext context = bundle.createSslContext();
        SSLParameters supported = context.getSupportedSSLParameters();
        SslOptions options = SslOptions.of(
                common(prefix, "ciphers", given(port.getCiphers(), own.getCiphers()), syntax::withJavaNames,
                        supported.getCipherSuites()),
                common(prefix, "protocols", given(port.getEnabledProtocols(), own.getEnabledProtocols()),
                        names -> protocols(names, context), supported.getProtocols()));
        requireHandshake(prefix, context, options);
        if (StringUtils.hasText(port.getBundle()) && port.getCiphers() != null) {
            requireCipherForKey(prefix, bundle, options.getCiphers());
        }
        return SslBundle.of(bundle.getStores(), bundle.getKey(), options, bundle.getProtocol(), bundle.getManagers());
    }

    private static List<String[]> given(String @Nullable [] ofPort, String @Nullable [] ofBundle) {
        return Stream.concat(Stream.ofNullable(ofPort), Stream.ofNullable(ofBundle))
                .filter(names -> names.length > 0)
                .toList();
    }

    /** @return null for no limit, as in {@link SslOptions} */
    private static String @Nullable [] common(
            String prefix, String what, List<String[]> limits, Function<String[], Stream<String>> resolve,
            String[] supported) {
        List<String> allowed = List.of(supported);
        for (String[] limit : limits) {
            if (resolve.apply(limit).noneMatch(List.of(supported)::contains)) {
                throw refused(prefix, "Java supports none of its " + what + " " + List.of(limit));
            }
            allowed = resolve.apply(limit).filter(allowed::contains).distinct().toList();
        }
        if (allowed.isEmpty()) {
            throw refused(prefix, "the options of its bundle allow none of its " + what);
        }
        return limits.isEmpty() ? null : allowed.toArray(String[]::new);
    }

    /** Tomcat also accepts forms such as {@code all,-TLSv1.2} and {@code TLSv1.2+TLSv1.3}. */
    private static Stream<String> protocols(String[] words, SSLContext context) {
        List<String> all = List.of(context.createSSLEngine().getEnabledProtocols());
        List<String> enabled = new ArrayList<>();
        for (String word : Stream.of(words).flatMap(BEFORE_PROTOCOL::splitAsStream).toList()) {
            String name = word.replaceFirst("^-", "");
            List<String> named = name.equalsIgnoreCase("all") ? all : List.of(name);
            if (word.startsWith("-")) {
                enabled.removeAll(named);
            } else {
                enabled.addAll(named);
            }
        }
        return enabled.stream();
    }

    private static void requireHandshake(String prefix, SSLContext context, SslOptions options) {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        engine.setSSLParameters(parameters(options));
        try {
            engine.beginHandshake();
        } catch (SSLException _) {
            throw refused(prefix, "Java allows none of its ciphers with " + List.of(engine.getEnabledProtocols()));
        }
    }

    /** Before TLS 1.3, a cipher's name includes the kind of key that it needs. */
    private static void requireCipherForKey(String prefix, SslBundle bundle, String @Nullable [] ciphers) {
        String key = NodeCertificate.of(bundle).own().getPublicKey().getAlgorithm();
        String other = key.startsWith("RSA") ? "_ECDSA_" : "_RSA_";
        if (ciphers != null && Stream.of(ciphers).allMatch(name -> name.contains(other))) {
            throw refused(prefix, "none of its ciphers works with the certificate's " + key + " key");
        }
    }

    private static InvalidSettingException refused(String prefix, String problem) {
        return new InvalidSettingException(prefix, "on", problem, "correct or remove enabled-protocols and ciphers");
    }
}
