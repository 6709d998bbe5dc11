package io.canvass.kv.node.watch;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** The progress that a group owes its client. Ask for it only between batches. Not thread-safe. */
final class GroupProgress {
    /** Further requests are ignored until one is answered. */
    static final int MAX_REQUESTS = 1000;

    private final SubscriptionIndex<Watcher> watchers;
    /** For each request, the revision that the answer must reach. */
    private final Deque<Long> requests = new ArrayDeque<>(1);
    private final Deque<Watcher> idle = new ArrayDeque<>(1);
    private long idleRevision;

    GroupProgress(SubscriptionIndex<Watcher> watchers) {
        this.watchers = watchers;
    }

    void request(long revision) {
        if (!watchers.isEmpty() && requests.size() < MAX_REQUESTS) {
            requests.add(revision);
        }
    }

    /** Owes progress to the watchers that want it and got no event since the last call. */
    void endInterval(long revision) {
        // Keep an earlier goal, which a group that is always a little behind could otherwise never reach.
        idleRevision = idle.isEmpty() ? revision : idleRevision;
        idle.clear();
        for (Watcher watcher : watchers.all()) {
            if (watcher.endInterval() && watcher.options().idle() == Watcher.Idle.PROGRESS) {
                idle.add(watcher);
            }
        }
    }

    boolean isOwed() {
        return !requests.isEmpty() || !idle.isEmpty();
    }

    /** @param through the group's position */
    Optional<Delivery> ofIdleWatcher(long through) {
        while (!idle.isEmpty() && through >= idleRevision) {
            Watcher watcher = idle.remove();
            if (watcher.state() == Watcher.State.LIVE && through >= watcher.leastProgress()) {
                return Optional.of(new Delivery.Progress(watcher, through));
            }
        }
        return Optional.empty();
    }

    /**
     * Call it only if no watcher is behind. Requests are dropped while a watcher waits for a future revision, because its
     * client would resume at the answer.
     *
     * @param revision the store's revision
     */
    Optional<Delivery> ofAll(long through, long revision) {
        if (requests.isEmpty() || through < requests.getFirst()) {
            return Optional.empty();
        }
        long least = watchers.all().stream().mapToLong(Watcher::leastProgress).max().orElse(Long.MAX_VALUE);
        if (through >= least) {
            requests.remove();
            return Optional.of(new Delivery.ProgressOfAll(through));
        }
        if (least > revision) {
            requests.removeIf(goal -> goal <= through);
        }
        return Optional.empty();
    }
}
