package io.canvass.kv.e2e.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Predicate;

/**
 * A few keys shared by all clients. Each is replaced after a few seconds, which keeps its history short enough to check
 * quickly.
 */
final class SharedKeys {
    private static final int COUNT = 3;
    private static final long LIFE_NANOS = Duration.ofSeconds(3).toNanos();

    /** A shared key. It has been created, and is deleted at most once. */
    static final class Key {
        private final String name;
        private final long createdNanos = System.nanoTime();
        private final AtomicBoolean replacing = new AtomicBoolean();
        private final AtomicBoolean deleting = new AtomicBoolean();

        private Key(String name) {
            this.name = name;
        }

        String name() {
            return name;
        }

        /** Returns true only once, so that the key is deleted at most once. */
        boolean claimDelete() {
            return deleting.compareAndSet(false, true);
        }

        private boolean isOld() {
            return System.nanoTime() - createdNanos > LIFE_NANOS;
        }
    }

    private final AtomicReferenceArray<Key> current = new AtomicReferenceArray<>(COUNT);
    private final AtomicInteger names = new AtomicInteger();
    private final Queue<String> created = new ConcurrentLinkedQueue<>();

    /** @param creation writes a key for the first time, and returns whether that was acknowledged */
    SharedKeys(Predicate<String> creation) {
        for (int place = 0; place < COUNT; place++) {
            while (!create(place, creation)) {
                // A key whose creation failed is never used. The next attempt has another name.
            }
        }
    }

    /**
     * Returns a random key. The first client to find it too old tries to replace it, while the others keep using it.
     */
    Key any(Random random, Predicate<String> creation) {
        int place = random.nextInt(COUNT);
        Key key = current.get(place);
        if (key.isOld() && key.replacing.compareAndSet(false, true) && !create(place, creation)) {
            key.replacing.set(false);
        }
        return current.get(place);
    }

    /** Every key so far whose creation was acknowledged. */
    List<String> created() {
        return new ArrayList<>(created);
    }

    private boolean create(int place, Predicate<String> creation) {
        String name = "shared/" + names.incrementAndGet();
        if (!creation.test(name)) {
            return false;
        }
        created.add(name);
        current.set(place, new Key(name));
        return true;
    }
}
