package io.canvass.kv.node.health;

import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;

/**
 * The time since an event, such as a contact with the leader, without the node's own pauses. If they counted, nodes
 * that paused together would all leave the service at once. Thread-safe.
 */
final class ObservedAge {
    private record Sample(long observedMillis, long listenedNanos) {}

    private volatile @Nullable Sample last;

    /** One thread calls this regularly. */
    void observe(long ageMillis, long listenedNanos) {
        last = ageMillis < 0 ? null : new Sample(millis(ageMillis, 0, listenedNanos), listenedNanos);
    }

    /**
     * Returns -1 if there has been no such event.
     *
     * @param loopAgeMillis counts too: a consensus loop that hangs does not listen, but its node must leave the service
     */
    long millis(long ageMillis, long loopAgeMillis, long listenedNanos) {
        Sample sample = last;
        if (sample == null) {
            return ageMillis;
        }
        long sinceMillis = TimeUnit.NANOSECONDS.toMillis(Math.max(0, listenedNanos - sample.listenedNanos()));
        return Math.min(ageMillis, sample.observedMillis() + Math.max(sinceMillis, loopAgeMillis));
    }
}
