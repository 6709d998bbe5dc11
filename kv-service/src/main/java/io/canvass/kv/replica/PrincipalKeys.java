package io.canvass.kv.replica;

import io.canvass.proto.kv.v1.Command;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.RaftConfig;

/**
 * Scopes idempotency keys to their principal, so that two teams can use the same key. Older releases share one key
 * space, so scoping starts only when all members support it.
 *
 * <p>A command is marked as scoped by the leader, not by the node that received the request. An unscoped command therefore
 * never follows a scoped command in the log, and a retry through another node finds the stored result.
 */
final class PrincipalKeys {
    private PrincipalKeys() {}

    /** Whether the command has both an idempotency key and a principal. */
    static boolean concern(Command command) {
        return command.hasIdempotency() && command.hasAuthority();
    }

    /**
     * Returns the bytes for the leader to propose.
     *
     * @param bytes the serialised {@code command}
     * @param configuration the leader's configuration
     */
    static Bytes proposed(Command command, Bytes bytes, Configuration configuration) {
        if (!concern(command)
                || VersionGate.refusal(RaftConfig.PRINCIPALS_VERSION, configuration).isPresent()) {
            return bytes;
        }
        Command.Builder marked = command.toBuilder();
        marked.getIdempotencyBuilder().setOfPrincipal(true);
        return Bytes.wrap(marked.build().toByteArray());
    }
}
