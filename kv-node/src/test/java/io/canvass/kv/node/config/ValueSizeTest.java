package io.canvass.kv.node.config;

import java.util.Map;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ValueSizeTest {
    @ParameterizedTest
    @CsvSource({"kv.raft.max-uncommitted-size, 1MB", "kv.forward.max-in-flight-size, 1535KB"})
    void aLimitBelowTheLargestValueIsRefusedByName(String setting, String size) {
        Binder binder =
                new Binder(new MapConfigurationPropertySource(Map.of("kv.request.max-size", "1MB", setting, size)));
        assertThatThrownBy(() -> binder.bindOrCreate(KvProperties.PREFIX, KvProperties.class))
                .rootCause().hasMessageContainingAll("kv.value.max-size", setting);
    }
}
