package io.canvass.raft.exploration;

import org.jspecify.annotations.Nullable;

/**
 * One possible next event.
 *
 * @param replica the number of the affected replica
 * @param flight the message that arrives or is lost, or null
 * @param slow whether the step's writes stay pending
 * @param number the message number, the number of writes that complete or survive a crash, the number of the peer
 *     that is reported gone or demoted, from 1, or the highest index that anyone has committed before a read
 */
record Choice(Kind kind, int replica, @Nullable Flight flight, boolean slow, int number) {
    enum Kind {
        /** A message arrives. */
        DELIVER('d'),
        /** A message arrives and a duplicate stays in flight. */
        REPEAT('r'),
        /** A message is lost. */
        LOSE('l'),
        /** The clock reaches the core's deadline, and the core handles it. */
        TIMER('t'),
        /** The clock advances to the next significant time, but the core does not run. */
        PAUSE('p'),
        /** The oldest pending write completes. */
        SYNC('s'),
        /** The replica crashes and restarts from its durable state. */
        RESTART('c'),
        PROPOSE('w'),
        RESIGN('q'),
        READ('g'),
        DEMOTE('m'),
        /** The transport reports that a peer is gone. It saw that after the leader's last message. */
        EVIDENCE('e'),
        /** The transport reports that a peer is gone. It saw that no later than the leader's last message. */
        STALE_EVIDENCE('o');

        final char letter;

        Kind(char letter) {
            this.letter = letter;
        }

        boolean takesMessage() {
            return this == DELIVER || this == REPEAT || this == LOSE;
        }

        boolean isEvidence() {
            return this == EVIDENCE || this == STALE_EVIDENCE;
        }
    }

    static Choice of(Kind kind, int replica) {
        return new Choice(kind, replica, null, false, 0);
    }

    static Choice of(Kind kind, int replica, int number) {
        return new Choice(kind, replica, null, false, number);
    }

    static Choice of(Kind kind, Flight flight, int number) {
        return new Choice(kind, Cluster.numberOf(flight.to()), flight, false, number);
    }

    Choice withSlowDisk() {
        return new Choice(kind, replica, flight, true, number);
    }

    Flight requireFlight() {
        if (flight == null) {
            throw new IllegalStateException(kind + " requires a message");
        }
        return flight;
    }
}
