package io.canvass.kv.store.model;

import io.canvass.raft.storage.Damage;

/** The state is corrupt or incomplete, or differs from the other replicas'. The store rejects all requests. */
public final class DamagedStateException extends StoreException implements Damage {
    private static final long serialVersionUID = 1L;

    public DamagedStateException(String message) {
        super(message);
    }

    public DamagedStateException(String message, Throwable cause) {
        super(message, cause);
    }
}
