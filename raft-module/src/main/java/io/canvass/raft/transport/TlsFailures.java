package io.canvass.raft.transport;

import java.nio.channels.ClosedChannelException;
import java.util.Optional;

import javax.net.ssl.SSLException;

import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.handler.ssl.NotSslRecordException;
import org.jspecify.annotations.Nullable;

/** Describes TLS handshake failures for operators. */
final class TlsFailures {
    private TlsFailures() {}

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
        return "No TLS connection: " + (reason.isEmpty() ? String.valueOf(failure) : reason);
    }
}
