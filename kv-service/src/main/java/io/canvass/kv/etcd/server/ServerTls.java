package io.canvass.kv.etcd.server;

import java.util.Optional;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslOptions;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.WebServerSslBundle;

/** TLS with the HTTP port's settings. New connections use a reloaded bundle. Thread-safe. */
final class ServerTls {
    private final Ssl.ClientAuth clientAuth;
    private volatile Material material;

    private record Material(SSLContext context, SslOptions options) {
        Material(SslBundle bundle) {
            this(bundle.createSslContext(), bundle.getOptions());
        }
    }

    private ServerTls(Ssl settings, SslBundles bundles) {
        clientAuth = settings.getClientAuth() == null ? Ssl.ClientAuth.NONE : settings.getClientAuth();
        material = new Material(WebServerSslBundle.get(settings, bundles));
        String name = settings.getBundle();
        if (name != null && !name.isBlank()) {
            bundles.addBundleUpdateHandler(name, bundle -> material = new Material(bundle));
        }
    }

    /** Empty if the HTTP port has no TLS. */
    static Optional<ServerTls> of(Optional<Ssl> settings, SslBundles bundles) {
        return settings.filter(ssl -> ssl.isEnabled()).map(ssl -> new ServerTls(ssl, bundles));
    }

    SslHandler newHandler() {
        Material current = material;
        SSLEngine engine = current.context().createSSLEngine();
        engine.setUseClientMode(false);
        SSLParameters parameters = engine.getSSLParameters();
        if (current.options().getEnabledProtocols() != null) {
            parameters.setProtocols(current.options().getEnabledProtocols());
        }
        if (current.options().getCiphers() != null) {
            parameters.setCipherSuites(current.options().getCiphers());
        }
        switch (clientAuth) {
            case NEED -> parameters.setNeedClientAuth(true);
            case WANT -> parameters.setWantClientAuth(true);
            case NONE -> {}
        }
        // gRPC clients offer only h2. curl offers both, and JSON needs HTTP/1.1.
        parameters.setApplicationProtocols(new String[] {"http/1.1", "h2"});
        engine.setSSLParameters(parameters);
        SslHandler handler = new SslHandler(engine);
        // kv.request.head-timeout covers the handshake.
        handler.setHandshakeTimeoutMillis(0);
        return handler;
    }
}
