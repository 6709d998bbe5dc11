package io.canvass.kv.node.cluster.control;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.replication.AgreedVersion;
import io.canvass.kv.node.replication.Uuids;
import io.canvass.proto.kv.v1.AddMember;
import io.canvass.proto.kv.v1.AdminReply.Refusal;
import io.canvass.proto.kv.v1.MemberPromotion;
import io.canvass.proto.kv.v1.ReplaceMember;
import io.canvass.proto.kv.v1.UpdateMember;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Configuration.Member;
import io.canvass.raft.core.Configuration.Promotion;
import io.canvass.raft.core.MemberChange;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.RaftStatus;

/**
 * Converts an operator's request, which names a node, into a membership change for a specific replica. Each instance
 * works on one status snapshot.
 */
final class ChangePlanner {
    private static final short UNKNOWN_VERSION = 0;
    private final RaftStatus status;

    ChangePlanner(RaftStatus status) {
        this.status = status;
    }

    /** @throws RefusedException if there is no such member */
    Member member(String id) {
        return find(id).orElseThrow(
                () -> new RefusedException(Refusal.NOT_A_MEMBER, id + " is not a member of the cluster"));
    }

    boolean isVoter(String id) {
        return status.configuration().voters().stream().anyMatch(voter -> voter.key().nodeId().equals(id));
    }

    MemberChange add(AddMember add) {
        requireFreeAddress(add.getId(), add.getAddress());
        Member member = described(
                new ReplicaKey(add.getId(), directory(add.getDirectoryId())),
                add.getAddress(),
                add.getUrl(),
                promotion(add.getPromotion()).orElse(Promotion.AUTO));
        return new MemberChange.Add(AgreedVersion.assume(member, AgreedVersion.of(status.configuration())));
    }

    MemberChange update(UpdateMember update) {
        Member now = member(update.getId());
        String address = update.hasAddress() ? update.getAddress() : now.address();
        requireFreeAddress(update.getId(), address);
        Member then = described(
                now.key(),
                address,
                update.hasUrl() ? update.getUrl() : now.url(),
                promotion(update.getPromotion()).orElse(now.promotion()));
        return new MemberChange.Update(AgreedVersion.withVersions(then, now.minVersion(), now.maxVersion()));
    }

    /** Sets promotion to MANUAL, so that the leader doesn't promote the member again. */
    Optional<MemberChange> keepObserver(Member member) {
        return member.promotion() == Promotion.MANUAL
                ? Optional.empty()
                : Optional.of(new MemberChange.Update(new Member(
                        member.key(), member.address(), member.url(), Promotion.MANUAL, member.minVersion(),
                        member.maxVersion())));
    }

    /** @param asked whether to replace the member even if it is connected */
    MemberChange replace(ReplaceMember replace, Force asked) {
        Member lost = member(replace.getId());
        Optional<RaftStatus.Peer> peer = status.peers().stream()
                .filter(other -> other.key().nodeId().equals(replace.getId()))
                .findFirst();
        UUID seen = peer.map(other -> other.seen().directoryId()).orElse(ReplicaKey.UNASSIGNED);
        UUID directory = replace.getDirectoryId().isEmpty() ? seen : directory(replace.getDirectoryId());
        if (directory.equals(ReplicaKey.UNASSIGNED)
                || (replace.getDirectoryId().isEmpty() && directory.equals(lost.key().directoryId()))) {
            throw new RefusedException(
                    Refusal.DIRECTORY_UNKNOWN, replace.getId() + " has not connected with a new data directory. Its current"
                            + " directory ID is "
                            + lost.key().directoryId());
        }
        boolean self = lost.key().matches(status.self());
        boolean connected = peer.map(RaftStatus.Peer::connected).orElse(false) && seen.equals(lost.key().directoryId());
        if (self || (connected && asked == Force.NO)) {
            throw new RefusedException(
                    Refusal.DIRECTORY_IN_USE,
                    replace.getId() + (self ? " is the leader" : " is connected") + " and still uses its directory "
                            + lost.key().directoryId());
        }
        String address = replace.hasAddress() ? replace.getAddress() : lost.address();
        requireFreeAddress(replace.getId(), address);
        // A replaced voter is promoted again once it has caught up.
        Promotion promotion = isVoter(replace.getId()) ? Promotion.AUTO : lost.promotion();
        Member successor = described(
                new ReplicaKey(replace.getId(), directory),
                address,
                replace.hasUrl() ? replace.getUrl() : lost.url(),
                promotion);
        // With the same versions, a new disk neither lowers the agreed version nor makes an upgrade final.
        return new MemberChange.Replace(
                lost.key(), AgreedVersion.withVersions(successor, lost.minVersion(), lost.maxVersion()));
    }

    /** Whether the operator forced the change. */
    enum Force {
        NO,
        YES
    }

