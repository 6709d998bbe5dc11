package io.canvass.kv.http.lease;

import io.canvass.proto.kv.v1.LockSpace;

/** Locks and elections use the same kind of queue, with different paths and field names. */
public enum QueueKind {
    LOCK("/v1/locks/", "lock", "owner", LockSpace.LOCK),
    ELECTION("/v1/elections/", "election", "candidate", LockSpace.ELECTION);

    private final String root;
    private final String noun;
    private final String claimant;
    private final LockSpace space;

    QueueKind(String root, String noun, String claimant, LockSpace space) {
        this.root = root;
        this.noun = noun;
        this.claimant = claimant;
        this.space = space;
    }

    /** The path prefix before the name. */
    public String root() {
        return root;
    }

    String noun() {
        return noun;
    }

    /** The JSON field that names a holder or waiter. */
    String claimant() {
        return claimant;
    }

    LockSpace space() {
        return space;
    }
}
