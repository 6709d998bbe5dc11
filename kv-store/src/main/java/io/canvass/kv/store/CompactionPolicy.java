package io.canvass.kv.store;

import java.util.OptionalLong;

import io.canvass.kv.store.model.StoreState;

/**
 * The limits for automatic history compaction. History beyond either limit is compacted. All values are positive.
 *
 * @param maxAgeMillis how long history is kept, to within about 10 seconds
 * @param maxRevisions the number of revisions to keep
 * @param stepRevisions how far history may exceed {@code maxRevisions}, so that not every write triggers compaction
 * @param recentMillis older history is kept only while the whole history has at most {@code smallBytes}
 */
public record CompactionPolicy(
        long maxAgeMillis, long maxRevisions, long stepRevisions, long recentMillis, long smallBytes) {
    /** Creates a policy that keeps history of any size for its whole age. */
    public CompactionPolicy(long maxAgeMillis, long maxRevisions, long stepRevisions) {
        this(maxAgeMillis, maxRevisions, stepRevisions, maxAgeMillis, Long.MAX_VALUE);
    }

    public CompactionPolicy {
        if (maxAgeMillis < 1 || maxRevisions < 1 || stepRevisions < 1) {
            throw new IllegalArgumentException("History limits must be positive: age " + maxAgeMillis + " ms, " + maxRevisions
                    + " revisions, steps of " + stepRevisions);
        }
    }

    /**
     * The revision to compact to; empty if no compaction is due.
     *
     * @param state the store's current state
     * @param atAge a revision that the store had reached {@link #maxAgeMillis} ago; 0 if unknown
     */
    public OptionalLong target(StoreState state, long atAge) {
        long byCount = state.revision() - maxRevisions;
        boolean tooMany = byCount - state.compactRevision() >= stepRevisions;
        boolean tooOld = atAge > state.compactRevision();
        return tooMany || tooOld ? OptionalLong.of(Math.max(byCount, atAge)) : OptionalLong.empty();
    }
}
