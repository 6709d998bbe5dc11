package io.canvass.kv.etcd.call;

import java.util.Objects;
import java.util.function.IntConsumer;

import io.canvass.kv.node.config.KvProperties;
import org.springframework.stereotype.Component;

/** The number of the etcd port. With {@code kv.etcd.port=0}, it is 0 until the port is open. Thread-safe. */
@Component
public final class EtcdPort {
    private volatile int port;
    private volatile IntConsumer waiting = _ -> {};

    EtcdPort(KvProperties settings) {
        port = Objects.requireNonNullElse(settings.etcd().port(), 0);
    }

    public int port() {
        return port;
    }

    /** Passes the number to the action, now or when the port is open. Call it while the node's beans are created. */
    public void whenKnown(IntConsumer action) {
        if (port == 0) {
            waiting = waiting.andThen(action);
        } else {
            action.accept(port);
        }
    }

    public void opened(int bound) {
        port = bound;
        waiting.accept(bound);
    }
}
