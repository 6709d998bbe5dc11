package io.canvass.client;

import java.util.List;

/** Receives the events of a {@link Watch}, one at a time, on the watch's thread. */
public interface WatchListener {
    /**
     * The keys that exist when the watch begins. Called only by a watch that asks for them, and again if changes were missed because
     * their history was compacted. These entries then replace all earlier ones.
     */
    default void initial(List<Entry> entries, long revision) {}

    /** Called once for each revision that changed a watched key, in order. */
    void changed(long revision, List<Change> changes);

    /** The watch has ended by itself and misses all later changes. Logs an error unless it is overridden. */
    default void ended(CanvassException reason) {
        System.getLogger(Watch.class.getName()).log(System.Logger.Level.ERROR, "A watch ended and reports no more changes", reason);
    }
}
