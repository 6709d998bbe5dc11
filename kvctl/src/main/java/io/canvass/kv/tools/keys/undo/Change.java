package io.canvass.kv.tools.keys.undo;

import java.util.Locale;

import io.canvass.raft.core.Bytes;

/**
 * One write of an undo.
 *
 * @param value empty for a deletion
 * @param expectedRevision the key's revision in the preview; 0 if it did not exist
 */
record Change(Action action, Bytes key, Bytes value, long expectedRevision) {
    /** What happens to a key that differs from its earlier state. */
    enum Action {
        CREATE,
        UPDATE,
        DELETE,
        /** Left alone, because it has or had a lease. */
        LEASED,
        /** Left alone, because it is or was a lock of ShedLock. */
        SHEDLOCK,
        /** Left alone, because an option says so. */
        KEEP,
        /** Left alone, because it was written after the preview. */
        CONFLICT;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        boolean writes() {
            return this == CREATE || this == UPDATE || this == DELETE;
        }
    }
}
