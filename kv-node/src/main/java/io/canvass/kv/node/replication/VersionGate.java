package io.canvass.kv.node.replication;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

import io.canvass.kv.store.model.Commands;
import io.canvass.proto.kv.v1.Command;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Configuration.Member;

/**
 * Keeps commands out of the log until every member can apply them. The members' versions come from the configuration,
 * so they are known even while a member is down. In the log, a command always comes after the configuration that
 * allowed it, so no replica receives the command without that configuration. See also {@link AgreedVersion}.
 */
final class VersionGate {
    private VersionGate() {}

    /**
     * Why the leader cannot accept a command.
     *
     * @param why a sentence for the client
     * @param passing true if versions are merely not recorded yet, as in a cluster's first moments, so a retry may
     *     succeed
     */
    record Refusal(String why, boolean passing) {}

    /** Why the leader cannot accept a command that needs this protocol version; empty if it can. */
    static Optional<Refusal> refusal(int required, RaftAccess raft) {
        // The transport refuses every peer that is older.
        if (required <= Commands.FLOOR || required <= raft.versionInUse()) {
            return Optional.empty();
        }
        List<Member> older =
                raft.configuration().members().stream().filter(member -> member.maxVersion() < required).toList();
        if (older.isEmpty()) {
            return Optional.empty();
        }
        String who = older.stream()
                .map(member -> member.key().nodeId() + " (" + member.maxVersion() + ")")
                .collect(Collectors.joining(", "));
        String why = "The request needs protocol version " + required + " on all members, and these members are not"
                + " known to support it: " + who + ".";
        return Optional.of(new Refusal(why, older.stream().allMatch(AgreedVersion::isUnknown)));
    }

    /** Whether a mark may apply to the command. */
    static boolean mayMark(Command command) {
        return command.hasIdempotency() || revokesAsPrincipal(command);
    }

    private static boolean revokesAsPrincipal(Command command) {
        return command.hasLeaseRevoke() && command.hasAuthority();
    }

    /**
     * Marks a command for idempotency keys per principal, results with a minimum age, and the rights to a revoked
     * lease's keys. An entry without the marks keeps the weaker rules of old logs. Followers leave them to the leader.
     *
     * @param bytes the serialised {@code command}
     * @return the bytes for the leader to propose
     */
    static Bytes marked(Command command, Bytes bytes) {
        if (!mayMark(command)) {
            return bytes;
        }
        Command.Builder marked = command.toBuilder();
        if (command.hasIdempotency()) {
            marked.getIdempotencyBuilder().setOfPrincipal(command.hasAuthority()).setGuaranteed(true);
        }
        if (revokesAsPrincipal(command)) {
            marked.getLeaseRevokeBuilder().setCheckRights(true);
        }
        return WriteTags.serialised(marked.build());
    }
}
