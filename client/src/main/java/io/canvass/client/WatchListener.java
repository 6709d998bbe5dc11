package io.canvass.client;

import java.util.List;
import java.util.Optional;

/** Receives the events of a {@link Watch}, one at a time, on the client's threads. */
public interface WatchListener {
    /**
     * Receives the existing keys, if the watch requested them. Called at the start, and again if compaction caused the watch to
     * miss changes, or if the cluster was replaced. The entries replace all earlier ones.
     */
    default void initial(List<Entry> entries, long revision) {}

    /**
     * Receives the entries that a revision replaced or deleted, just before {@link #changed}. Called only if there are any, and if the
     * watch was started {@link WatchTarget#withPrevious}.
     */
    default void previous(long revision, List<Entry> entries) {}

    /** Called once for each revision that changed a watched key, in order. */
    void changed(long revision, List<Change> changes);

    /**
     * Called when a node has accepted the watch, at first and after each interruption, before its events.
     *
     * @param clusterId see {@link CanvassClient#clusterId}
     */
    default void connected(Optional<String> clusterId) {}

    /** Called once for each outage, when no node has accepted the watch. The watch keeps trying, and calls {@link #connected} next. */
    default void disconnected(CanvassException reason) {}

    /** Called when the watch fails permanently. No further changes are reported. Logs an error by default. */
    default void ended(CanvassException reason) {
        System.getLogger(Watch.class.getName()).log(System.Logger.Level.ERROR, "A watch failed and will report no more changes",
                reason);
    }
}
