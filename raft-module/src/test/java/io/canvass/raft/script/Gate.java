package io.canvass.raft.script;

import java.util.concurrent.locks.LockSupport;

import org.jspecify.annotations.Nullable;

/** Blocks a node's thread until a script command releases it. */
final class Gate {
    private @Nullable Thread waiting;

    void await() {
        waiting = Thread.currentThread();
        while (waiting != null) {
            LockSupport.park(this);
        }
    }

    boolean isAwaited() {
        return waiting != null;
    }

    /** Lets the waiting thread continue on its next turn. */
    void open() {
        Thread thread = waiting;
        waiting = null;
        LockSupport.unpark(thread);
    }
}
