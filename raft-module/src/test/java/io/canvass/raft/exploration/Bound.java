package io.canvass.raft.exploration;

import java.util.Locale;

/** The limits of an exploration. On/off options use the values 1 and 0. */
enum Bound {
    EPOCHS(2, "highest epoch; steps beyond it are checked but not explored further"),
    IN_FLIGHT(4, "messages in flight or held at once; steps beyond this are not explored"),
    TIMEOUTS(2, "election timeouts"),
    TURNS(0, "election timers with less than T left to run; further ones count as timeouts"),
    HEARTBEATS(1, "leader deadlines: heartbeats and quorum checks"),
    PAUSES(0, "pauses, in which a clock advances without its deadline being handled"),
    RESTARTS(0, "crashes, each followed by a restart"),
    SLOW_WRITES(0, "slow writes, which finish in a later step"),
    PROPOSALS(0, "commands given to a leader"),
    RESIGNATIONS(0, "times that a leader is told to resign"),
    DUPLICATES(0, "duplicated requests"),
    EVIDENCE(0, "times that a follower accepts evidence, true or false, that its leader is gone"),
    READS(0, "linearizable reads, on any replica; one on a follower also makes the leader announce to it"),
    DEMOTIONS(0, "1: a leader may make one of the other voters an observer"),
    DEPTH(1000, "longest path, in choices"),
    STATES(100_000_000, "distinct states after which the search stops"),
    LED(0, "1: begins with n1 leading epoch 1, followed by all; 0: with all Unattached in epoch 0, T after the start"),
    LEASE_READS(0, "1: turn lease reads on"),
    OLD_PEER(0, "1: n3 has no Pre-Vote"),
    SYMMETRY(1, "1: states that differ only by a rotation of the replicas' names are one state");

    final int usual;
    final String meaning;

    Bound(int usual, String meaning) {
        this.usual = usual;
        this.meaning = meaning;
    }

    /** The bounds that limit how often an event may happen. The remaining count for each is part of the explored state. */
    static final Bound[] SPENT = {
        TIMEOUTS, TURNS, HEARTBEATS, PAUSES, RESTARTS, SLOW_WRITES, PROPOSALS, RESIGNATIONS, DUPLICATES, EVIDENCE,
        READS, DEMOTIONS
    };

    String option() {
        return "--" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
