package io.canvass.kv.health;

import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;

/**
 * For how long this node has listened without contact with a leader. The age of the contact also includes the node's own
 * pauses, so nodes that paused together would all leave the service at once. Thread-safe.
 */
final class LeaderSilence {
    private record Sample(long silenceMillis, long listenedNanos) {}

    private volatile @Nullable Sample last;

    /** One thread calls this regularly. */
    void observe(long contactAgeMillis, long listenedNanos) {
        last = contactAgeMillis < 0 ? null : new Sample(millis(contactAgeMillis, 0, listenedNanos), listenedNanos);
    }

    /**
     * Returns -1 if there has been no contact.
     *
     * @param loopAgeMillis counts too: a consensus loop that hangs does not listen, but its node must leave the service
     */
    long millis(long contactAgeMillis, long loopAgeMillis, long listenedNanos) {
        Sample sample = last;
        if (sample == null) {
            return contactAgeMillis;
        }
        long sinceMillis = TimeUnit.NANOSECONDS.toMillis(Math.max(0, listenedNanos - sample.listenedNanos()));
        return Math.min(contactAgeMillis, sample.silenceMillis() + Math.max(sinceMillis, loopAgeMillis));
    }
}
