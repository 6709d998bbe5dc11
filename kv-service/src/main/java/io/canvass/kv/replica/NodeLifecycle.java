package io.canvass.kv.replica;

import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Opens the {@link NodeGate} before the web server starts, and closes it after the server has drained. The stores,
 * transport and replica are beans, so they open before any lifecycle starts and close after all have stopped.
 */
final class NodeLifecycle implements SmartLifecycle {
    /** Below both of the web server's phases, so that the server starts later and stops earlier. */
    static final int PHASE = WebServerApplicationContext.START_STOP_LIFECYCLE_PHASE - 1024;

    private final NodeGate gate;
    private volatile boolean running;

    NodeLifecycle(NodeGate gate) {
        this.gate = gate;
    }

    @Override
    public void start() {
        gate.open();
        running = true;
    }

    @Override
    public void stop() {
        gate.drain();
        running = false;
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
