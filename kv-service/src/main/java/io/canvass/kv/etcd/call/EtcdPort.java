package io.canvass.kv.etcd.call;

import java.util.Objects;

import io.canvass.kv.config.KvProperties;
import org.springframework.stereotype.Component;

/** The number of the etcd port. With {@code kv.etcd.port=0}, it is 0 until the port is open. Thread-safe. */
@Component
public final class EtcdPort {
    private volatile int port;

    EtcdPort(KvProperties settings) {
        port = Objects.requireNonNullElse(settings.etcd().port(), 0);
    }

    public int port() {
        return port;
    }

    public void opened(int bound) {
        port = bound;
    }
}
