package io.canvass.raft.transport;

import java.nio.channels.ClosedChannelException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.handler.ssl.NotSslRecordException;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandshakeTimeoutException;
import org.jspecify.annotations.Nullable;

/** Describes TLS handshake failures for operators. */
final class TlsFailures {
    /** How BoringSSL names an alert from the other end. */
    private static final Pattern NATIVE_ALERT = Pattern.compile("(?:SSLV3|TLSV1)_ALERT_(\\w+)");

    private static final Pattern GAVE_UP = Pattern.compile("user_cancel|close_notify");

    private TlsFailures() {}

    /** Whether either end rejected the handshake, as opposed to giving up on it. */
    static boolean isRejection(Throwable failure) {
        boolean inHandshake = false;
        for (@Nullable Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SslHandshakeTimeoutException) {
                return false;
            }
            inHandshake |= cause instanceof SSLHandshakeException;
        }
        return inHandshake && !GAVE_UP.matcher(describe(failure)).find();
    }

    /** Describes the failure of a call; empty if TLS did not cause it. */
    static Optional<String> of(Status status) {
        for (@Nullable Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof SSLException) {
                return Optional.of(describe(cause));
            }
        }
        return Optional.empty();
    }

    /** Uses the innermost cause that has a message, because it is the most specific. */
    static String describe(@Nullable Throwable failure) {
        String reason = "";
        for (@Nullable Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof NotSslRecordException) {
                return "No TLS connection: the other end does not use TLS";
            }
            if (cause instanceof ClosedChannelException) {
                return "No TLS connection: the connection was closed during the handshake";
            }
            String message = cause.getMessage();
            reason = message == null || message.isBlank() ? reason : message;
        }
        Matcher alert = NATIVE_ALERT.matcher(reason);
        if (alert.find()) {
            reason = "Received fatal alert: " + alert.group(1).toLowerCase(Locale.ROOT);
        }
        return "No TLS connection: " + (reason.isEmpty() ? String.valueOf(failure) : reason);
    }
}
