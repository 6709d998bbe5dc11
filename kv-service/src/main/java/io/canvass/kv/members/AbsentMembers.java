package io.canvass.kv.members;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.replica.AgreedVersion;
import io.canvass.raft.core.Configuration.Member;
import io.canvass.raft.core.MemberChange;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.RaftStatus;

/**
 * Gives the members that have never reported a protocol version that of the others, so that they hold back no feature.
 * An earlier release records such a member with version 0, and an upgrade leaves its assumed version behind.
 */
final class AbsentMembers {
    /** An initial voter may still be starting, and may be the one that keeps a rollback possible. */
    static final Duration VOTER_GONE = Duration.ofSeconds(10);

    private AbsentMembers() {}

    /** The changes that raise the versions of absent members. */
    static List<MemberChange> wanted(RaftStatus status) {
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
