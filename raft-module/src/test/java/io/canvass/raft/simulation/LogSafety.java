package io.canvass.raft.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import io.canvass.raft.core.Input;
import io.canvass.raft.core.LogPosition;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.Role;
import io.canvass.raft.core.RoleName;

/**
 * Checks log safety. Logs that share an entry are identical up to that entry. A committed entry is durable on a
 * majority, never changes, and is in every later leader's log. Commit and applied indexes never decrease, and only
 * committed, durable entries are applied.
 */
final class LogSafety implements Observer {
    /** Entries with the same index and epoch must have the same content and predecessor. */
    private record Known(Entry entry, long epochBefore) {}

    private final Simulation simulation;
    private final Map<LogPosition, Known> known = new HashMap<>();
    private final List<Entry> committed = new ArrayList<>();
    /** The epoch in which each entry was committed, which may be later than the entry's own. */
    private final List<Long> committedIn = new ArrayList<>();
    private final Map<Integer, Long> commits = new HashMap<>();

    LogSafety(Simulation simulation) {
        this.simulation = simulation;
    }

    @Override
    public void started(SimulatedReplica replica) {
        commits.put(replica.number(), 0L);
        commitsUpTo(replica, replica.core().status().commitIndex());
    }

    @Override
    public void stepped(Step step) {
        for (Effect effect : step.outcome().effects()) {
            if (effect instanceof Effect.Persist write) {
                write.log().entries().forEach(entry -> written(step.replica(), entry));
            }
        }
        if (step.after() instanceof Role.Leader && !(step.before() instanceof Role.Leader)) {
            elected(step.replica());
        }
        if (mayCommit(step.input())) {
            commitsUpTo(step.replica(), step.replica().core().status().commitIndex());
        }
    }

    private static boolean mayCommit(Input input) {
        return input instanceof Input.Persisted
                || input instanceof Input.SnapshotInstalled
                || input instanceof Input.ChangeMembers
                || input instanceof Input.ReadAnswered
                || (input instanceof Input.Received received
                        && (received.message() instanceof Message.AppendRequest
                                || received.message() instanceof Message.SnapshotRequest
                                || received.message() instanceof Message.ReadIndexResponse
                                || received.message() instanceof Message.AppendResponse));
    }

    /** Checks only the entry and its predecessor's epoch. By induction, whole logs then match. */
    private void written(SimulatedReplica replica, Entry entry) {
        List<Entry> log = replica.memory();
        long before = entry.index() == 1 ? 0 : log.get((int) entry.index() - 2).epoch();
        Known now = new Known(entry, before);
        Known first = known.putIfAbsent(new LogPosition(entry.epoch(), entry.index()), now);
        if (first != null && !first.equals(now)) {
            throw new InvariantViolation("LogMatching", replica.key() + " writes " + now + ", known as " + first);
        }
    }

    /**
     * Delayed votes can elect a leader after a newer leader has committed entries. A leader therefore needs only the
     * entries that were committed in earlier epochs.
     */
    private void elected(SimulatedReplica leader) {
        List<Entry> log = leader.memory();
        long epoch = leader.core().hardState().epoch();
        for (Entry entry : committed) {
            boolean held = entry.index() <= log.size() && log.get((int) entry.index() - 1).equals(entry);
            if (!held && committedIn.get((int) entry.index() - 1) < epoch) {
                throw new InvariantViolation(
                        "LeaderCompleteness", leader.key() + " leads epoch " + epoch + " without committed " + entry);
            }
        }
    }

    private void commitsUpTo(SimulatedReplica replica, long index) {
        long before = commits.getOrDefault(replica.number(), 0L);
        if (index < before) {
            throw new InvariantViolation("MonotonicCommit", replica.key() + " fell from " + before + " to " + index);
        }
        for (long at = before + 1; at <= index; at++) {
            Entry entry = replica.memory().get((int) at - 1);
            if (at <= committed.size()) {
                Entry agreed = committed.get((int) at - 1);
                if (!agreed.equals(entry)) {
                    throw new InvariantViolation(
                            "CommittedImmutable", replica.key() + " commits " + entry + ", committed was " + agreed);
                }
            } else {
                committedFirst(replica, entry);
            }
        }
        commits.put(replica.number(), index);
    }

    private void committedFirst(SimulatedReplica replica, Entry entry) {
        // A follower's log may already have a change that the leader made after its announcement.
        Configuration configuration = replica.leads() || replica.role() == RoleName.RESIGNED
                ? replica.core().configuration()
                : inForceAt(replica, entry.index());
        List<ReplicaKey> durable = configuration.voters().stream()
                .map(Configuration.Member::key)
                .filter(voter -> simulation.replica(voter.nodeId()).everHeld(voter, entry))
                .toList();
        if (durable.size() < configuration.majority()) {
            throw new InvariantViolation(
                    "CommittedOnQuorum", replica.key() + " commits " + entry + ", which is durable on " + durable + " of " + configuration);
        }
        committed.add(entry);
        committedIn.add(replica.core().hardState().epoch());
        // A follower can commit after the next leader was elected.
        for (SimulatedReplica other : simulation.replicas()) {
            if (other.leads() && other.hardState().epoch() > replica.hardState().epoch()) {
                elected(other);
            }
        }
    }

    private static Configuration inForceAt(SimulatedReplica replica, long index) {
        return replica.memory().subList(0, (int) index).reversed().stream()
                .filter(entry -> entry.kind() == EntryKind.CONFIGURATION)
                .map(entry -> Configuration.decode(entry.data()))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void applied(SimulatedReplica replica, long index) {
        Entry entry = replica.memory().get((int) index - 1);
        boolean agreed = index <= committed.size() && committed.get((int) index - 1).equals(entry);
        if (!agreed || !replica.disk().holds(entry)) {
            throw new InvariantViolation(
                    "AppliedIsCommittedAndDurable",
                    replica.key() + " applies " + entry + (agreed ? ", not durable there" : ", not committed"));
        }
    }
}
