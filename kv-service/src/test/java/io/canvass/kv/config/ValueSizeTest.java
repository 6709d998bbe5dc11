package io.canvass.kv.config;

import java.util.Map;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

import static org.assertj.core.api.Assertions.assertThat;

class ValueSizeTest {
    @ParameterizedTest
    @CsvSource({
        "kv.raft.max-uncommitted-size, 1MB, 1024", "kv.forward.max-in-flight-size, 1535KB, 1024", "kv.forward.max-in-flight-size, 1536KB, 1536"
    })
    void settingsThatFitOnlyTheEarlierDefaultStayValid(String setting, String size, long kilobytes) {
        Binder binder = new Binder(new MapConfigurationPropertySource(Map.of("kv.request.max-size", "1MB", setting, size)));
        assertThat(binder.bindOrCreate(KvProperties.PREFIX, KvProperties.class).value().maxSize().toKilobytes()).isEqualTo(kilobytes);
    }
}
