package io.canvass.kv.store.model;

import io.canvass.raft.storage.Damage;

/** The state is corrupt or differs from that of the other replicas. The store rejects all reads and writes. */
public final class DamagedStateException extends StoreException implements Damage {
    private static final long serialVersionUID = 1L;

    public DamagedStateException(String message) {
        super(message);
    }

    public DamagedStateException(String message, Throwable cause) {
        super(message, cause);
    }
}
