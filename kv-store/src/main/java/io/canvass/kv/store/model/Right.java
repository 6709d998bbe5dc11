package io.canvass.kv.store.model;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** A right that a role can grant. The log and the store use its number from {@code command.proto}. */
public enum Right {
    /** Read keys, including their existence, metadata and history. */
    READ(io.canvass.proto.kv.v1.Right.RIGHT_READ, true),
    /** Put and delete keys. */
    WRITE(io.canvass.proto.kv.v1.Right.RIGHT_WRITE, true),
    /** Acquire, release and watch locks and elections. */
    LOCK(io.canvass.proto.kv.v1.Right.RIGHT_LOCK, true),
    /** Read keys, and keep the principal's own reports about their folders. */
    REPORT(io.canvass.proto.kv.v1.Right.RIGHT_REPORT, true),
    /** Read keys, and ask the instances that read them about changed files. */
    PROPOSE(io.canvass.proto.kv.v1.Right.RIGHT_PROPOSE, true),
    /** Read the cluster's status, health and metrics. */
    MONITOR(io.canvass.proto.kv.v1.Right.RIGHT_MONITOR, false),
    /** Take snapshots, which contain all data. */
    BACKUP(io.canvass.proto.kv.v1.Right.RIGHT_BACKUP, false),
    /** Do everything, including managing roles and principals. */
    ADMIN(io.canvass.proto.kv.v1.Right.RIGHT_ADMIN, false);

    private final io.canvass.proto.kv.v1.Right wire;
    private final boolean onNames;

    Right(io.canvass.proto.kv.v1.Right wire, boolean onNames) {
        this.wire = wire;
        this.onNames = onNames;
    }

    /** Whether this right applies to a prefix of keys or names, rather than to the whole cluster. */
    public boolean isOnNames() {
        return onNames;
    }

    /** Whether this right can also apply to one key or a range of keys. */
    public boolean isOnKeys() {
        return this == READ || this == WRITE;
    }

    /** Whether this right adds keys of {@link FolderKeys} to {@link #READ}. */
    public boolean isOnFolders() {
        return this == REPORT || this == PROPOSE;
    }

    /** The name used in the API. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    public io.canvass.proto.kv.v1.Right wire() {
        return wire;
    }

    /** Returns empty for a right that this release does not know. */
    public static Optional<Right> of(io.canvass.proto.kv.v1.Right wire) {
        return Arrays.stream(values()).filter(right -> right.wire == wire).findFirst();
    }

    public static Optional<Right> ofWord(String word) {
        return Arrays.stream(values()).filter(right -> right.word().equals(word)).findFirst();
    }
}
