package io.canvass.raft.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import io.canvass.raft.core.Input;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.Role;

/**
 * Checks the rule by which followers commit, and the reads that must cover their commits. A broken condition only
 * rarely loses an entry or makes a read stale, so {@link LogSafety} and {@link Clients} could miss it.
 */
final class Announcements implements Observer {
    private record Read(int replica, long life, long requestId) {}

    private record Received(int replica, long life, long epoch) {}

    private final Simulation simulation;
    /** The highest index that any replica had committed when the read began. A follower may have acknowledged it. */
    private final Map<Read, Long> floors = new HashMap<>();
    /** The highest index that was announced to a process in an epoch. */
    private final Map<Received, Long> announced = new HashMap<>();
    /** Each replica's commit index, or a higher one that it was told. */
    private final Map<Integer, Long> known = new HashMap<>();
    private long committed;

    Announcements(Simulation simulation) {
        this.simulation = simulation;
    }

    @Override
    public void started(SimulatedReplica replica) {
        known.put(replica.number(), replica.core().status().commitIndex());
    }

    @Override
    public void stepped(Step step) {
        SimulatedReplica replica = step.replica();
        long commit = replica.core().status().commitIndex();
        if (step.input() instanceof Input.Read read) {
            read.requestIds().forEach(id -> floors.put(new Read(replica.number(), replica.life(), id), committed));
            if (step.after() instanceof Role.Leader && commit < committed) {
                simulation.tally().count(Tally.Count.READ_AHEAD_OF_THE_LEADERS_COMMIT);
            }
        } else if (step.input() instanceof Input.Received received && syncedIndexOf(received.message()) > 0) {
            Received by = new Received(replica.number(), replica.life(), received.message().epoch());
            announced.merge(by, syncedIndexOf(received.message()), Math::max);
        } else if (step.input() instanceof Input.ReadAnswered read) {
            announced.merge(new Received(replica.number(), replica.life(), read.answer().epoch()), read.answer().index(), Math::max);
        }
        long told = known.merge(replica.number(), commitIndexOf(step.input()), Math::max);
        if (commit > told && !(step.before() instanceof Role.Leader) && !(step.after() instanceof Role.Leader)) {
            commitsByItself(replica, commit);
        }
        known.put(replica.number(), Math.max(told, commit));
        committed = Math.max(committed, commit);
        for (Effect effect : step.outcome().effects()) {
            if (effect instanceof Effect.Send send) {
                sends(step, send, commit);
            } else if (effect instanceof Effect.Complete complete) {
                completes(replica, complete);
            }
        }
    }

    private static long commitIndexOf(Input input) {
        if (input instanceof Input.Received received) {
            if (received.message() instanceof Message.AppendRequest append) {
                return append.commitIndex();
            }
            return received.message() instanceof Message.ReadIndexResponse response ? response.readIndex() : 0;
        }
        if (input instanceof Input.ReadAnswered read) {
            return read.answer().commitIndex();
        }
        return input instanceof Input.SnapshotInstalled installed ? installed.base().position().index() : 0;
    }

    private static long syncedIndexOf(Message message) {
        if (message instanceof Message.AppendRequest append) {
            return append.syncedIndex();
        }
        return message instanceof Message.ReadIndexResponse response ? response.syncedIndex() : 0;
    }

    private void commitsByItself(SimulatedReplica follower, long index) {
        long epoch = follower.hardState().epoch();
        Entry entry = follower.memory().get((int) index - 1);
        long allowed = announced.getOrDefault(new Received(follower.number(), follower.life(), epoch), 0L);
        if (index > allowed || entry.epoch() != epoch || !follower.disk().holds(entry)) {
            throw new InvariantViolation("FollowersCommitWhatIsAnnounced", follower.key() + " commits " + entry
                    + " in epoch " + epoch + ", in which " + allowed + " was announced");
        }
        if (index > committed) {
            simulation.tally().count(Tally.Count.COMMITTED_BY_A_FOLLOWER_FIRST);
        }
    }

    private void sends(Step step, Effect.Send send, long commit) {
        SimulatedReplica leader = step.replica();
        if (send.message() instanceof Message.ReadIndexResponse response && response.readIndex() > commit) {
            throw new InvariantViolation("ReadIndexIsCommitted", leader.key() + " has committed " + commit
                    + ", but an earlier release would commit the index of " + response);
        }
        long index = syncedIndexOf(send.message());
        if (index > 0) {
            announces(leader, send.to(), index, commit);
            if (send.message() instanceof Message.ReadIndexResponse) {
                simulation.tally().count(Tally.Count.ANNOUNCED_READ_INDEX);
            }
        }
    }

    private void announces(SimulatedReplica leader, ReplicaKey to, long index, long commit) {
        String what = leader.key() + " announces " + index + " to " + to + " after committing " + commit;
        List<Entry> log = leader.memory();
        if (!leader.disk().holds(log.get((int) index - 1))) {
            throw new InvariantViolation("AnnouncedIsDurable", what);
        }
        Configuration members = leader.latestConfiguration();
        long pair = members.voters().stream()
                .filter(voter -> voter.key().matches(leader.key()) || voter.key().matches(to))
                .count();
        if (2 * pair <= members.voters().size()) {
            throw new InvariantViolation("AnnouncedToAMajority", what + ", among " + members.voters());
        }
        if (log.subList((int) commit, log.size()).stream().anyMatch(entry -> entry.kind() != EntryKind.COMMAND)) {
            throw new InvariantViolation("LeaderCommitsChangesFirst", what);
        }
    }

    private void completes(SimulatedReplica replica, Effect.Complete complete) {
        Long floor = floors.remove(new Read(replica.number(), replica.life(), complete.requestId()));
        if (floor == null || !(complete.result() instanceof Effect.Result.ReadAt at)) {
            return;
        }
        if (at.index() < floor) {
            throw new InvariantViolation("LinearizableReads",
                    replica.key() + " may read at index " + at.index() + ", but " + floor + " was already committed");
        }
        if (at.index() > committed) {
            throw new InvariantViolation("ReadIndexIsCommitted",
                    replica.key() + " waits to apply " + at.index() + ", which a new leader could drop");
        }
    }
}
