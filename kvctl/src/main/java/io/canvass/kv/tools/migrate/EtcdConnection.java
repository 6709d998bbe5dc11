package io.canvass.kv.tools.migrate;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import javax.net.ssl.SSLException;

import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Retries;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.proto.etcd.AuthGrpc;
import io.canvass.proto.etcd.AuthenticateRequest;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptors;
import io.grpc.Deadline;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;

/** An authenticated connection to one etcd member at a time. After a failure, it moves to the next. Not thread-safe. */
final class EtcdConnection implements AutoCloseable {
    static final int MAX_MESSAGE_BYTES = 32 << 20;

    /** A watch has no deadline, so only pings find its connection dead. These are the times of kube-apiserver. */
    private static final long KEEP_ALIVE_SECONDS = 30;

    private static final long KEEP_ALIVE_TIMEOUT_SECONDS = 10;

    private final List<Member> members;
    private final Optional<AuthenticateRequest> login;
    private final Retries retries;
    private int current;
    private @Nullable ManagedChannel open;
    private @Nullable Channel authenticated;

    record Member(String host, int port, ChannelCredentials credentials) {}

    /** etcd no longer has a revision that a call needs. */
    static final class Compacted extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    EtcdConnection(List<Member> members, Optional<AuthenticateRequest> login, Retries retries) {
        this.members = members;
        this.login = login;
        this.retries = retries;
    }

    void neverGiveUp() {
        retries.neverGiveUp();
    }

    Duration attemptTimeout() {
        return retries.attemptTimeout();
    }

    Deadline deadline() {
        return Deadline.after(attemptTimeout().toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Runs the calls again until they succeed.
     *
     * @throws ToolException if etcd refuses them or stays unavailable
     * @throws Compacted if they ask for a compacted revision
     */
    <T> T call(Function<Channel, T> calls) {
        return retries.call(() -> {
            try {
                return calls.apply(channel());
            } catch (StatusRuntimeException e) {
                throw failed(e.getStatus());
            }
        });
    }

    private Channel channel() {
        if (authenticated != null) {
            return authenticated;
        }
        Member member = members.get(current);
        ManagedChannel channel = Grpc.newChannelBuilder("dns:///" + member.host() + ":" + member.port(), member.credentials())
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .disableServiceConfigLookUp()
                .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .build();
        open = channel;
        Metadata headers = new Metadata();
        // A member that is cut off from its cluster would keep a silent watch open.
        headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        login.flatMap(request -> token(channel, request))
                .ifPresent(token -> headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token));
        authenticated = ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
        return authenticated;
    }

    private Optional<String> token(Channel channel, AuthenticateRequest request) {
        try {
            return Optional.of(AuthGrpc.newBlockingStub(channel).withDeadline(deadline()).authenticate(request).getToken());
        } catch (StatusRuntimeException e) {
            if (says(e.getStatus(), "authentication is not enabled")) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Drops the connection unless only a revision is missing, and returns the exception to throw. */
    RuntimeException failed(Status status) {
        if (says(status, "required revision has been compacted")) {
            return new Compacted();
        }
        Member member = members.get(current);
        close();
        current = (current + 1) % members.size();
        String what = "etcd at " + member.host() + ":" + member.port();
        String why = " (" + reason(status) + ").";
        if (isPassing(status)) {
            return new ToolException(ExitStatus.UNAVAILABLE, what + " is not available" + why + (isOfTls(status)
                    ? " Check the scheme of --etcd, and --etcd-ca, --etcd-cert and --etcd-key."
                    : ""));
        }
        boolean denied = status.getCode() == Status.Code.PERMISSION_DENIED || says(status, "user name") || says(status, "authentication");
        return new ToolException(ExitStatus.REFUSED, what + " refused a request" + why
                + (denied ? " Name a user who may read all keys with --etcd-user and --etcd-password-file, or with --etcd-cert." : ""));
    }

    /** A new connection gets a new token, so an outdated one is a passing failure. */
    private static boolean isPassing(Status status) {
        return switch (status.getCode()) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, INTERNAL, UNKNOWN, UNAUTHENTICATED -> true;
            default -> says(status, "too many requests") || says(status, "revision of auth store is old");
        };
    }

    /** A server that expects another protocol or a client certificate may just close the connection. */
    private static boolean isOfTls(Status status) {
        for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof SSLException) {
                return true;
            }
        }
        return says(status, "closed");
    }

    private static String reason(Status status) {
        Throwable cause = status.getCause();
        String text = cause == null ? status.getDescription() : NestedExceptionUtils.getMostSpecificCause(cause).getMessage();
        return text == null ? status.getCode().name() : text.replaceAll("\\p{Cntrl}+", " ");
    }

    static boolean says(Status status, String text) {
        return String.valueOf(status.getDescription()).contains(text);
    }

    @Override
    public void close() {
        if (open != null) {
            open.shutdownNow();
        }
        open = null;
        authenticated = null;
    }
}
