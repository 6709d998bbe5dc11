package io.canvass.raft.bootstrap;

import java.util.Optional;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Configuration.Member;
import io.canvass.raft.core.ReplicaKey;

/**
 * Detects a node that formed a cluster by mistake, after losing its disk while its old cluster was unreachable. The
 * node yields only to an older cluster that has a leader, so stray members cannot stop a working cluster.
 */
public final class Outsider {
    private Outsider() {}

    /**
     * A report from a member of the other cluster.
     *
     * @param leads whether it is the leader, which shows that its configuration is current and has a majority
     * @param formattedAtMillis when its data directory was formatted; 0 if unknown
     */
    public record Claim(Configuration configuration, boolean leads, long formattedAtMillis) {}

    /** Returns the member that has this node's ID but a different directory ID, if there is one. */
    public static Optional<ReplicaKey> otherDirectory(ReplicaKey self, Configuration configuration) {
        return configuration.members().stream()
                .map(Member::key)
                .filter(key -> key.nodeId().equals(self.nodeId()) && !key.matches(self))
                .findFirst();
    }

    /**
     * Whether the claim proves that {@code self} formed its cluster by mistake.
     *
     * @param formedAtMillis when {@code self} formed its cluster on an empty data directory; empty if it joined, was
     *     restored from a backup, or did not record the time
     */
    public static boolean isProven(ReplicaKey self, Optional<Long> formedAtMillis, Claim claim) {
        return claim.leads()
                && otherDirectory(self, claim.configuration()).filter(claim.configuration()::isVoter).isPresent()
                && formedAtMillis.filter(formed -> claim.formattedAtMillis() < formed).isPresent();
    }
}
