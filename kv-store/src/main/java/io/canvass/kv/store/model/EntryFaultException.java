package io.canvass.kv.store.model;

import io.canvass.raft.core.Entry;

/**
 * A bug prevents an entry from being applied. Unlike a {@link StoreException}, which concerns one replica's disk or rows,
 * it is expected on every replica that runs the same code.
 */
public final class EntryFaultException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient Entry entry;

    public EntryFaultException(Entry entry, Throwable cause) {
        super("The entry at index " + entry.index() + " of epoch " + entry.epoch() + " cannot be applied: " + cause, cause);
        this.entry = entry;
    }

    public Entry entry() {
        return entry;
    }
}
