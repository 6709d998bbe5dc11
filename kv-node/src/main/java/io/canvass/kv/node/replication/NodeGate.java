package io.canvass.kv.node.replication;

import java.util.Optional;
import java.util.function.Supplier;

import io.canvass.kv.node.replication.ReplicationException.Reason;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Tracks whether this node accepts requests. It opens before the web server starts, and closes after the server has drained. The
 * stores, transport and replica are beans, so they open earlier and close later. Thread-safe.
 */
public final class NodeGate implements SmartLifecycle {
    private volatile State state = State.STARTING;
    private volatile String whyNoMember = "";
    private volatile Supplier<Optional<String>> whyNoClients = Optional::empty;

    /** The node passes through these states in order. */
    public enum State {
        STARTING,
        OPEN,
        DRAINING
    }

    public State state() {
        return state;
    }

    /** Whether this node has left its cluster. It then rejects requests in every state. */
    public boolean isRemoved() {
        return !whyNoMember.isEmpty();
    }

    /** A sentence without a full stop that says why the node has left its cluster; empty if it has not. */
    public String whyRemoved() {
        return whyNoMember;
    }

    /** Permanently marks this node as removed. */
    public void remove() {
        remove("This node was removed from its cluster");
    }

    /**
     * Permanently marks this node as removed.
     *
     * @param why a sentence without a full stop
     */
    public void remove(String why) {
        whyNoMember = why;
    }

    /** @param why is asked for each request, so it must be cheap */
    public void refuseClientsWhile(Supplier<Optional<String>> why) {
        whyNoClients = why;
    }

    /** Why this node refuses all use of the store, but still serves operators. A sentence without a full stop. */
    public Optional<String> whyClientsAreRefused() {
        return whyNoClients.get();
    }

    /** Why this node rejects requests; empty if it accepts them. */
    public Optional<ReplicationException> refusal() {
        if (isRemoved()) {
            return Optional.of(new ReplicationException(Reason.REMOVED, whyRemoved()));
        }
        return switch (state) {
            case OPEN -> Optional.empty();
            case STARTING -> Optional.of(new ReplicationException(Reason.STARTING, "This node is starting"));
            case DRAINING -> Optional.of(new ReplicationException(Reason.DRAINING, "This node is stopping"));
        };
    }

    @Override
    public void start() {
        state = State.OPEN;
    }

    @Override
    public void stop() {
        state = State.DRAINING;
    }

    @Override
    public boolean isRunning() {
        return state == State.OPEN;
    }

    @Override
    public int getPhase() {
        return WebServerApplicationContext.START_STOP_LIFECYCLE_PHASE - 1024;
    }
}
