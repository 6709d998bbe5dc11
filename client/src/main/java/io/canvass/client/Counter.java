package io.canvass.client;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** A number in the store. Additions are atomic. Immutable. */
public final class Counter {
    private final CanvassClient client;
    private final String name;
    private final Map<String, Object> options;

    Counter(CanvassClient client, String name, Map<String, Object> options) {
        this.client = client;
        this.name = name;
        this.options = options;
    }

    /** Sets the minimum. An addition that would go below it fails with {@code out-of-range}. */
    public Counter min(long min) {
        return with("min", min);
    }

    /** Sets the maximum. An addition that would exceed it fails with {@code out-of-range}. */
    public Counter max(long max) {
        return with("max", max);
    }

    /** If an addition creates the counter, the counter is deleted after this time. An existing counter keeps its expiry. */
    public Counter ttl(Duration ttl) {
        return with("ttl", Durations.text(ttl));
    }

    private Counter with(String option, Object value) {
        Map<String, Object> more = new LinkedHashMap<>(options);
        more.put(option, value);
        return new Counter(client, name, more);
    }

    /**
     * Adds to the counter, which begins at 0.
     *
     * @return the sum
     */
    public long add(long amount) {
        return Results.await(() -> client.blocking().add(this, amount));
    }

    /** The value; 0 before the first addition. */
    public long get() {
        return client.get(name).map(entry -> Long.parseLong(entry.text())).orElse(0L);
    }

    Request request(long amount) {
        Map<String, Object> body = new LinkedHashMap<>(options);
        body.put("add", amount);
        return Request.of("POST", Names.counterPath(name)).json(body);
    }
}
