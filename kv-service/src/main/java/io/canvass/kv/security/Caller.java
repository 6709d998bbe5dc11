package io.canvass.kv.security;

import java.util.Optional;

import io.canvass.raft.core.Bytes;

/** The identity behind a request. */
public sealed interface Caller {
    /** The name shown in the audit log and by {@code whoami}. */
    String name();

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
    record Nobody(String why) implements Caller {
        /** A caller that sent no credentials. */
        static final Nobody SILENT = new Nobody("Authentication is required, but the request has no credentials.");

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
     * @param principal the principal's name
     * @param since distinguishes principals that had the same name at different times
     * @param secret the hash of the presented secret, which can expire before the principal does; empty for a
     *     certificate
     * @param name the kind of principal and its name
     * @param sharesLeases whether etcd's rules apply, for other principals' leases and for adjacent grants
     */
    record Known(String principal, long since, Optional<Bytes> secret, String name, boolean sharesLeases) implements Caller {
        public Known onEtcdPort() {
            return new Known(principal, since, secret, name, true);
        }
    }
}
