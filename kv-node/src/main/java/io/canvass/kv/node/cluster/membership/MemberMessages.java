package io.canvass.kv.node.cluster.membership;

import io.canvass.raft.core.MemberChange;
import io.canvass.raft.core.MemberChange.Refusal;

/** Describes membership changes for log messages. */
final class MemberMessages {
    private MemberMessages() {}

    static String wanted(MemberChange change) {
        return switch (change) {
            case MemberChange.Add add -> "Adding " + add.member().key() + " as an observer";
            case MemberChange.Promote promote -> "Promoting " + promote.member() + " to voter";
            case MemberChange.Demote demote -> "Demoting " + demote.member() + " to observer";
            case MemberChange.Remove remove -> "Removing " + remove.member();
            case MemberChange.Replace replace ->
                "Adding " + replace.by().key() + " as an observer to replace " + replace.lost();
            case MemberChange.Update update -> "Updating member " + update.member().key();
        };
    }

    static String done(MemberChange change) {
        return switch (change) {
            case MemberChange.Add add -> "Added " + add.member().key() + " as an observer";
            case MemberChange.Promote promote -> promote.member() + " is a voter now";
            case MemberChange.Demote demote -> demote.member() + " is an observer now";
            case MemberChange.Remove remove -> "Removed " + remove.member();
            case MemberChange.Replace replace ->
                replace.by().key() + " has replaced " + replace.lost() + ", as an observer";
            case MemberChange.Update update -> "Updated member " + update.member().key();
        };
    }

    static String why(Refusal refusal) {
        return switch (refusal) {
            case CHANGE_PENDING -> "another membership change is not committed yet";
            case NO_COMMIT_IN_EPOCH -> "the leader has not committed an entry in its epoch yet";
            case WOULD_LOSE_QUORUM -> "no majority of the resulting voters is responding";
            case ALREADY_A_MEMBER -> "a node with this ID is already a member";
            case NOT_A_MEMBER -> "the node is not a member";
            case NOTHING_TO_DO -> "nothing would change";
            case TOO_FAR_BEHIND -> "the member is too far behind";
            case TOO_MANY_MEMBERS -> "the cluster has the maximum number of members";
            case TRANSFERRING -> "leadership is being handed over";
        };
    }
}
