package io.canvass.kv.store.model;

/** A read requested a revision that this node has not applied. */
public final class RevisionInFutureException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final long revision;
    private final long storeRevision;

    public RevisionInFutureException(long revision, long storeRevision) {
        super("Revision " + revision + " is not available yet; this node has applied up to revision " + storeRevision
                + ". Nothing was read.");
        this.revision = revision;
        this.storeRevision = storeRevision;
    }

    public long revision() {
        return revision;
    }

    /** This node's current revision. */
    public long storeRevision() {
        return storeRevision;
    }
}
