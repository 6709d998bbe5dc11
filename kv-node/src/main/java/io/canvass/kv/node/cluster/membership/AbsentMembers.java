package io.canvass.kv.node.cluster.membership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.node.replication.AgreedVersion;
import io.canvass.kv.store.model.Commands;
import io.canvass.raft.core.Configuration.Member;
import io.canvass.raft.core.MemberChange;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.RaftStatus;

/**
 * Records a protocol version for the members that have reported none to a leader, so that they hold back no feature. An
 * initial voter gets the version with which it formed the cluster, and any other member that of the others.
 */
final class AbsentMembers {
    /** An initial voter may still be starting, and may be the one that keeps a rollback possible. */
    static final Duration VOTER_GONE = Duration.ofSeconds(10);

    private AbsentMembers() {}

    /**
     * The changes that raise the versions of absent members.
     *
     * @param initialVersion see {@link NodeInfo#initialVersion}
     */
    static List<MemberChange> wanted(RaftStatus status, int initialVersion) {
        List<Member> unknown = status.configuration().voters().stream().filter(AgreedVersion::isUnknown).toList();
        if (initialVersion == 0 || unknown.isEmpty()) {
            return ofOthers(status);
        }
        // A voter that has answered may have been capped since it formed the cluster.
        return unknown.stream()
                .flatMap(voter -> MembershipController.peer(status, voter).stream()
                        .map(peer -> hasAnswered(peer, voter) ? peer.maxVersion() : initialVersion)
                        .map(version -> AgreedVersion.withVersions(voter, 0, Math.max(Commands.FLOOR, version))))
                .<MemberChange>map(MemberChange.Update::new)
                .toList();
    }

    private static List<MemberChange> ofOthers(RaftStatus status) {
        List<Member> members = status.configuration().members();
        List<Member> absent = members.stream().filter(member -> isAbsent(status, member)).toList();
        int ofOthers = members.stream()
                .filter(member -> !absent.contains(member))
                .mapToInt(Member::maxVersion)
                .min()
                .orElse(0);
        List<MemberChange> wanted = new ArrayList<>();
        for (Member member : absent) {
            Member next = MembershipController.peer(status, member)
                    .filter(peer -> hasAnswered(peer, member) && peer.maxVersion() < ofOthers)
                    .map(peer -> AgreedVersion.withVersions(member, peer.minVersion(), peer.maxVersion()))
                    .orElseGet(() -> AgreedVersion.assume(member, ofOthers));
            if (next.maxVersion() > member.maxVersion()) {
                wanted.add(new MemberChange.Update(next));
            }
        }
        return wanted;
    }

    private static boolean isAbsent(RaftStatus status, Member member) {
        return AgreedVersion.isAssumed(member) && MembershipController.peer(status, member)
                .filter(peer -> !peer.connected())
                .filter(peer -> !status.configuration().isVoter(member.key())
                        || peer.stableMillis() >= VOTER_GONE.toMillis())
                .isPresent();
    }

    private static boolean hasAnswered(RaftStatus.Peer peer, Member member) {
        return !peer.seen().directoryId().equals(ReplicaKey.UNASSIGNED) && peer.seen().matches(member.key());
    }
}
