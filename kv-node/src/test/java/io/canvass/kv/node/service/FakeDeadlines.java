package io.canvass.kv.node.service;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.canvass.kv.node.lease.LeaseDeadlines;

/** Preset lease deadlines, as a follower would get them from the leader. */
public final class FakeDeadlines implements LeaseDeadlines {
    private final Map<Long, Long> known = new ConcurrentHashMap<>();

    public void know(long lease, long millis) {
        known.put(lease, millis);
    }

    public void reset() {
        known.clear();
    }

    @Override
    public Map<Long, Long> remainingMillis(Collection<Long> leases, Whom whom) {
        Map<Long, Long> remaining = new HashMap<>(whom == Whom.LEADER ? known : Map.of());
        remaining.keySet().retainAll(leases);
        return remaining;
    }
}
