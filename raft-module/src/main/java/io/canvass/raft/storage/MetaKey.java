package io.canvass.raft.storage;

import java.nio.charset.StandardCharsets;

/** The keys of the {@code meta} column family. The names are stored on disk and must never change. */
enum MetaKey {
    FORMAT("format"),
    IDENTITY("identity"),
    HARD_STATE("hard-state"),
    /** The number of times the directory has been opened. */
    BOOT("boot"),
    /** The configuration that the directory was formatted with: the initial members, or those reported when joining. */
    BOOTSTRAP("bootstrap"),
    /** The position of the last entry, stored separately to detect a log that has lost its tail. */
    LOG_END("log-end"),
    /**
     * The log base, or an empty record if there is none. From format {@value StoreFormat#LOG_WITH_BASE} on, the record
     * is always written, so that a missing record can be recognised as damage.
     */
    LOG_BASE("log-base"),
    /** The base of a snapshot being installed, or an empty record. Present whenever {@link #LOG_BASE} is. */
    INSTALLING("installing");

    private final String name;

    MetaKey(String name) {
        this.name = name;
    }

    byte[] bytes() {
        return name.getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public String toString() {
        return name;
    }
}
