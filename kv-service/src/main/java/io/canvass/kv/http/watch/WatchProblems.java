package io.canvass.kv.http.watch;

import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.store.RevisionCompactedException;
import io.canvass.kv.watch.WatchHub;
import io.canvass.kv.watch.WatchRefusedException;

/** The error responses for a watch or long poll that cannot start. */
public final class WatchProblems {
    private static final String LIMIT_PROPERTY = "kv.watch.max-streams";
    /** Streams are long-lived, so an earlier retry would probably fail too. */
    private static final String RETRY_AFTER_SECONDS = "5";

    private WatchProblems() {}

    /** 429 {@code too-many-watches} or, if the node is about to stop, 503 {@code draining}. */
    public static ProblemException refused(WatchHub hub, WatchRefusedException e) {
        return switch (e.why()) {
            case TOO_MANY -> Problem.of(ProblemType.TOO_MANY_WATCHES, e.getMessage()
                            + " The watch was not started. Watch one prefix instead of several keys, close some watches, use"
                            + " another node, or raise " + LIMIT_PROPERTY + ".")
                    .withHeader("Retry-After", RETRY_AFTER_SECONDS)
                    .withMembers(json -> {
                        json.writeNumberProperty("limit", hub.limits().maxStreams());
                        json.writeStringProperty("property", LIMIT_PROPERTY);
                    })
                    .ofLimit(LIMIT_PROPERTY)
                    .asException();
            case CLOSED -> Problem.of(ProblemType.DRAINING, e.getMessage()
                    + " The watch was not started. Send the request to another node.").asException();
        };
    }

    static ProblemException compacted(RevisionCompactedException e) {
        return Problem.of(ProblemType.REVISION_COMPACTED, "Revision " + e.revision()
                        + " has been compacted; the history begins at revision " + e.compactRevision()
                        + ". Nothing was sent. Start again with initial=true.")
                .withMembers(json -> json.writeNumberProperty("compactRevision", e.compactRevision()))
                .asException();
    }

    static ProblemException inFuture(long revision, long storeRevision) {
        return Problem.of(ProblemType.REVISION_IN_FUTURE, "The stream would begin at revision " + revision
                        + ", but this cluster has only reached revision " + storeRevision
                        + ". Nothing was sent. Start again with initial=true, or at revision " + (storeRevision + 1) + " or earlier.")
                .withMembers(json -> json.writeNumberProperty("revision", storeRevision))
                .asException();
    }
}
