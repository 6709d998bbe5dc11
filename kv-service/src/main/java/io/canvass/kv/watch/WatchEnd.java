package io.canvass.kv.watch;

/** Why the node ended a watch. */
public sealed interface WatchEnd {
    /**
     * The watch's next revision has been compacted.
     *
     * @param compactRevision the oldest revision that can still be read
     */
    record Compacted(long compactRevision) implements WatchEnd {}

    /** The client read too slowly, and the buffer filled up. */
    record Lagging() implements WatchEnd {}

    /** This node cannot continue the watch. The client can resume on another node. */
    record Goodbye(Reason reason) implements WatchEnd {}

    enum Reason {
        SHUTDOWN,
        /** The node can no longer read its state. */
        DAMAGED
    }
}
