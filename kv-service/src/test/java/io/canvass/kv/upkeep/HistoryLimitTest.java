package io.canvass.kv.upkeep;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

import io.canvass.kv.config.KvProperties;
import io.canvass.kv.store.CompactionPolicy;
import io.canvass.proto.kv.v1.DiskSpace;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

import static org.assertj.core.api.Assertions.assertThat;

class HistoryLimitTest {
    private static final DiskSpace ROOMY = disk(10_000, 9000);
    private static final DiskSpace LOW = disk(10_000, 0);

    @Test
    void theDefaultIsAFifthOfTheSmallestDisk() {
        assertThat(limit(Map.of()).on(Map.of("kv-1", ROOMY, "kv-2", disk(5000, 4000)))).hasValueSatisfying(limit -> {
            assertThat(limit.bytes()).isEqualTo(1000L << 20);
            assertThat(limit.why()).contains("kv-2", "kv.history.max-size");
        });
    }

    @Test
    void aConfiguredSizeReplacesTheFifth() {
        assertThat(megabytes(Map.of("KV_HISTORY_MAXSIZE", "3000MB"), ROOMY)).hasValue(3000L);
        assertThat(megabytes(Map.of("KV_HISTORY_MAXSIZE", "30MB"), ROOMY)).hasValue(30L);
    }

    @ParameterizedTest
    @CsvSource({"1000, 2000", "999, 1998", "100, 200", "0, 1"})
    void theLimitShrinksBeforeTheReserveIsReached(long spareMegabytes, long limitMegabytes) {
        assertThat(megabytes(Map.of(), disk(10_000, spareMegabytes))).hasValue(limitMegabytes);
    }

    @ParameterizedTest
    @CsvSource({"KV_HISTORY_MAXAGE, 1h", "KV_HISTORY_MAX_AGE, 30d", "KV_HISTORY_MAXREVISIONS, 1000000"})
    void aConfiguredRetentionIsShortenedOnlyIfTheSizeIsConfiguredToo(String name, String value) {
        assertThat(megabytes(Map.of(name, value), ROOMY)).isEmpty();
        assertThat(megabytes(Map.of(name, value), LOW)).isEmpty();
        assertThat(megabytes(Map.of(name, value, "KV_HISTORY_MAXSIZE", "30MB"), ROOMY)).hasValue(30L);
        assertThat(megabytes(Map.of(name, value, "KV_HISTORY_MAXSIZE", "30MB"), LOW)).hasValue(1L);
    }

    @Test
    void aConfiguredAgeKeepsHistoryOfAnySize() {
        assertThat(limit(Map.of("KV_HISTORY_MAXAGE", "30d")).policy())
                .isEqualTo(new CompactionPolicy(Duration.ofDays(30).toMillis(), 1_000_000, 10_000));
    }

    @Test
    void anIntervalOrAnEmptyValueIsNoRetention() {
        assertThat(megabytes(Map.of("KV_HISTORY_INTERVAL", "1s", "KV_HISTORY_MAXAGE", ""), ROOMY)).hasValue(2000L);
    }

    @Test
    void withoutAMeasuredDiskOnlyAConfiguredSizeApplies() {
        assertThat(limit(Map.of()).on(Map.of())).isEmpty();
        assertThat(limit(Map.of("KV_HISTORY_MAXSIZE", "30MB")).on(Map.of())).isPresent();
    }

    /** The limit in a cluster whose second member has this disk. */
    private static Optional<Long> megabytes(Map<String, Object> variables, DiskSpace disk) {
        return limit(variables).on(Map.of("kv-1", ROOMY, "kv-2", disk)).map(limit -> limit.bytes() >> 20);
    }

    private static HistoryLimit limit(Map<String, Object> variables) {
        StandardEnvironment environment = new StandardEnvironment();
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        environment.getPropertySources().replace(name, new SystemEnvironmentPropertySource(name, variables));
        Binder binder = Binder.get(environment);
        return HistoryLimit.of(binder.bindOrCreate("kv.history", KvProperties.History.class), binder);
    }

    private static DiskSpace disk(long totalMegabytes, long spareMegabytes) {
        return DiskSpace.newBuilder().setTotalBytes(totalMegabytes << 20).setSpareBytes(spareMegabytes << 20).build();
    }
}
