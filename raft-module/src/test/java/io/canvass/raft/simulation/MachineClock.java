package io.canvass.raft.simulation;

import java.util.random.RandomGenerator;

/** The clocks of one machine. */
final class MachineClock {
    private static final long MAX_CLOCK_START_NANOS = 1_000_000_000_000L;

    private final EventQueue agenda;
    /** The monotonic clock of the current process. */
    private final LocalClock clock;
    /** The machine's time since the run began, across restarts. */
    private final LocalClock sinceBeginning;

    private long started;
    private long wallOffsetMillis;

    MachineClock(EventQueue agenda, int permille) {
        this.agenda = agenda;
        this.clock = new LocalClock(permille);
        this.sinceBeginning = new LocalClock(permille);
    }

    /** Starts a new process with a random clock origin. */
    void boot(RandomGenerator random) {
        clock.set(agenda.now(), MAX_CLOCK_START_NANOS + random.nextLong(MAX_CLOCK_START_NANOS));
        started = read();
    }

    /** The clock reading when the process started. */
    long started() {
        return started;
    }

    long read() {
        return clock.read(agenda.now());
    }

    /** The earliest virtual time, not before now, at which the clock reaches this reading. */
    long whenReads(long reading) {
        return clock.whenReads(reading, agenda.now());
    }

    long wallMillis() {
        return agenda.now() / 1_000_000 + wallOffsetMillis;
    }

    /** Sets the wall clock forward or back. */
    void shiftWallClock(long millis) {
        wallOffsetMillis += millis;
    }

    /** The time that this machine has measured since the run began. */
    long readSinceBeginning() {
        return sinceBeginning.read(agenda.now());
    }

    /** Sets the clock rate, which persists across restarts. */
    void goAt(int permille) {
        clock.goAt(agenda.now(), permille);
        sinceBeginning.goAt(agenda.now(), permille);
    }

    /** Jumps ahead, as after a suspend. */
    void jump(long nanos) {
        clock.jump(agenda.now(), nanos);
        sinceBeginning.jump(agenda.now(), nanos);
    }
}
