package io.canvass.client;

import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;

import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

import org.jspecify.annotations.Nullable;

/** Hints that are appended to error messages to tell the user which setting to check. */
final class Hints {
    static final String NODES = " Check CanvassClient.Builder.nodes (canvass.nodes in Spring Boot).";
    static final String TOKEN = " Check CanvassClient.Builder.token (canvass.token in Spring Boot).";
    static final String TIMEOUT = " Check the link, and CanvassClient.Builder.timeout (canvass.timeout in Spring Boot).";
    private static final String TLS = " Check the URL's scheme and CanvassClient.Builder.sslContext (canvass.ssl-bundle in Spring Boot).";

    private Hints() {}

    static String describe(URI node, @Nullable Throwable failure) {
        if (failure != null && failure.getCause() instanceof CanvassException refusal && Tokens.isCauseOf(refusal)) {
            return node + ": " + refusal.getMessage();
        }
        if (hasCause(failure, CertificateExpiredException.class)) {
            return node + ": its certificate has expired. Renew it, and replace the node's files.";
        }
        String hint = hasCause(failure, SSLException.class) ? TLS : NODES;
        return node + ": " + reason(failure) + "." + (ForeignResponseException.showsTooLarge(failure) ? "" : hint);
    }

    private static String reason(@Nullable Throwable failure) {
        if (failure instanceof ForeignResponseException) {
            return String.valueOf(failure.getMessage());
        }
        if (hasCause(failure, UnresolvedAddressException.class)) {
            return "unknown host";
        }
        if (failure instanceof ConnectException && failure.getMessage() == null) {
            return "could not connect";
        }
        if (failure instanceof HttpConnectTimeoutException) {
            return "the connection timed out";
        }
        // The JDK's body stream reports only "closed". Its cause has the reason.
        if (failure != null && "closed".equals(failure.getMessage()) && failure.getCause() != null) {
            return reason(failure.getCause());
        }
        // The JDK quotes the bytes that it received, which may be binary.
        return failure instanceof ProtocolException
                ? "the response is not HTTP/1.1, so it is not from Canvass's HTTP API. Use the node's HTTP port, not its peer port"
                : String.valueOf(failure);
    }

    static boolean isUnreached(@Nullable Throwable failure) {
        return failure instanceof ConnectException || failure instanceof HttpConnectTimeoutException;
    }

    /** Whether no node can have read the request. */
    static boolean isUnsent(@Nullable Throwable failure) {
        return isUnreached(failure) || failure instanceof SSLHandshakeException
                || (failure instanceof ForeignResponseException foreign && foreign.demandsTls());
    }

    /** Whether this client rejected the node's certificate. A retry would fail too. */
    static boolean isUntrusted(@Nullable Throwable failure) {
        return hasCause(failure, CertificateException.class);
    }

    private static boolean hasCause(@Nullable Throwable failure, Class<?> type) {
        return failure != null && (type.isInstance(failure) || hasCause(failure.getCause(), type));
    }
}
