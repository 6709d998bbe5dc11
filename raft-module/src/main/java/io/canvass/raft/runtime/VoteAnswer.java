package io.canvass.raft.runtime;

import io.canvass.raft.core.RoundId;
import io.canvass.raft.core.RoundSummary;
import io.canvass.raft.core.VoteRefusal;

/**
 * How this replica answered one candidate. One record stands for all equal answers in a row.
 *
 * @param epoch the epoch of the request
 * @param refusal {@link VoteRefusal#NONE} if the vote was granted
 * @param firstAtMillis the wall-clock time of the first answer, in milliseconds since 1970
 */
public record VoteAnswer(
        String candidate,
        RoundSummary.Phase phase,
        long epoch,
        VoteRefusal refusal,
        RoundId firstRound,
        RoundId lastRound,
        long count,
        long firstAtMillis,
        long lastAtMillis) {}
