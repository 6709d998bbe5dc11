package io.canvass.kv.node.service;

import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

import io.canvass.proto.kv.v1.Refused.Reason;
import io.canvass.proto.kv.v1.Result;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

/** Counts the writes of this node's clients that were replayed or refused because of their idempotency key. Thread-safe. */
public final class RetryMeters implements MeterBinder {
    private final LongAdder replays = new LongAdder();
    private final Map<Reason, LongAdder> refusals = new EnumMap<>(Reason.class);

    public RetryMeters() {
        List.of(Reason.IDEMPOTENCY_KEY_REUSED, Reason.RESULT_DISCARDED, Reason.DEADLINE_PASSED, Reason.SINCE_UNKNOWN,
                        Reason.PART_TOO_EARLY, Reason.PART_TOO_LATE)
                .forEach(reason -> refusals.put(reason, new LongAdder()));
    }

    void count(Result result) {
        LongAdder refused = refusals.get(result.getRefused().getReason());
        if (refused != null) {
            refused.increment();
        } else if (result.getReplayed()) {
            replays.increment();
        }
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        FunctionCounter.builder("kv.idempotency.replays", replays, LongAdder::sum)
                .description("Retries that got a stored result")
                .register(registry);
        refusals.forEach((reason, count) -> FunctionCounter.builder("kv.idempotency.refusals", count, LongAdder::sum)
                .description("Writes refused so that none is applied twice or out of order. A client causes since_unknown"
                        + " when it asks for the time")
                .tag("reason", reason.name().toLowerCase(Locale.ROOT))
                .register(registry));
    }
}
