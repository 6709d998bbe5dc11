package io.canvass.kv.http.calls;

import java.time.Duration;
import java.util.OptionalLong;

import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.Durations;
import io.canvass.kv.replica.Replication.Staleness;

/** Reports the staleness of a local read, and rejects reads that are too stale. */
final class StalenessCheck {
    static final String HEADER = "Kv-Staleness";

    private StalenessCheck() {}

    /** For example {@code contact=41ms, lag=0}. A node that has just started reports {@code contact=never, lag=unknown}. */
    static String format(Staleness staleness) {
        return "contact=" + contact(staleness) + ", lag=" + lag(staleness);
    }

    /** @throws ProblemException 503 {@code too-stale} */
    static void requireWithin(ReadOptions options, Staleness staleness) {
        if (options.maxStaleness().isPresent()) {
            Duration most = options.maxStaleness().get();
            OptionalLong contact = staleness.contactMillis();
            if (contact.isEmpty() || contact.getAsLong() > most.toMillis()) {
                throw tooStale("This node " + heard(contact) + "; " + ReadOptions.MAX_STALENESS + " allows "
                        + Durations.format(most) + ".", staleness);
            }
        }
        if (options.maxLag().isPresent()) {
            long most = options.maxLag().getAsLong();
            OptionalLong lag = staleness.lag();
            if (lag.isEmpty() || lag.getAsLong() > most) {
                throw tooStale(
                        "This node " + missing(lag) + "; " + ReadOptions.MAX_LAG + " allows " + most + ".", staleness);
            }
        }
    }

    /** The error response for a {@code min-revision} that was not reached in time. */
    static ProblemException behind(ReadOptions options, String node) {
        return Problem.of(ProblemType.TOO_STALE, node + " did not reach revision " + options.minRevision()
                + " within " + Durations.format(options.timeout()) + ". Nothing was read. Retry here or on another node, and"
                + " check that the revision came from this cluster.")
                .asException();
    }

    private static ProblemException tooStale(String why, Staleness staleness) {
        return Problem.of(ProblemType.TOO_STALE, why + " Nothing was read. Use another node, a higher limit or"
                + " consistency=linearizable.")
                .withHeader(HEADER, format(staleness))
                .asException();
    }

    private static String heard(OptionalLong contact) {
        return contact.isEmpty()
                ? "has not heard from a leader since it started"
                : "last heard from the leader " + contact.getAsLong() + " ms ago";
    }

    private static String missing(OptionalLong lag) {
        return lag.isEmpty()
                ? "does not know yet how far it is behind"
                : "is behind by " + lag.getAsLong() + " entries";
    }

    private static String contact(Staleness staleness) {
        OptionalLong contact = staleness.contactMillis();
        return contact.isEmpty() ? "never" : contact.getAsLong() + "ms";
    }

    private static String lag(Staleness staleness) {
        OptionalLong lag = staleness.lag();
        return lag.isEmpty() ? "unknown" : Long.toString(lag.getAsLong());
    }
}
