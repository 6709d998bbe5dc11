package io.canvass.kv.node.service;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;

/** What one request holds, and what must end with it. Release actions run without this lock. Thread-safe. */
final class Holdings {
    // Guarded by this. Null while empty, because most requests hold nothing.
    private @Nullable Map<Part, Held> held;
    private @Nullable List<Runnable> endings;
    private boolean closed;

    /** What a request gives back when it parks. */
    enum Part {
        BODY,
        LOG,
        RESULT,
        RESPONSE,
        REVISION,
        QUEUE_PLACE,
        THREAD,
        TURN
    }

    record Held(long bytes, Runnable release) {}

    /** Runs the action when the request ends, or now if it has ended. */
    void onClose(Runnable action) {
        synchronized (this) {
            if (!closed) {
                if (endings == null) {
                    endings = new ArrayList<>(4);
                }
                endings.add(action);
                return;
            }
        }
        action.run();
    }

    /** Returns false, and releases the part, if the request has ended. */
    boolean hold(Part part, long bytes, Runnable release) {
        synchronized (this) {
            if (!closed) {
                if (held == null) {
                    held = new EnumMap<>(Part.class);
                }
                held.put(part, new Held(bytes, release));
                return true;
            }
        }
        release.run();
        return false;
    }

    synchronized boolean holds(Part part) {
        return held != null && held.containsKey(part);
    }

    synchronized long bytesOf(Part part) {
        Held found = held == null ? null : held.get(part);
        return found == null ? 0 : found.bytes();
    }

    synchronized @Nullable Held take(Part part) {
        return held == null ? null : held.remove(part);
    }

    void release(Part part) {
        Held found = take(part);
        if (found != null) {
            found.release().run();
        }
    }

    void releaseAll() {
        Map<Part, Held> all;
        synchronized (this) {
            all = held;
            held = null;
        }
        if (all != null) {
            all.values().forEach(part -> part.release().run());
        }
    }

    /** Gives everything back, and ends the request's waits. A second call does nothing. */
    void close() {
        List<Runnable> actions;
        synchronized (this) {
            closed = true;
            actions = endings;
            endings = null;
        }
        releaseAll();
        if (actions != null) {
            actions.forEach(Runnable::run);
        }
    }
}
