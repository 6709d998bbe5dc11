package io.canvass.kv.node.config;

import java.util.stream.Stream;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

/** Binds settings without an application. */
public final class TestSettings {
    private TestSettings() {}

    /**
     * Returns settings with limits that are small enough for tests to reach.
     *
     * @param overrides settings without the {@code kv.} prefix, such as {@code request.max-rate=1}
     */
    public static KvProperties small(String... overrides) {
        Stream<String> small = Stream.of(
                "value.max-size=64KB", "stream.max-open=2", "raft.election-timeout=100ms", "raft.heartbeat-interval=10ms",
                "watch.max-streams=70", "watch.buffer-size=64KB", "watch.buffer-revisions=256", "watch.max-buffered-size=1MB",
                "watch.progress-interval=200ms");
        return of(Stream.concat(small, Stream.of(overrides)).toArray(String[]::new));
    }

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
