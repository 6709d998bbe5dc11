package io.canvass.kv.store.model;

/** A state store operation failed. The message tells the operator what happened and what to do. */
public sealed class StoreException extends RuntimeException
        permits BusyStoreException, DamagedStateException, MigratingException, ViewLostException {
    private static final long serialVersionUID = 1L;

    /** The advice for a store whose files are unusable. Only a {@link DamagedStateException} gives it. */
    public static final String REMEDY = " Stop this node and run kvctl heal on its data directory. The next start rebuilds the state from"
            + " the log or from a peer.";

    public StoreException(String message) {
        super(message);
    }

    public StoreException(String message, Throwable cause) {
        super(message, cause);
    }

    /** @param what a phrase that describes the damage */
    public static DamagedStateException damaged(String what) {
        return new DamagedStateException("The state store is damaged: " + what + "." + REMEDY);
    }
}
