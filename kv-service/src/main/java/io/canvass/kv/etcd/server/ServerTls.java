package io.canvass.kv.etcd.server;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

import io.canvass.kv.server.tomcat.CipherNames;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.WebServerSslBundle;

/** TLS with the HTTP port's settings. New connections use a reloaded bundle. Thread-safe. */
final class ServerTls {
    private final Ssl.ClientAuth clientAuth;
    private volatile Material material;

    /** Both lists hold only names that the JVM supports. Tomcat also leaves the others out. */
    private record Material(SSLContext context, List<String> protocols, List<String> ciphers) {
        static Material of(SslBundle bundle) {
            SSLContext context = bundle.createSslContext();
            SSLEngine engine = context.createSSLEngine();
            engine.setUseClientMode(false);
            String[] protocols = bundle.getOptions().getEnabledProtocols();
            String[] ciphers = bundle.getOptions().getCiphers();
            return new Material(
                    context,
                    protocols == null || List.of(protocols).contains("all")
                            ? List.of(engine.getEnabledProtocols())
                            : supported("protocols", Stream.of(protocols), engine.getSupportedProtocols()),
                    ciphers == null
                            ? List.of(engine.getEnabledCipherSuites())
                            : supported("ciphers", CipherNames.withJavaNames(ciphers), engine.getSupportedCipherSuites()));
        }

        private static List<String> supported(String what, Stream<String> wanted, String[] known) {
            List<String> names = wanted.filter(List.of(known)::contains).distinct().toList();
            if (names.isEmpty()) {
                throw new IllegalArgumentException("The etcd port supports none of the TLS " + what + " of the HTTP port");
            }
            return names;
        }
    }

    private ServerTls(Ssl settings, SslBundles bundles) {
        clientAuth = settings.getClientAuth() == null ? Ssl.ClientAuth.NONE : settings.getClientAuth();
        material = Material.of(WebServerSslBundle.get(settings, bundles));
        String name = settings.getBundle();
        if (name != null && !name.isBlank()) {
            bundles.addBundleUpdateHandler(name, bundle -> material = Material.of(bundle));
        }
    }

    /** Empty if the HTTP port has no TLS. */
    static Optional<ServerTls> of(Optional<Ssl> settings, SslBundles bundles) {
        return settings.filter(ssl -> ssl.isEnabled()).map(ssl -> new ServerTls(ssl, bundles));
    }

    /** @param protocols the names for ALPN, the preferred one first */
    SslHandler newHandler(String... protocols) {
        Material current = material;
        SSLEngine engine = current.context().createSSLEngine();
        engine.setUseClientMode(false);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setProtocols(current.protocols().toArray(String[]::new));
        parameters.setCipherSuites(current.ciphers().toArray(String[]::new));
        switch (clientAuth) {
            case NEED -> parameters.setNeedClientAuth(true);
            case WANT -> parameters.setWantClientAuth(true);
            case NONE -> {}
        }
        parameters.setApplicationProtocols(protocols);
        engine.setSSLParameters(parameters);
        SslHandler handler = new SslHandler(engine);
        // kv.request.head-timeout covers the handshake.
        handler.setHandshakeTimeoutMillis(0);
        return handler;
    }
}
