package io.canvass.kv.node.config;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

/** Binds settings without an application. */
public final class TestSettings {
    private TestSettings() {}

    /** @param settings each as {@code name=value}, without the prefix; a later one replaces an earlier one */
    public static KvProperties of(String... settings) {
        MapConfigurationPropertySource source = new MapConfigurationPropertySource();
        for (String setting : settings) {
            String[] pair = setting.split("=", 2);
            source.put("kv." + pair[0], pair[1]);
        }
        return new Binder(source).bindOrCreate(KvProperties.PREFIX, KvProperties.class);
    }
}
