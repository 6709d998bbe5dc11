package io.canvass.raft.exploration;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Effect;
import io.canvass.raft.core.ElectionTimer;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.HardState;
import io.canvass.raft.core.Input;
import io.canvass.raft.core.MemberChange;
import io.canvass.raft.core.Outcome;
import io.canvass.raft.core.RaftCore;
import io.canvass.raft.core.ResignReason;
import io.canvass.raft.core.Role;

/** Applies a choice to a copy of the affected replica. */
final class Moves {
    private final Cluster cluster;
    private final Bounds bounds;

    Moves(Bounds bounds) {
        this.bounds = bounds;
        this.cluster = new Cluster(bounds);
    }

    /** A replica that started with an empty disk one election timeout ago. */
    Replica first(int number) {
        long start = Cluster.NOW - Cluster.TIMEOUT;
        List<Entry> log = List.of(cluster.bootstrap());
        RaftCore core = cluster.coreOf(number, 1, HardState.INITIAL, log, start);
        Outcome outcome = core.start(start);
        return new Replica(
                Cluster.keyOf(number),
                core,
                1,
                Cluster.NOW,
                start,
                outcome.nextDeadlineNanos(),
                0,
                0,
                new Replica.Disk(HardState.INITIAL, log),
                log,
                List.of(),
                new TreeSet<>(),
                false,
                -1,
                FailoverChecker.Memory.NONE);
    }

    MoveResult make(Choice choice, Replica replica) {
        if (choice.kind() == Choice.Kind.PAUSE) {
            return stay(later(replica, nextMoment(replica)), Set.of());
        }
        if (choice.kind() == Choice.Kind.RESTART) {
            return restart(replica, choice.number());
        }
        long clock = clockOf(choice, replica);
        Run run = new Run(later(replica, clock), bounds, isCapped(replica), choice.flight());
        try {
            if (choice.kind() == Choice.Kind.SYNC) {
                run.sync(choice.number());
            } else {
                boolean busy = run.hasWrites();
                run.step(inputOf(choice, replica, clock));
                while (!busy && !choice.slow() && run.hasWrites()) {
                    run.syncAll();
                }
            }
            run.readLog();
            MoveResult moved = run.end(false);
            // The checker has seen that ignored evidence changes nothing, so it leads to no new state.
            boolean ignored = choice.kind().isEvidence()
                    && moved.replica().failover().equals(replica.failover())
                    && moved.replica().leads() == replica.leads();
            return ignored ? stay(replica, moved.reached()) : moved;
        } catch (Violation broken) {
            return MoveResult.violating(replica, broken);
        }
    }

    private static long clockOf(Choice choice, Replica replica) {
        if (choice.kind() == Choice.Kind.TIMER) {
            return Math.max(replica.clock(), replica.deadline());
        }
        // Fresh evidence is at least one tick younger than the leader's last message.
        return choice.kind().isEvidence() ? Math.max(replica.clock(), replica.failover().heardAt() + 1) : replica.clock();
    }

    private boolean isCapped(Replica replica) {
        return cluster.isCapped(Cluster.numberOf(replica.key()));
    }

    private static Input inputOf(Choice choice, Replica replica, long clock) {
        return switch (choice.kind()) {
            case DELIVER, REPEAT -> {
                Flight flight = choice.requireFlight();
                yield new Input.Received(clock, flight.from(), flight.lane(), flight.correlation(), flight.message());
            }
            case TIMER -> new Input.TimeReached(clock);
            case PROPOSE -> new Input.Propose(clock, 0, List.of(new Input.Proposal(1, Bytes.ofUtf8("command"))));
            // The request's ID is the index that the read must reach, so no state has to remember it.
            case READ -> new Input.Read(clock, List.of((long) choice.number()));
            case DEMOTE ->
                new Input.ChangeMembers(clock, 1, new MemberChange.Demote(Cluster.keyOf(choice.number() - 1)), true);
            case RESIGN -> new Input.Resign(clock, ResignReason.REQUESTED);
            case EVIDENCE -> new Input.PeerGone(clock, Cluster.keyOf(choice.number() - 1), clock);
            case STALE_EVIDENCE ->
                new Input.PeerGone(clock, Cluster.keyOf(choice.number() - 1), replica.failover().heardAt());
            case LOSE, PAUSE, SYNC, RESTART -> throw new IllegalStateException(choice.kind() + " is not an input");
        };
    }

    private static MoveResult stay(Replica replica, Set<CoverageGoal> reached) {
        return new MoveResult(replica, List.of(), false, -1, !replica.writes().isEmpty(), reached, null);
    }

    // ---- time

    /**
     * The next time at which the replica's behaviour can change. This is either its deadline, or one election timeout
     * after one of these events: its start, its last contact with a quorum, or its last contact with a leader.
     */
    long nextMoment(Replica replica) {
        long next = sooner(replica, Outcome.NEVER, replica.deadline());
        next = sooner(replica, next, replica.startedAt() + Cluster.TIMEOUT);
        if (replica.role().electionTimer() instanceof ElectionTimer.At at) {
            next = sooner(replica, next, at.deadlineNanos());
        }
        long contact = replica.core().status().leaderContactNanos();
        return contact < 0 ? next : sooner(replica, next, contact + Cluster.TIMEOUT);
    }

    private static long sooner(Replica replica, long known, long at) {
        return at > replica.clock() ? Math.min(known, at) : known;
    }

    private static Replica later(Replica replica, long clock) {
        return new Replica(
                replica.key(),
                replica.core(),
                replica.boot(),
                clock,
                replica.startedAt(),
                replica.deadline(),
                replica.durableToken(),
                replica.applied(),
                replica.disk(),
                replica.log(),
                replica.writes(),
                replica.granted(),
                replica.contact(),
                replica.resignedEpoch(),
                replica.failover());
    }

    // ---- crashes

    /** Restarts the replica with an empty state machine, so that the log is applied again. */
    private MoveResult restart(Replica replica, int kept) {
        try {
            Replica.Disk disk = replica.disk();
            for (Effect.Persist write : replica.writes().subList(0, kept)) {
                disk = Run.written(disk, write);
            }
            Run run = new Run(started(replica, disk), bounds, isCapped(replica), null);
            run.start();
            return run.end(true);
        } catch (Violation broken) {
            return MoveResult.violating(replica, broken);
        }
    }

    private Replica started(Replica replica, Replica.Disk disk) {
        long clock = replica.clock();
        int number = Cluster.numberOf(replica.key());
        RaftCore core = cluster.coreOf(number, replica.boot() + 1, disk.state(), disk.log(), clock);
        return new Replica(
                replica.key(),
                core,
                replica.boot() + 1,
                clock,
                clock,
                Outcome.NEVER,
                0,
                0,
                disk,
                disk.log(),
                List.of(),
                new TreeSet<>(),
                false,
                -1,
                FailoverChecker.Memory.NONE);
    }

    /** Whether the next deadline is the second look of Check Quorum. It needs no bound, because the first look has one. */
    static boolean isSecondLook(Replica replica) {
        return replica.role() instanceof Role.Leader leader
                && (Long) Shape.read(leader.replication(), "secondLookNanos") <= Math.max(replica.clock(), replica.deadline());
    }

    /** Whether the next deadline is for a heartbeat or a repeated resignation notice. */
    static boolean isHeartbeat(Replica replica) {
        long clock = Math.max(replica.clock(), replica.deadline());
        return replica.leads() || (replica.role() instanceof Role.Resigned
                && !replica.role().electionTimer().hasRunOut(clock));
    }
}
