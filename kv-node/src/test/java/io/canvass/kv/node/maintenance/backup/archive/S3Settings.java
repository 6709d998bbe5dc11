package io.canvass.kv.node.maintenance.backup.archive;

import java.util.stream.Stream;

import io.canvass.kv.node.config.KvProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

/** Binds the settings below {@code kv.backup.s3}, as a node does. */
final class S3Settings {
    private S3Settings() {}

    /** @param settings each as {@code name=value}. A later one wins */
    static KvProperties.S3 of(String... settings) {
        MapConfigurationPropertySource source = new MapConfigurationPropertySource();
        Stream.of(settings).map(setting -> setting.split("=", 2)).forEach(pair -> source.put("s3." + pair[0], pair[1]));
        return new Binder(source).bindOrCreate("s3", KvProperties.S3.class);
    }

    static S3Access access(String... settings) {
        return new S3Access(of(settings), "");
    }
}
