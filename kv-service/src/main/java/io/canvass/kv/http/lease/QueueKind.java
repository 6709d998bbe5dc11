package io.canvass.kv.http.lease;

import io.canvass.kv.http.request.KeyPath;
import io.canvass.proto.kv.v1.LockSpace;

/** Locks and elections use the same kind of queue, with different paths and field names. */
enum QueueKind {
    LOCK(KeyPath.LOCKS, "lock", "owner", LockSpace.LOCK),
    ELECTION(KeyPath.ELECTIONS, "election", "candidate", LockSpace.ELECTION);

    private final KeyPath path;
    private final String noun;
    private final String claimant;
    private final LockSpace space;

    QueueKind(KeyPath path, String noun, String claimant, LockSpace space) {
        this.path = path;
        this.noun = noun;
        this.claimant = claimant;
        this.space = space;
    }

    KeyPath path() {
        return path;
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
