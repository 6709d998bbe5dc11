package io.canvass.kv.node.watch;

import io.canvass.kv.node.watch.Delivery.End;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.model.KeySpan;

/** Reaches into a {@link WatchHub}, for tests in other packages. */
public final class Hubs {
    private Hubs() {}

    /** Ends all watches as a restart of the node would, but goes on accepting new ones. */
    public static void endWatches(WatchHub hub) {
        hub.endAll(End.SHUTDOWN);
    }

    public static long goodbyes(WatchHub hub) {
        return hub.meters().goodbyes.sum();
    }

    public static long endedForLagging(WatchHub hub) {
        return hub.meters().lagging.sum();
    }

    /** A watcher of all keys with their previous values, which is in no group. */
    public static Watcher watcher(WatchHub hub) {
        return new Watcher(0, new Watcher.Options(KeySpan.ALL, 1, Watcher.Kind.ALL, Previous.WITH), new GroupQueue(hub, WatchGroup.Mode.MULTIPLEXED, () -> {}));
    }
}
