package io.canvass.client;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Assigns a client's watches to streams. Usually all share one. Its monitor guards the members of each group. */
final class WatchGroups {
    /** An outage is logged once, however many streams it affects. */
    final AtomicInteger inOutage = new AtomicInteger();

    private final Calls calls;
    private final List<WatchGroup> groups = new ArrayList<>();

    WatchGroups(Calls calls) {
        this.calls = calls;
    }

    synchronized WatchGroup add(Watch watch) {
        for (WatchGroup group : groups) {
            if (group.tryAdd(watch)) {
                return group;
            }
        }
        return start(watch);
    }

    private WatchGroup start(Watch watch) {
        WatchGroup group = new WatchGroup(calls, watch);
        Calls.daemon("canvass-watch", group::run).start();
        groups.add(group);
        return group;
    }

    synchronized void remove(Watch watch) {
        groups.removeIf(group -> group.removeAndEndIfEmpty(watch));
    }

    /** Gives a watch with a slow listener a stream of its own. Returns whether it stays in its group. */
    synchronized boolean isolate(Watch watch, WatchGroup group) {
        boolean alone = group.reserveFor(watch);
        if (!alone && !watch.isClosed()) {
            remove(watch);
            start(watch).reserveFor(watch);
        }
        return alone;
    }
}
