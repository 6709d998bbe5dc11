package io.canvass.kv.server.tomcat;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToDoubleFunction;

import io.canvass.kv.http.error.ProblemReplies;
import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.server.tomcat.connection.BoundedEndpoint;
import io.canvass.kv.server.tomcat.connection.HandshakeQueue;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.apache.catalina.connector.Connector;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.stereotype.Component;
import org.springframework.util.function.SingletonSupplier;

/** Applies the node's {@link Capacity} to Tomcat's ports, and reports what the HTTP port uses. */
@Component
final class PortLimits implements MeterBinder {
    /** The management port's limit of active requests. The endpoint adds its spare threads. */
    private static final int MANAGEMENT_REQUESTS = 4;

    private static final long MANAGEMENT_SLOW_CLIENT_BYTES = 1 << 20;

    private static final int MANAGEMENT_STREAMS = 10;
    private static final int MOST_SPARE_FILES = 1024;

    private final Capacity capacity;
    private final ObjectProvider<MeterRegistry> meters;
    private final SingletonSupplier<ProblemReplies> replies;
    private final Map<String, Counter> refusals = new ConcurrentHashMap<>();
    private volatile @Nullable BoundedEndpoint api;

    PortLimits(
            ObjectProvider<Capacity> capacity, KvProperties properties, ObjectProvider<MeterRegistry> meters,
            ObjectProvider<ProblemReplies> replies) {
        this.replies = SingletonSupplier.of(() -> replies.getObject());
        this.capacity = capacity.getIfAvailable(() -> Capacity.of(properties));
        this.meters = meters;
    }

    void limitApi(Connector connector) {
        int spareFiles = Math.clamp(capacity.files().clients() - (long) capacity.connections(), 0, MOST_SPARE_FILES);
        api = limit(connector, capacity.connections(), capacity.activeRequests(), capacity.slowClientBytes(), spareFiles, capacity.http2Streams());
    }

    void limitManagement(Connector connector) {
        limit(connector, capacity.files().management(), MANAGEMENT_REQUESTS, MANAGEMENT_SLOW_CLIENT_BYTES, 0, MANAGEMENT_STREAMS);
    }

    private BoundedEndpoint limit(Connector connector, int connections, int requests, long slowClientBytes, int spareFiles, int streams) {
        OpenHttp11Protocol http = (OpenHttp11Protocol) connector.getProtocolHandler();
        http.servedBy(connector);
        // A cached processor has its buffers, so it costs as much as an active request.
        http.setProcessorCache(Math.min(http.getProcessorCache() < 0 ? requests : http.getProcessorCache(), requests / 2));
        int allowed = http.getMaxConnections() < 0 ? connections : Math.min(http.getMaxConnections(), connections);
        http.lendingEndpoint().limit(
                new BoundedEndpoint.Limits(allowed, requests, slowClientBytes, spareFiles, streams), this::count, replies::obtain);
        return http.lendingEndpoint();
    }

    /** Runs on the thread that accepts connections, where a bean lookup for each would be too slow. */
    private void count(String limit) {
        if (!refusals.containsKey(limit)) {
            meters.ifAvailable(registry -> refusals.put(limit, registry.counter("kv.limit.refusals", "limit", limit)));
        }
        Optional.ofNullable(refusals.get(limit)).ifPresent(Counter::increment);
    }

    int connections() {
        BoundedEndpoint endpoint = api;
        return endpoint == null ? 0 : endpoint.openConnections();
    }

    Duration longestHandshakeWait() {
        BoundedEndpoint endpoint = api;
        return endpoint == null ? Duration.ZERO : endpoint.handshakes().longestWait();
    }

    long slowClientBytes() {
        BoundedEndpoint endpoint = api;
        return endpoint == null ? 0 : endpoint.slowClientBytes();
    }

    private static ToDoubleFunction<PortLimits> handshakes(ToDoubleFunction<HandshakeQueue> value) {
        return ports -> {
            BoundedEndpoint endpoint = ports.api;
            return endpoint == null ? 0 : value.applyAsDouble(endpoint.handshakes());
        };
    }

    private void countHandshakes(MeterRegistry registry, String outcome, ToDoubleFunction<HandshakeQueue> count) {
        FunctionCounter.builder("kv.http.handshakes", this, handshakes(count))
                .tag("outcome", outcome)
                .description("TLS handshakes that the HTTP port answered, or whose clients left before their turn")
                .register(registry);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("kv.http.connections", this, PortLimits::connections)
                .description("Open connections on the HTTP port")
                .register(registry);
        Gauge.builder("kv.http.slow.clients", this, PortLimits::slowClientBytes)
                .baseUnit("bytes")
                .description("Memory held for incomplete headers, and for output that clients have not taken")
                .register(registry);
        countHandshakes(registry, "answered", HandshakeQueue::answered);
        countHandshakes(registry, "abandoned", HandshakeQueue::abandoned);
        FunctionCounter.builder("kv.http.handshake.wait", this, handshakes(HandshakeQueue::waitedSeconds))
                .baseUnit("seconds")
                .description("Time that TLS handshakes on the HTTP port waited for their turn")
                .register(registry);
        Gauge.builder("kv.http.handshake.queue", this, handshakes(HandshakeQueue::size))
                .description("Connections to the HTTP port that wait for their TLS handshake")
                .register(registry);
    }
}
