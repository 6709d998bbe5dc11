package io.canvass.kv.server.tomcat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.micrometer.core.instrument.MeterRegistry;
import org.apache.catalina.connector.Connector;

/**
 * Closes connections whose request headers take too long to arrive. Tomcat limits only each pause, so a client could keep a
 * connection for days by sending an occasional byte. A background thread checks periodically.
 */
public final class HeaderTimeouts implements AutoCloseable {
    /** The tag value in {@code kv.limit.refusals}. */
    static final String LIMIT = "kv.request.head-timeout";

    private static final long MOST_MILLIS_BETWEEN_LOOKS = 1000;
    private static final int LOOKS_PER_LIMIT = 4;

    private final Duration limit;
    private final MeterRegistry registry;
    private final List<Connector> connectors = new CopyOnWriteArrayList<>();
    private final GuardedScheduler executor = new GuardedScheduler("kv-slow-heads");

    /** @param limit the time from the first to the last header byte; the connection closes at most a second after that */
    public HeaderTimeouts(Duration limit, MeterRegistry registry) {
        this.limit = limit;
        this.registry = registry;
    }

    /** Called for each connector before it starts. */
    void watch(Connector connector) {
        connectors.add(connector);
    }

    public void start() {
        long millis = Math.clamp(limit.toMillis() / LOOKS_PER_LIMIT, 1, MOST_MILLIS_BETWEEN_LOOKS);
        var _ = executor.scheduleWithFixedDelay(this::look, millis, millis, TimeUnit.MILLISECONDS);
    }

    public void look() {
        for (Connector connector : connectors) {
            if (connector.getProtocolHandler() instanceof OpenHttp11Protocol http) {
                int ended = http.endHeadsOlderThan(limit);
                if (ended > 0) {
                    // As with the other limits, the counter appears only after the first refusal.
                    registry.counter("kv.limit.refusals", "limit", LIMIT).increment(ended);
                }
            }
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
