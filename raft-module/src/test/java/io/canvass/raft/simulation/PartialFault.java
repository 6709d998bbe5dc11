package io.canvass.raft.simulation;

import java.util.List;
import java.util.random.RandomGenerator;

import io.canvass.raft.core.Lane;
import io.canvass.raft.runtime.Election.Cause;

/** A lasting fault of one server, whose heartbeats still pass. */
enum PartialFault {
    LOG_HANGS(Cause.LEADER_LOG_STALLED, 5),
    STATE_HANGS(Cause.LEADER_APPLY_STALLED, 5),
    READS_HANG(Cause.LEADER_APPLY_STALLED, 5),
    NO_SPACE(Cause.LEADER_CANNOT_STORE, 1),
    PORT_UNREACHABLE(Cause.LEADER_UNREACHABLE, 5),
    CALLS_UNANSWERED(Cause.LEADER_UNREACHABLE, 5),
    APPENDS_LOST(Cause.LEADER_COMMIT_STALLED, 6),
    SLOW_SYNCS(Cause.LEADER_SLOW, 15),
    SLOW_LINKS(Cause.LEADER_SLOW, 15),
    STARVED(Cause.LEADER_SLOW, 15);

    static final List<PartialFault> ALL = List.of(values());

    private static final long T = RunOptions.TIMEOUT_NANOS;

    /** What a leader with this fault must report. */
    final Cause cause;

    /** The number of election timeouts within which it must be replaced. */
    final int timeouts;

    PartialFault(Cause cause, int timeouts) {
        this.cause = cause;
        this.timeouts = timeouts;
    }

    static PartialFault draw(RandomGenerator random) {
        return ALL.get(random.nextInt(ALL.size()));
    }

    void strike(Simulation simulation, SimulatedReplica victim, RandomGenerator random) {
        Links links = simulation.links();
        long never = simulation.now() + 1000 * T;
        switch (this) {
            case LOG_HANGS -> victim.disk().stallUntil(never);
            case STATE_HANGS -> victim.applyNothingUntil(never);
            case READS_HANG -> victim.application().hangReads();
            case NO_SPACE -> victim.application().fillDisk();
            // The simulator never loses parts of snapshots silently.
            case PORT_UNREACHABLE -> links.silence(link -> link.acceptor() == victim && link.lane() != Lane.SNAPSHOT);
            case CALLS_UNANSWERED -> victim.application().cutOff();
            case APPENDS_LOST -> links.silence(link -> link.lane() == Lane.DATA && (link.dialler() == victim || link.acceptor() == victim));
            case SLOW_SYNCS -> victim.disk().everySyncTakes(T / 20 + random.nextLong(T));
            case SLOW_LINKS -> links.delay(victim, () -> T / 50);
            // The process runs at full speed for a part of each period, so its best times are good.
            case STARVED -> links.delay(victim, () -> simulation.now() % (T / 10) < T / 50 ? 0 : T / 10 - simulation.now() % (T / 10));
        }
    }
}
