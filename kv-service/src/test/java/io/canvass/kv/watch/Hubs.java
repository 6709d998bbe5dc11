package io.canvass.kv.watch;

import io.canvass.kv.watch.Delivery.End;

/** Reaches into a {@link WatchHub}, for tests in other packages. */
public final class Hubs {
    private Hubs() {}

    /** Ends all watches as a restart of the node would, but goes on accepting new ones. */
    public static void endWatches(WatchHub hub) {
        hub.endAll(End.SHUTDOWN);
    }
}
