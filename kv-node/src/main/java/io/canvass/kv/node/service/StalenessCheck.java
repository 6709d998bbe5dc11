package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.OptionalLong;

import io.canvass.kv.node.replication.Replication.Staleness;

/** Rejects local reads that are too stale. */
final class StalenessCheck {
    private StalenessCheck() {}

    /** @throws Refusal if this node is further behind than the options allow */
    static void requireWithin(ReadOptions options, Staleness staleness) {
        if (options.maxStaleness().isPresent()) {
            Duration most = options.maxStaleness().get();
            OptionalLong contact = staleness.contactMillis();
            if (contact.isEmpty() || contact.getAsLong() > most.toMillis()) {
                throw tooStale("This node " + heard(contact) + "; max-staleness allows "
                        + DurationText.format(most) + ".", staleness);
            }
        }
        if (options.maxLag().isPresent()) {
            long most = options.maxLag().getAsLong();
            OptionalLong lag = staleness.lag();
            if (lag.isEmpty() || lag.getAsLong() > most) {
                throw tooStale(
                        "This node " + missing(lag) + "; max-lag allows " + most + ".", staleness);
            }
        }
    }

    /** The refusal for a {@code min-revision} that was not reached in time. */
    static Refusal behind(ReadOptions options, String node) {
        return Refusal.of(Refusal.Kind.TOO_STALE, node + " did not reach revision " + options.minRevision()
                + " within " + DurationText.format(options.timeout()) + ". Nothing was read. Retry here or on another node, and"
                + " check that the revision came from this cluster.");
    }

    private static Refusal tooStale(String why, Staleness staleness) {
        return Refusal.of(Refusal.Kind.TOO_STALE, why + " Nothing was read. Use another node, a higher limit or"
                + " consistency=linearizable.")
                .with("staleness", staleness);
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
}
