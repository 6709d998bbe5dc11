package io.canvass.kv.watch;

import io.canvass.kv.store.KvQueries.RevisionChanges;

/** The next result of a watch. */
public sealed interface WatchResult {
    /** No change is available yet. */
    record Quiet() implements WatchResult {}

    /**
     * One revision's changes in the watched range. A very large revision is split into several results. Only the last result
     * is marked complete, and it may be empty.
     */
    record Changed(RevisionChanges revision) implements WatchResult {}

    /** The watch has ended. */
    record Ended(WatchEnd end) implements WatchResult {}
}
