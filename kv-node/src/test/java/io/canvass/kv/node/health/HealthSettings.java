package io.canvass.kv.node.health;

import java.util.Map;

import io.canvass.kv.node.config.KvProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

/** Settings with the default election timeout of 1 s and the default {@code stuck-limit} of 30 s. */
final class HealthSettings {
    static final KvProperties DEFAULTS = with(Map.of());

    private HealthSettings() {}

    static KvProperties with(Map<String, String> settings) {
        return new Binder(new MapConfigurationPropertySource(settings))
                .bindOrCreate(KvProperties.PREFIX, KvProperties.class);
    }
}
