package io.canvass.raft.runtime;

import java.util.ArrayList;
import java.util.List;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.RoundSummary;
import io.canvass.raft.core.VoteRefusal;

/**
 * Records this replica's recent answers to candidates. A refused pre-vote changes no state, so it leaves no other trace. Used on
 * the core thread, except for {@link #recent}.
 */
final class VoteAnswers {
    static final int MAX_ANSWERS = 64;
    /** After a longer pause, an equal answer gets a record of its own. */
    static final long MAX_PAUSE_MILLIS = 30_000;

    private volatile List<VoteAnswer> answers = List.of();

    /** Ordered by their last repeat, oldest first. May be called from any thread. */
    List<VoteAnswer> recent() {
        return answers;
    }

    /** @param effects what the core made of the request */
    void asked(String candidate, Message.VoteRequest request, List<Effect> effects, long wallMillis) {
        for (Effect effect : effects) {
            if (effect instanceof Effect.Send send && send.message() instanceof Message.VoteResponse response) {
                RoundSummary.Phase phase = request.preVote() ? RoundSummary.Phase.PRE_VOTE : RoundSummary.Phase.VOTE;
                VoteRefusal refusal = response.refusal();
                add(new VoteAnswer(candidate, phase, request.epoch(), refusal, request.round(), request.round(), 1, wallMillis, wallMillis));
            }
        }
    }

    private void add(VoteAnswer answer) {
        List<VoteAnswer> all = new ArrayList<>(answers);
        int last = all.size() - 1;
        while (last >= 0 && !all.get(last).candidate().equals(answer.candidate())) {
            last--;
        }
        all.add(last >= 0 && repeats(all.get(last), answer) ? folded(all.remove(last), answer) : answer);
        answers = List.copyOf(all.subList(Math.max(0, all.size() - MAX_ANSWERS), all.size()));
    }

    private static boolean repeats(VoteAnswer earlier, VoteAnswer answer) {
        return earlier.phase() == answer.phase()
                && earlier.epoch() == answer.epoch()
                && earlier.refusal() == answer.refusal()
                && earlier.lastRound().boot() == answer.lastRound().boot()
                && answer.lastAtMillis() - earlier.lastAtMillis() <= MAX_PAUSE_MILLIS;
    }

    private static VoteAnswer folded(VoteAnswer earlier, VoteAnswer answer) {
        // A candidate may send the request of one round again.
        long count = earlier.count() + (earlier.lastRound().equals(answer.lastRound()) ? 0 : 1);
        return new VoteAnswer(earlier.candidate(), earlier.phase(), earlier.epoch(), earlier.refusal(),
                earlier.firstRound(), answer.lastRound(), count, earlier.firstAtMillis(), answer.lastAtMillis());
    }
}
