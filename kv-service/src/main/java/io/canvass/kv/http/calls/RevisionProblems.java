package io.canvass.kv.http.calls;

import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.store.RevisionCompactedException;
import io.canvass.kv.store.RevisionInFutureException;

/** Reads of a revision that the store does not have any more, or not yet. */
public final class RevisionProblems {
    private RevisionProblems() {}

    /** 410 {@code revision-compacted}, with the revision that history begins at. */
    public static Problem of(RevisionCompactedException e) {
        return Problem.of(ProblemType.REVISION_COMPACTED, String.valueOf(e.getMessage()))
                .withMembers(json -> json.writeNumberProperty("compactRevision", e.compactRevision()));
    }

    /** 400 {@code revision-in-future}. */
    public static Problem of(RevisionInFutureException e) {
        return Problem.of(
                ProblemType.REVISION_IN_FUTURE,
                e.getMessage() + " Use a revision from an earlier response, or wait for this one with min-revision.");
    }
}
