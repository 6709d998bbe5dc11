package io.canvass.client;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * The pauses between the attempts of one {@link Call}. There is none until a whole round has failed. From then on, there is one after
 * each refusal, and whenever the next route has already failed since the last pause. The call's lock guards it.
 */
final class Backoff {
    static final long FIRST_PAUSE_MILLIS = 50;
    private static final long MAX_PAUSE_MILLIS = 1000;
    /** The longest Retry-After of a node. A proxy may ask for hours, although its outage ends sooner. */
    private static final long MAX_ASKED_MILLIS = 5000;

    private final Calls calls;
    private final Request request;
    private final Attempts attempts;
    private int failures;

    Backoff(Calls calls, Request request, Attempts attempts) {
        this.calls = calls;
        this.request = request;
        this.attempts = attempts;
    }

    /** Between half and one and a half times the pause, so that clients that failed together do not return together. */
    static long withJitter(long pause) {
        return pause / 2 + ThreadLocalRandom.current().nextLong(pause + 1);
    }

    /** The pause after so many failed rounds, without jitter. */
    static long millis(int rounds, Optional<Reply> refusal) {
        long asked = refusal.flatMap(Reply::retryAfter).map(Duration::toMillis).orElse(0L);
        long growing = Math.min(FIRST_PAUSE_MILLIS << Math.min(rounds, 10), MAX_PAUSE_MILLIS);
        return Math.max(growing, Math.min(asked, MAX_ASKED_MILLIS));
    }

    /** A slow attempt counts towards the round, but needs no pause. */
    void slow() {
        failures++;
    }

    /**
     * Counts a failure, and returns the pause before the next attempt, in nanoseconds.
     *
     * @param refusal empty if the connection failed
     */
    OptionalLong failed(Optional<Reply> refusal) {
        int rounds = ++failures / calls.nodes().round();
        // With a single route, these refusals would most likely come again.
        boolean toldToWait = calls.nodes().size() == 1 && refusal.filter(reply -> reply.status() == 409 || reply.status() == 429).isPresent();
        // A pause for each route that refuses a renewal would use up the TTL before the one that works.
        if (!toldToWait && (rounds == 0 || ((refusal.isEmpty() || request.isUrgent()) && attempts.isNextUntriedSincePause()))) {
            return OptionalLong.empty();
        }
        attempts.paused();
        // A call must have time for further attempts, even with the most jitter.
        long longest = request.isUrgent()
                ? Math.max(FIRST_PAUSE_MILLIS, Math.min(attempts.patience().toMillis(), MAX_PAUSE_MILLIS) * 2 / 3)
                : Math.max(MAX_PAUSE_MILLIS, calls.timeout().toMillis() / 4);
        long millis = Math.min(millis(rounds, refusal), longest);
        return OptionalLong.of(TimeUnit.MILLISECONDS.toNanos(calls.pauseMillis(millis)));
    }
}
