package io.canvass.raft.simulation;

import java.util.HashMap;
import java.util.Map;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Effect;
import io.canvass.raft.core.ElectionTimer;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import io.canvass.raft.core.Input;
import io.canvass.raft.core.Outcome;
import io.canvass.raft.core.Role;

/**
 * Checks each step's role and deadline. A replica that may need to act on its own must have a timer, and any other
 * replica must have none.
 */
final class Timers implements Observer {
    private static final String INVARIANT = "TimersAsNeeded";

    private final Map<Bytes, Configuration> decoded = new HashMap<>();

    @Override
    public void stepped(Step step) {
        SimulatedReplica replica = step.replica();
        if (step.outcome().nextDeadlineNanos() == Outcome.NEVER && step.input() instanceof Input.StorageFailed) {
            return;
        }
        boolean writes = step.outcome().effects().stream().anyMatch(effect -> effect instanceof Effect.Persist);
        judge(replica, step.after(), step.outcome().nextDeadlineNanos(), writes || replica.awaitsDisk());
    }

    private void judge(SimulatedReplica replica, Role role, long deadline, boolean writes) {
        if (role instanceof Role.Leader) {
            leads(replica, deadline);
            return;
        }
        boolean voter = mayCampaign(replica);
        switch (role.electionTimer()) {
            case ElectionTimer.Never n -> {
                if (voter) {
                    throw violation(replica, role, "has no timer and may wait for ever");
                }
            }
            case ElectionTimer.WhenDurable w -> {
                if (!writes) {
                    throw violation(replica, role, "waits for a write that nobody does");
                }
            }
            case ElectionTimer.At at -> {
                if (!voter) {
                    throw violation(replica, role, "is no voter and has a timer");
                }
                if (at.deadlineNanos() > replica.clock() + 2 * RunOptions.TIMEOUT_NANOS) {
                    throw violation(replica, role, "has a timer beyond 2T");
                }
                if (deadline > at.deadlineNanos()) {
                    throw violation(replica, role, "is to be woken later than its timer says");
                }
            }
        }
    }

    /** Whether the replica is a voter, or was removed by the latest change and that change is uncommitted. */
    private boolean mayCampaign(SimulatedReplica replica) {
        int seen = 0;
        for (int i = replica.memory().size() - 1; i >= 0 && seen < 2; i--) {
            Entry entry = replica.memory().get(i);
            if (entry.kind() == EntryKind.CONFIGURATION) {
                seen++;
                if (replica.isVoterIn(decoded.computeIfAbsent(entry.data(), Configuration::decode))) {
                    return true;
                }
                if (entry.index() <= replica.core().status().commitIndex()) {
                    return false;
                }
            }
        }
        return false;
    }

    private static void leads(SimulatedReplica replica, long deadline) {
        boolean alone = replica.core().status().peers().isEmpty();
        if (alone && deadline != Outcome.NEVER) {
            throw violation(replica, replica.core().role(), "has nobody to speak to and wants to be woken");
        }
        if (!alone && deadline > replica.clock() + replica.config().heartbeatNanos()) {
            throw violation(replica, replica.core().role(), "would send no heartbeat in time");
        }
    }

    private static InvariantViolation violation(SimulatedReplica replica, Role role, String what) {
        return new InvariantViolation(INVARIANT, replica.key().nodeId() + " as " + role.name() + " " + what);
    }
}
