package io.canvass.raft.runtime;

import java.util.concurrent.ScheduledExecutorService;

import io.canvass.raft.storage.RaftStore;
import io.canvass.raft.transport.Transport;

/** Lets tests outside this package replace a node's clocks and threads and observe its core's steps. */
public abstract class VirtualHost implements Host {
    @Override
    public ScheduledExecutorService newLoop(String name) {
        return new VirtualLoop(this, name, this::nanoTime);
    }

    @Override
    public void execute(Runnable task) {
        newThread("task", task).start();
    }

    /** Like {@link RaftNode#start}, but on this host. */
    protected final <R> RaftNode<R> startNode(
            RaftNodeConfig config,
            RaftStore store,
            Transport transport,
            StateMachine<R> machine,
            RaftListener listener) {
        return RaftNode.start(config, store, transport, machine, listener, this);
    }
}
