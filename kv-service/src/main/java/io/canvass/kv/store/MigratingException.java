package io.canvass.kv.store;

/** A read was rejected because a migration is loading the store, whose data may be incomplete. */
public final class MigratingException extends StoreException {
    private static final long serialVersionUID = 1L;

    MigratingException() {
        super(Migration.IN_PROGRESS + ".");
    }
}
