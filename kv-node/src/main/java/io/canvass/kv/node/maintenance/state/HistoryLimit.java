package io.canvass.kv.node.maintenance.state;

import java.time.Duration;
import java.util.Optional;

import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.store.CompactionPolicy;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.util.unit.DataSize;

/** The limits of {@code kv.history}, and whether a {@link DiskShortage} may shorten the history. */
public final class HistoryLimit {
    /** History may exceed its revision limit by 1/STEPS before it is compacted. */
    private static final long STEPS = 100;

    /** By default, older history is kept only while all history fits in {@link #SMALL_BYTES}. */
    private static final Duration RECENT = Duration.ofHours(1);

    static final long SMALL_BYTES = 128L << 20;

    private final CompactionPolicy policy;
    private final Optional<DataSize> maxSize;
    private final boolean yields;

    HistoryLimit(CompactionPolicy policy, Optional<DataSize> maxSize, boolean yields) {
        this.policy = policy;
        this.maxSize = maxSize;
        this.yields = yields;
    }

    /** @param settings shows whether a retention is configured, which counts even if it equals the default */
    public static HistoryLimit of(KvProperties.History history, Binder settings) {
        long ageMillis = history.maxAge().toMillis();
        long step = history.maxRevisions() / STEPS;
        boolean hasAge = isSet("kv.history.max-age", settings);
        CompactionPolicy policy = hasAge
                ? new CompactionPolicy(ageMillis, history.maxRevisions(), step)
                : new CompactionPolicy(ageMillis, history.maxRevisions(), step, RECENT.toMillis(), SMALL_BYTES);
        boolean retention = hasAge || isSet("kv.history.max-revisions", settings);
        Optional<DataSize> maxSize = Optional.ofNullable(history.maxSize());
        return new HistoryLimit(policy, maxSize, maxSize.isPresent() || !retention);
    }

    /** The limits on age and revisions. */
    CompactionPolicy policy() {
        return policy;
    }

    private static boolean isSet(String name, Binder settings) {
        return !settings.bind(name, String.class).orElse("").isEmpty();
    }

    /** Before compression; {@link Long#MAX_VALUE} unless it is configured. */
    long maxBytes() {
        return maxSize.map(DataSize::toBytes).orElse(Long.MAX_VALUE);
    }

    /** False if a retention is configured without a size. */
    boolean yieldsToDisks() {
        return yields;
    }

    /** How many times a disk's spare space the history may take. A configured size is lowered only as a last resort. */
    double timesSpare() {
        return maxSize.isPresent() ? 2 : 1.0 / 3;
    }
}
