package io.canvass.kv.node.security;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.canvass.kv.node.security.DeniedException.Why;
import io.canvass.raft.core.Bytes;

/** The identity behind a request. */
public sealed interface Caller {
    /** The name shown in the audit log and by {@code whoami}. */
    String name();

    /** Differs between callers, even if their JWTs give them the same name. */
    default String id() {
        return jwt().map(Jwt::subject).orElseGet(this::name);
    }

    default Optional<Jwt> jwt() {
        return Optional.empty();
    }

    /** Present while a new JWT is being checked. The future gives the real caller within seconds, and never fails. */
    default Optional<CompletableFuture<Caller>> pending() {
        return Optional.empty();
    }

    /** Waits for {@link #pending}. Never call it on an event loop before that has completed. */
    default Caller awaited() {
        return pending().map(CompletableFuture::join).orElse(this);
    }

    /** The caller when authentication is off. Has full access. */
    record Anybody() implements Caller {
        @Override
        public String name() {
            return "anybody";
        }
    }

    /**
     * A caller without valid credentials.
     *
     * @param why the explanation for the client
     */
    record Nobody(Why kind, String why, Optional<CompletableFuture<Caller>> pending) implements Caller {
        /** A caller that sent no credentials. */
        static final Nobody SILENT = new Nobody("Authentication is required, but the request has no credentials.");

        public Nobody(String why) {
            this(Why.UNAUTHENTICATED, why, Optional.empty());
        }

        @Override
        public String name() {
            return "nobody";
        }
    }

    /** The holder of the token in {@code kv.security.admin-token-file}. Has full access. */
    record FileAdmin() implements Caller {
        @Override
        public String name() {
            return "file:admin";
        }
    }

    /**
     * A principal from the replicated state. Its permissions are looked up on each use, so changes apply immediately.
     *
     * @param principal the principal's name, or the {@link Jwt#subject}
     * @param since distinguishes principals that had the same name at different times
     * @param secret the hash of the presented secret, which can expire before the principal does; empty for a
     *     certificate
     * @param name the kind of principal and its name, or the {@link Jwt#label}
     * @param sharesLeases whether etcd's rules apply, for other principals' leases and for adjacent grants
     */
    record Known(
            String principal, long since, Optional<Bytes> secret, String name, boolean sharesLeases, Optional<Jwt> jwt)
            implements Caller {
        public Known onEtcdPort() {
            return new Known(principal, since, secret, name, true, jwt);
        }
    }
}
