package io.canvass.kv.store.model;

/** A read was rejected because a migration is loading the store, whose data may be incomplete. */
public final class MigratingException extends StoreException {
    public static final String IN_PROGRESS = "A migration from etcd is in progress, so keys, leases and locks can be neither read nor"
            + " written. End it with 'kvctl migrate-etcd finish' or 'kvctl migrate-etcd abandon'";
    private static final long serialVersionUID = 1L;

    MigratingException() {
        super(IN_PROGRESS + ".");
    }
}
