package io.canvass.kv.etcd.call;

import io.canvass.kv.node.service.Outages;
import org.springframework.stereotype.Component;

/**
 * Closes the etcd port until the node has caught up after its start, and while it cannot serve. etcd's clients ignore
 * readiness, and avoid a node only if they cannot connect to it. Thread-safe, and never blocks.
 */
@Component
public final class Shedding {

    private final Outages node;
    private volatile boolean on = true;

    Shedding(Outages node) {
        this.node = node;
    }

    /** Asks the node again, and returns whether to shed. Call it a few times a second. */
    public boolean refresh() {
        boolean now = !node.hasCaughtUp() || node.cannotServe().isPresent();
        on = now;
        return now;
    }

    /** Cheap while the node serves. Otherwise it asks again, so that a node that reports ready refuses no client. */
    public boolean isOn() {
        return on && refresh();
    }
}
