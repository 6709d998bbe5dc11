package io.canvass.kv.node.service;

import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.security.Caller;
import io.canvass.kv.node.security.SharedBudget;
import io.canvass.kv.store.KvQueries.RangePage;
import io.canvass.kv.store.model.RangeQuery;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.stereotype.Component;

/** Admits reads that stream a whole range page by page, and ends them when the node stops. Thread-safe. */
@Component
public final class RangeScans implements ApplicationListener<ContextClosedEvent> {
    private static final String LIMIT_PROPERTY = "kv.stream.max-open";

    private final GuardedQueries queries;
    private final int maxOpen;
    final SharedBudget places;
    private volatile boolean stopping;

    RangeScans(GuardedQueries queries, KvProperties settings, ObjectProvider<MeterRegistry> registry) {
        this.queries = queries;
        maxOpen = settings.stream().maxOpen();
        places = new SharedBudget(maxOpen);
        registry.ifAvailable(meters -> Gauge.builder("kv.stream.open", this, RangeScans::open)
                .description("Ranges and exports that are being streamed")
                .register(meters));
    }

    /** Runs before the web server waits for requests in progress. */
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        stop();
    }

    /** Refuses every further page. */
    public void stop() {
        stopping = true;
    }

    /** The number of scans that are not closed. */
    public int open() {
        return places.used();
    }

    /**
     * Begins a scan. Pass the read barrier first, and close the result once.
     *
     * @throws Refusal if too many scans are open
     */
    public Scan begin() {
        Caller caller = SharedBudget.currentCaller();
        if (!places.tryTake(caller, 1)) {
            throw Refusal.of(Refusal.Kind.OVERLOADED, maxOpen + " ranges are being streamed from this node, which is the limit ("
                            + LIMIT_PROPERTY + "). Nothing was read. Retry later, use another node, or read in pages.")
                    .ofLimit(LIMIT_PROPERTY, maxOpen);
        }
        return new Scan(caller);
    }

    /** One admitted scan. */
    public final class Scan implements AutoCloseable {
        private final Caller caller;

        private Scan(Caller caller) {
            this.caller = caller;
        }

        /** @throws Refusal if the node is stopping, or as {@link GuardedQueries#range} does */
        public RangePage page(RangeQuery query) {
            if (stopping) {
                throw Refusal.of(Refusal.Kind.DRAINING,
                        "This node is stopping, so the response is incomplete. Send the request to another node.");
            }
            return queries.range(query);
        }

        @Override
        public void close() {
            places.release(caller, 1);
        }
    }
}