    /** The node IDs of the voters after the change. */
    List<String> votersAfter(MemberChange change) {
        Set<String> voters = new LinkedHashSet<>();
        status.configuration().voters().forEach(voter -> voters.add(voter.key().nodeId()));
        switch (change) {
            case MemberChange.Promote promote -> voters.add(promote.member().nodeId());
            case MemberChange.Demote demote -> voters.remove(demote.member().nodeId());
            case MemberChange.Remove remove -> voters.remove(remove.member().nodeId());
            case MemberChange.Replace replace -> voters.remove(replace.lost().nodeId());
            case MemberChange.Add _, MemberChange.Update _ -> {
                // The voters do not change.
            }
        }
        return List.copyOf(voters);
    }

    private Optional<Member> find(String id) {
        return status.configuration().members().stream()
                .filter(member -> member.key().nodeId().equals(id))
                .findFirst();
    }

    /** With two members at one address, a single node would be counted twice. */
    private void requireFreeAddress(String id, String address) {
        for (Member other : status.configuration().members()) {
            if (other.address().equals(address) && !other.key().nodeId().equals(id)) {
                throw new RefusedException(Refusal.INVALID, other.key().nodeId() + " has the address " + address
                        + " already, and " + id + " cannot have it too");
            }
        }
    }

    private static Member described(ReplicaKey key, String address, String url, Promotion promotion) {
        try {
            return new Member(key, address, url, promotion, UNKNOWN_VERSION, UNKNOWN_VERSION);
        } catch (IllegalArgumentException e) {
            throw new RefusedException(Refusal.INVALID, String.valueOf(e.getMessage()));
        }
    }

    private static Optional<Promotion> promotion(MemberPromotion told) {
        return switch (told) {
            case MEMBER_PROMOTION_AUTO -> Optional.of(Promotion.AUTO);
            case MEMBER_PROMOTION_MANUAL -> Optional.of(Promotion.MANUAL);
            case MEMBER_PROMOTION_UNSPECIFIED -> Optional.empty();
            case UNRECOGNIZED -> throw new RefusedException(
                    Refusal.NOT_SUPPORTED, "The leader's version does not support this promotion mode");
        };
    }

    private static UUID directory(ByteString bytes) {
        if (bytes.isEmpty()) {
            return ReplicaKey.UNASSIGNED;
        }
        return Uuids.of(bytes).orElseThrow(
                () -> new RefusedException(Refusal.INVALID, "A directory ID must be 16 bytes long, not " + bytes.size()));
    }

    /** Explains a refusal in a sentence without a full stop. */
    String explain(MemberChange.Refusal refusal, MemberChange change, VoterHealth health) {
        String id = nodeOf(change);
        return switch (refusal) {
            case CHANGE_PENDING -> "The previous change is not committed yet: index " + status.configurationIndex()
                    + " sets the members to " + describe(status.configuration());
            case NO_COMMIT_IN_EPOCH ->
                status.self().nodeId() + " was just elected and has not committed an entry in epoch " + status.epoch() + " yet";
            case TRANSFERRING -> status.self().nodeId() + " is handing leadership over";
            case WOULD_LOSE_QUORUM -> health.missing(status, votersAfter(change));
            case ALREADY_A_MEMBER -> id + " is " + (isVoter(id) ? "a voter" : "an observer") + " of the cluster already";
            case NOT_A_MEMBER -> id + " is not a member of the cluster";
            case NOTHING_TO_DO -> switch (change) {
                case MemberChange.Promote _ -> id + " is a voter already";
                case MemberChange.Demote _ -> id + " is an observer already";
                case MemberChange.Replace _ -> id + " already uses this data directory";
                case MemberChange.Update _, MemberChange.Add _, MemberChange.Remove _ -> id + " already has these settings";
            };
            case TOO_FAR_BEHIND -> health.faultOf(status, id)
                    .orElse(id + " was not within " + health.maxLag() + " entries of the log's end");
            case TOO_MANY_MEMBERS -> "The cluster already has the maximum of " + Configuration.MAX_MEMBERS + " members";
        };
    }

    private static String nodeOf(MemberChange change) {
        return switch (change) {
            case MemberChange.Add add -> add.member().key().nodeId();
            case MemberChange.Promote promote -> promote.member().nodeId();
            case MemberChange.Demote demote -> demote.member().nodeId();
            case MemberChange.Remove remove -> remove.member().nodeId();
            case MemberChange.Replace replace -> replace.lost().nodeId();
            case MemberChange.Update update -> update.member().key().nodeId();
        };
    }

    private static String describe(Configuration configuration) {
        String observers = names(configuration.observers());
        return "the voters " + names(configuration.voters()) + (observers.isEmpty() ? "" : " and the observers " + observers);
    }

    private static String names(List<Member> members) {
        return String.join(", ", members.stream().map(member -> member.key().nodeId()).toList());
    }
}
