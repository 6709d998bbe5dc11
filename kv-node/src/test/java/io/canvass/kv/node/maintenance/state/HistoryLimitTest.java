package io.canvass.kv.node.maintenance.state;

import java.time.Duration;
import java.util.Map;

import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.store.CompactionPolicy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

import static org.assertj.core.api.Assertions.assertThat;

class HistoryLimitTest {
    @ParameterizedTest
    @CsvSource({"KV_HISTORY_MAXAGE, 1h", "KV_HISTORY_MAX_AGE, 30d", "KV_HISTORY_MAXREVISIONS, 1000000"})
    void aConfiguredRetentionIsShortenedOnlyIfTheSizeIsConfiguredToo(String name, String value) {
        assertThat(limit(Map.of(name, value)).yieldsToDisks()).isFalse();
        HistoryLimit sized = limit(Map.of(name, value, "KV_HISTORY_MAXSIZE", "30MB"));
        assertThat(sized.yieldsToDisks()).isTrue();
        assertThat(sized.maxBytes()).isEqualTo(30 << 20);
    }

    @Test
    void aConfiguredAgeKeepsHistoryOfAnySize() {
        assertThat(limit(Map.of("KV_HISTORY_MAXAGE", "30d")).policy())
                .isEqualTo(new CompactionPolicy(Duration.ofDays(30).toMillis(), 1_000_000, 10_000));
    }

    @Test
    void anIntervalOrAnEmptyValueIsNoRetention() {
        assertThat(limit(Map.of("KV_HISTORY_INTERVAL", "1s", "KV_HISTORY_MAXAGE", "")).yieldsToDisks()).isTrue();
    }

    private static HistoryLimit limit(Map<String, Object> variables) {
        StandardEnvironment environment = new StandardEnvironment();
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        environment.getPropertySources().replace(name, new SystemEnvironmentPropertySource(name, variables));
        Binder binder = Binder.get(environment);
        return HistoryLimit.of(binder.bindOrCreate("kv.history", KvProperties.History.class), binder);
    }
}
