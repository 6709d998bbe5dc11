package io.canvass.kv.node.maintenance.backup;

import io.canvass.kv.store.model.ClockRaise;

/**
 * A revision that clients may have seen. A restored cluster must begin above it, or fencing tokens would fall.
 *
 * @param source where the revision was found, as the subject of a sentence
 */
public record ReachedRevision(long revision, String source) {
    public static final ReachedRevision NONE = new ReachedRevision(0, "");

    public ReachedRevision max(ReachedRevision other) {
        return other.revision > revision ? other : this;
    }

    /**
     * The {@code --bump} that the error suggests is rounded up, so that it also fits the data of the other voters.
     *
     * @param ofSnapshot the revision of the snapshot that is restored
     * @param next the revision from which the restored cluster would continue
     * @throws IllegalArgumentException if {@code next} is not above this revision
     */
    void requireBelow(long ofSnapshot, long next) {
        if (revision >= next) {
            long bump = (Math.ceilDiv(revision - ofSnapshot, ClockRaise.FIXED_RAISE) + 1) * ClockRaise.FIXED_RAISE;
            throw new IllegalArgumentException(source + " has reached revision " + revision + ", but the restored"
                    + " cluster would continue from " + next + ", so fencing tokens would fall. Nothing was changed."
                    + " Check this machine's clock. If it is right, an earlier restore has raised the revision further."
                    + " Then restore every voter with --bump " + bump + ".");
        }
    }
}
