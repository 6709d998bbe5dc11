package io.canvass.raft.core;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

import org.jspecify.annotations.Nullable;

/** Gives up leadership and notifies the voters, repeating the notice until they acknowledge it. */
final class Resignation {
    private final ReplicaState state;
    private @Nullable ResignReason reason;

    Resignation(ReplicaState state) {
        this.state = state;
    }

    /** After resigning, the replica sends nothing that would reset a follower's election timer. */
    void resign(Replication replication, ResignReason why) {
        resign(replication, why, List.of());
    }

    void resign(Replication replication, ResignReason why, List<String> ranking) {
        reason = why;
        List<ReplicaKey> successors =
                replication.leaderState().successors(ranking).stream().map(Progress::key).toList();
        Set<String> voters = new HashSet<>();
        for (ReplicaKey successor : successors) {
            voters.add(successor.nodeId());
        }
        Role.Resigned resigned = new Role.Resigned(
                successors,
                Set.copyOf(voters),
                state.now() + state.config.heartbeatNanos(),
                // Stop resending after two election timeouts, when every timer that this leader reset has expired.
                state.now() + 2 * state.config.electionTimeoutNanos(),
                state.freshTimer());
        state.become(resigned, RoundSummary.Ending.LOST);
        tell(resigned);
    }

    /** Why the leader resigned in this step, or null if it did not. Call it once, at the end of the step. */
    @Nullable ResignReason takeReason() {
        ResignReason taken = reason;
        reason = null;
        return taken;
    }

    /**
     * Resends the resignation notice. Resending has its own deadline, because a leader that is no longer a voter has no
     * election timer that would end the Resigned role.
     */
    void remind(Role.Resigned resigned) {
        if (resigned.unacknowledged().isEmpty() || state.now() < resigned.resendAtNanos()) {
            return;
        }
        long next = state.now() + state.config.heartbeatNanos();
        Set<String> left = next < resigned.resendUntilNanos() ? resigned.unacknowledged() : Set.of();
        state.update(new Role.Resigned(
                resigned.successors(), left, next, resigned.resendUntilNanos(), resigned.timer()));
        tell(resigned);
    }

    private void tell(Role.Resigned resigned) {
        for (ReplicaKey voter : resigned.successors()) {
            if (resigned.unacknowledged().contains(voter.nodeId())) {
                Message notice = new Message.ResigningRequest(
                        state.config.clusterId(), voter, state.epoch(), resigned.successors());
                state.sendNow(voter, Lane.CONTROL, notice);
            }
        }
    }

    void onResponse(ReplicaKey from, Message.ResigningResponse response) {
        if (state.role() instanceof Role.Resigned resigned && response.epoch() == state.epoch()) {
            Set<String> left = new HashSet<>(resigned.unacknowledged());
            left.remove(from.nodeId());
            state.update(new Role.Resigned(
                    resigned.successors(),
                    Set.copyOf(left),
                    resigned.resendAtNanos(),
                    resigned.resendUntilNanos(),
                    resigned.timer()));
        }
    }
}
