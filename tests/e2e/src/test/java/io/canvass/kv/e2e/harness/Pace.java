package io.canvass.kv.e2e.harness;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** How fast test clients work. Each client calls {@link #next} between its steps. */
public interface Pace {
    void next();

    /** Runs a part of the test that needs the full load. */
    void hurry(Runnable part);

    /** Whether the clients are between two bursts. */
    default boolean isResting() {
        return false;
    }

    /** The same pause after every step, unless a node is starting. */
    static Pace steady(Duration pause) {
        return new Pace() {
            @Override
            public void next() {
                LockSupport.parkNanos(pause.toNanos());
                NodeStarts.giveWay();
            }

            @Override
            public void hurry(Runnable part) {
                part.run();
            }
        };
    }

    /**
     * Full speed while the test hurries, and a little longer, so that a fault which follows meets writes in flight. In between,
     * the clients leave the cores to other tests.
     */
    static Pace inBursts() {
        return new Bursts();
    }

    /** See {@link #inBursts}. */
    final class Bursts implements Pace {
        /** The average. Each rest has a random length, so that the clients spread out after a burst. */
        private static final Duration REST = Duration.ofSeconds(5);

        private static final Duration TAIL = Duration.ofMillis(500);

        private int hurrying;
        private long tailEndNanos = System.nanoTime();

        private Bursts() {}

        @Override
        public synchronized void next() {
            long end = System.nanoTime() + ThreadLocalRandom.current().nextLong(2 * REST.toNanos());
            try {
                while (isResting() && end - System.nanoTime() > 0) {
                    TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void hurry(Runnable part) {
            change(1);
            try {
                part.run();
            } finally {
                change(-1);
            }
        }

        @Override
        public synchronized boolean isResting() {
            return hurrying == 0 && tailEndNanos - System.nanoTime() < 0;
        }

        private synchronized void change(int by) {
            hurrying += by;
            tailEndNanos = System.nanoTime() + TAIL.toNanos();
            notifyAll();
        }
    }
}
