package io.canvass.kv.replica;

import io.canvass.kv.store.model.Commands;
import io.canvass.proto.kv.v1.Command;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.RaftConfig;

/**
 * Marks commands for the stricter rules of newer protocol versions, once all members support them: idempotency keys per
 * principal, results with a minimum age, and the rights to a revoked lease's keys.
 *
 * <p>A command is marked by the leader, not by the node that received the request. An unmarked command therefore never
 * follows a marked command in the log, and a retry through another node finds the stored result.
 */
final class LeaderMarks {
    private LeaderMarks() {}

    /** Whether a mark may apply to the command. */
    static boolean concern(Command command) {
        return command.hasIdempotency() || revokesAsPrincipal(command);
    }

    private static boolean revokesAsPrincipal(Command command) {
        return command.hasLeaseRevoke() && command.hasAuthority();
    }

    /**
     * Returns the bytes for the leader to propose.
     *
     * @param bytes the serialised {@code command}
     * @param configuration the leader's configuration
     */
    static Bytes proposed(Command command, Bytes bytes, Configuration configuration) {
        if (!concern(command) || !VersionGate.allSupport(RaftConfig.PRINCIPALS_VERSION, configuration)) {
            return bytes;
        }
        boolean atMostOnce = VersionGate.allSupport(Commands.AT_MOST_ONCE_VERSION, configuration);
        Command.Builder marked = command.toBuilder();
        if (command.hasIdempotency()) {
            marked.getIdempotencyBuilder().setOfPrincipal(command.hasAuthority()).setGuaranteed(atMostOnce);
        }
        if (revokesAsPrincipal(command)) {
            marked.getLeaseRevokeBuilder().setCheckRights(atMostOnce);
        }
        return WriteTags.serialised(marked.build());
    }
}
