package io.canvass.client;

import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.function.BiFunction;
import java.util.function.Supplier;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

import org.jspecify.annotations.Nullable;

/**
 * A TLS context that is loaded at its first use. The JDK's HTTP client would load the JVM's default at once, even for plain HTTP. That
 * takes more than half of the time to create a client. It also checks each of a name's {@link Addresses} against that name.
 */
final class DeferredTls extends SSLContextSpi {
    private final Supplier<SSLContext> context;
    private final BiFunction<String, Integer, String> names;

    private DeferredTls(Supplier<SSLContext> context, BiFunction<String, Integer, String> names) {
        this.context = context;
        this.names = names;
    }

    /** @param context null for the JVM's default */
    static SSLContext withNames(@Nullable SSLContext context, Addresses addresses) {
        SSLContext actual = context == null ? jvmDefault() : context;
        // A context that is not initialized fails here, and not in each request.
        SSLSocketFactory unused = actual.getSocketFactory();
        return new SSLContext(new DeferredTls(() -> actual, addresses::nameOf), actual.getProvider(), actual.getProtocol()) {};
    }

    /** The JVM's default, for a client that may need none. The JDK's HTTP client loads it unless it also gets TLS parameters. */
    static SSLContext unused() {
        return new SSLContext(new DeferredTls(DeferredTls::jvmDefault, (host, port) -> host), null, "TLS") {};
    }

    private static SSLContext jvmDefault() {
        try {
            return SSLContext.getDefault();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("The JVM's default TLS context could not be loaded", e);
        }
    }

    @Override
    protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {
        throw new UnsupportedOperationException("The JVM's default TLS context cannot be changed");
    }

    @Override
    protected SSLSocketFactory engineGetSocketFactory() {
        return context.get().getSocketFactory();
    }

    @Override
    protected SSLServerSocketFactory engineGetServerSocketFactory() {
        return context.get().getServerSocketFactory();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine() {
        return context.get().createSSLEngine();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine(String host, int port) {
        return context.get().createSSLEngine(names.apply(host, port), port);
    }

    @Override
    protected SSLSessionContext engineGetServerSessionContext() {
        return context.get().getServerSessionContext();
    }

    @Override
    protected SSLSessionContext engineGetClientSessionContext() {
        return context.get().getClientSessionContext();
    }

    @Override
    protected SSLParameters engineGetDefaultSSLParameters() {
        return context.get().getDefaultSSLParameters();
    }

    @Override
    protected SSLParameters engineGetSupportedSSLParameters() {
        return context.get().getSupportedSSLParameters();
    }
}
