package io.canvass.raft.transport;

/**
 * Identifies one run of a replica. Each restart is a new incarnation.
 *
 * @param starts the number of times the data directory has been opened, including this time
 * @param process a random number chosen by the process; 0 if it has none
 */
public record Incarnation(long starts, long process) {
    /** No process, or one that is so old that it is about to be refused. */
    public static final Incarnation UNKNOWN = new Incarnation(0, 0);

    public Incarnation {
        if (starts < 0 || (process == 0 && starts != 0)) {
            throw new IllegalArgumentException("Invalid incarnation: " + starts + " starts, process number " + process);
        }
    }

    public boolean isKnown() {
        return process != 0;
    }

    @Override
    public String toString() {
        return isKnown() ? "process " + Long.toHexString(process) + " (start " + starts + ")" : "an unknown process";
    }
}
