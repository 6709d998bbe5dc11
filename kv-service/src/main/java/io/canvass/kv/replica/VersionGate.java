package io.canvass.kv.replica;

import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

import io.canvass.kv.store.LeaseReuse;
import io.canvass.kv.store.model.Commands;
import io.canvass.proto.kv.v1.Command;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.RaftConfig;

/**
 * Keeps commands out of the log until every member can apply them. The members' versions come from the configuration, so they
 * are known even while a member is down. In the log, a command always comes after the configuration that allowed it, so no
 * replica receives the command without that configuration. See also {@link AgreedVersion}. Thread-safe.
 */
public final class VersionGate {
    /** The version assumed for a member that has no version in the configuration. */
    private static final int UNKNOWN = 0;

    private final ToIntFunction<Command> requiredVersion;
    private volatile Predicate<Command> reusesLease = _ -> false;
    private volatile IntSupplier versionInUse = () -> Commands.FIRST_VERSION;

    /** @param requiredVersion returns the lowest protocol version that can apply a command */
    VersionGate(ToIntFunction<Command> requiredVersion) {
        this.requiredVersion = requiredVersion;
    }

    public static VersionGate ofThisRelease() {
        return new VersionGate(Commands::requiredVersion);
    }

    /** Called when the store is open, because the version that a transaction needs can depend on its leases. */
    public void know(LeaseReuse leases) {
        reusesLease = leases::mayHappenIn;
    }

    /** @param inUse a version that a command in the log already needs */
    public void knowVersionInUse(IntSupplier inUse) {
        versionInUse = inUse;
    }

    /** The version that the configuration must show for every member. */
    public int requiredVersion(Command command) {
        int required = requiredVersion.applyAsInt(command);
        // Every member supports a version that is in use, and so all earlier ones.
        if (isInUse(Math.max(required, Commands.AT_MOST_ONCE_VERSION))) {
            return Commands.FIRST_VERSION;
        }
        return required < RaftConfig.LEASE_REUSE_VERSION && reusesLease.test(command) ? RaftConfig.LEASE_REUSE_VERSION : required;
    }

    /** Whether every member supports the version, or is refused. */
    boolean supports(int version, Configuration configuration) {
        return isInUse(version) || allSupport(version, configuration);
    }

    /** Whether every member must support the version, even if none is recorded yet, as after a restore. */
    private boolean isInUse(int version) {
        return version >= Commands.AT_MOST_ONCE_VERSION && version <= versionInUse.getAsInt();
    }

    /**
     * Why the leader cannot accept a command.
     *
     * @param why a sentence for the client
     * @param passing true if versions are merely not recorded yet, as in a cluster's first seconds, so a retry may
     *     succeed
     */
    public record Refusal(String why, boolean passing) {}

    /** Whether the leader would accept the command. */
    public boolean admits(Command command, Configuration configuration) {
        return refusal(requiredVersion(command), configuration).isEmpty();
    }

    /** False for a node that has no configuration yet. */
    static boolean allSupport(int version, Configuration configuration) {
        List<Configuration.Member> members = configuration.members();
        return !members.isEmpty() && members.stream().allMatch(member -> member.maxVersion() >= version);
    }

    /** Why the leader cannot accept a command that needs this version; empty if it can. */
    public static Optional<Refusal> refusal(int required, Configuration configuration) {
        if (required <= Commands.FIRST_VERSION) {
            return Optional.empty();
        }
        List<Configuration.Member> older = configuration.members().stream()
                .filter(member -> member.maxVersion() < required)
                .toList();
        if (older.isEmpty()) {
            return Optional.empty();
        }
        String who = older.stream()
                .map(member -> member.key().nodeId() + " (" + member.maxVersion() + ")")
                .collect(Collectors.joining(", "));
        String why = "The request needs protocol version " + required + " on all members, and these members are not known"
                + " to support it: " + who + ".";
        return Optional.of(new Refusal(why, older.stream().allMatch(member -> member.maxVersion() == UNKNOWN)));
    }

    /** Whether a mark may apply to the command. */
    static boolean mayMark(Command command) {
        return command.hasIdempotency() || revokesAsPrincipal(command);
    }

    private static boolean revokesAsPrincipal(Command command) {
        return command.hasLeaseRevoke() && command.hasAuthority();
    }

    /**
     * Marks a command for the stricter rules of newer protocol versions, once all members support them: idempotency keys per
     * principal, results with a minimum age, and the rights to a revoked lease's keys.
     *
     * <p>A command is marked by the leader, not by the node that received the request. An unmarked command therefore never
     * follows a marked command in the log, and a retry through another node finds the stored result.
     *
     * @param bytes the serialised {@code command}
     * @param configuration the leader's configuration
     * @return the bytes for the leader to propose
     */
    Bytes marked(Command command, Bytes bytes, Configuration configuration) {
        if (!mayMark(command)) {
            return bytes;
        }
        boolean atMostOnce = supports(Commands.AT_MOST_ONCE_VERSION, configuration);
        if (!atMostOnce && !allSupport(RaftConfig.PRINCIPALS_VERSION, configuration)) {
            return bytes;
        }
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
