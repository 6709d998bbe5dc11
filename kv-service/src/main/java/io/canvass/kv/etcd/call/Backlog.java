package io.canvass.kv.etcd.call;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

import io.canvass.kv.node.config.EtcdCapacity;
import org.springframework.stereotype.Component;

/**
 * Counts the port's buffers that no other budget covers: output that clients have not taken, and input that waits. At the limit,
 * stalled clients are cut off. At twice the limit, calls with waiting input are refused. Thread-safe.
 */
@Component
public final class Backlog {
    /** The limit's name in metrics. */
    public static final String LIMIT = "capacity.etcd_backlog_bytes";

    /** A client that needs longer for one request, or one piece of output, counts as stalled even if a few bytes still move. */
    static final Duration SLOWEST = Duration.ofSeconds(10);

    static final Duration PATIENCE = Duration.ofSeconds(2);
    private static final Duration OVERRUN_PATIENCE = Duration.ofMillis(500);

    private final long maxBytes;
    private final AtomicLong input = new AtomicLong();
    private final AtomicLong output = new AtomicLong();
    private final AtomicLong smallRequests = new AtomicLong();
    private final Queue<Runnable> paused = new ConcurrentLinkedQueue<>();

    public Backlog(EtcdCapacity capacity) {
        maxBytes = capacity.backlogBytes();
    }

    /** @param bytes negative to give memory back */
    public void addInput(long bytes) {
        if (bytes != 0) {
            input.addAndGet(bytes);
        }
    }

    /** Like {@link #addInput}. */
    public void addOutput(long bytes) {
        if (bytes != 0 && output.addAndGet(bytes) < maxBytes && bytes < 0) {
            // Resuming all would fill the backlog again with the first of them.
            resume(2);
        }
    }

    /** Counts a small request on the heap. These have the limit to themselves, so that large ones cannot keep them out. */
    boolean tryAddSmallRequest(int bytes) {
        if (smallRequests.addAndGet(bytes) <= maxBytes) {
            return true;
        }
        removeSmallRequest(bytes);
        return false;
    }

    void removeSmallRequest(int bytes) {
        smallRequests.addAndGet(-bytes);
    }

    public long usedBytes() {
        return input.get() + output.get();
    }

    public boolean isFull() {
        return usedBytes() >= maxBytes;
    }

    public boolean isOverrun() {
        return usedBytes() >= 2 * maxBytes;
    }

    /** How long a client may hold buffers without any progress while the backlog is full. */
    public Duration patience() {
        return isOverrun() ? OVERRUN_PATIENCE : PATIENCE;
    }

    /** Whether streams may send. Input does not count, because a paused stream reads none. */
    boolean takesOutput() {
        return output.get() < maxBytes;
    }

    /** Like {@link #takesOutput}, for a stream that has sent everything, and whose last message was small. */
    boolean takesSmallOutput() {
        return output.get() < 2 * maxBytes;
    }

    /** The most that one call counts for, so that one slow client cannot pause the others. */
    long maxShareBytes() {
        return maxBytes / 2;
    }

    /** Runs the action, which must not block, some time after the backlog takes output again. */
    void pause(Runnable resume) {
        paused.add(resume);
    }

    /** Called regularly, because a resumed stream may have nothing to send, and then resumes no others. */
    void resumeIfFree() {
        if (takesSmallOutput()) {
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
