package io.canvass.raft.exploration;

import java.util.List;
import java.util.Set;

import org.jspecify.annotations.Nullable;

/**
 * The result of a choice for one replica.
 *
 * @param said its new messages, in order; a held message names the write that it waits for
 * @param lost whether it crashed, losing its held messages and incoming responses
 * @param elected the epoch that it won, or -1
 * @param writesLeft whether it has pending writes
 * @param reached the goals that only a step can show
 * @param broken the violation, or null; if set, the other fields are meaningless
 */
record MoveResult(
        Replica replica,
        List<Flight> said,
        boolean lost,
        long elected,
        boolean writesLeft,
        Set<CoverageGoal> reached,
        @Nullable Violation broken) {

    static MoveResult violating(Replica replica, Violation broken) {
        return new MoveResult(replica, List.of(), false, -1, false, Set.of(), broken);
    }
}
