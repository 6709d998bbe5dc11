package io.canvass.kv.etcd.call;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

import io.canvass.kv.config.EtcdCapacity;
import org.springframework.stereotype.Component;

/**
 * Counts the port's buffers that no other budget covers: output that clients have not taken, and input that waits. While it is
 * full, streams pause and stalled clients are cut off. At twice the limit, new work is refused. Thread-safe.
 */
@Component
public final class Backlog {
    /** The limit's name in metrics. */
    public static final String LIMIT = "capacity.etcd_backlog_bytes";

    /** How long a client may hold buffers without any progress while the backlog is full. */
    public static final Duration PATIENCE = Duration.ofSeconds(2);

    private final long maxBytes;
    private final AtomicLong used = new AtomicLong();
    private final Queue<Runnable> paused = new ConcurrentLinkedQueue<>();

    public Backlog(EtcdCapacity capacity) {
        maxBytes = capacity.backlogBytes();
    }

    /** @param bytes negative to give memory back */
    public void add(long bytes) {
        if (bytes != 0 && used.addAndGet(bytes) < maxBytes && bytes < 0) {
            // Resuming all would fill the backlog again with the first of them.
            resume(2);
        }
    }

    public long usedBytes() {
        return used.get();
    }

    public boolean isFull() {
        return used.get() >= maxBytes;
    }

    public boolean isOverrun() {
        return used.get() >= 2 * maxBytes;
    }

    /** Runs the action, which must not block, some time after the backlog is no longer full. */
    void pause(Runnable resume) {
        paused.add(resume);
    }

    /** Called regularly, because a resumed stream may have nothing to send, and then resumes no others. */
    void resumeIfFree() {
        if (!isFull()) {
            resume(paused.size());
        }
    }

    private void resume(int streams) {
        for (int i = 0; i < streams; i++) {
            Runnable next = paused.poll();
            if (next == null) {
                return;
            }
            next.run();
        }
    }
}
