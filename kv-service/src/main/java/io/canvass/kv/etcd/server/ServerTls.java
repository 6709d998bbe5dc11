package io.canvass.kv.etcd.server;

import java.util.Optional;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

import io.canvass.kv.server.tomcat.CipherNames;
import io.netty.handler.ssl.SslHandler;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslOptions;
import org.springframework.boot.web.server.Ssl;

/** TLS with the HTTP port's settings. New connections use a reloaded bundle. Thread-safe. */
final class ServerTls {
    private final Ssl.ClientAuth clientAuth;
    private volatile Material material;

    private record Material(SSLContext context, SslOptions options) {
        static Material of(SslBundle bundle) {
            return new Material(bundle.createSslContext(), bundle.getOptions());
        }
    }

    private ServerTls(Ssl settings, SslBundles bundles) {
        clientAuth = settings.getClientAuth() == null ? Ssl.ClientAuth.NONE : settings.getClientAuth();
        material = Material.of(CipherNames.LIMITS.open("server.ssl", settings, bundles));
        String name = settings.getBundle();
        if (name != null && !name.isBlank()) {
            CipherNames.LIMITS.view("server.ssl", settings, bundles)
                    .addBundleUpdateHandler(name, bundle -> material = Material.of(bundle));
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
        // Null keeps the engine's defaults.
        parameters.setProtocols(current.options().getEnabledProtocols());
        parameters.setCipherSuites(current.options().getCiphers());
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
