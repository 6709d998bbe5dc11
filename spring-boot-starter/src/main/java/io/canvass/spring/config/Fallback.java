package io.canvass.spring.config;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;

/** Saves a prefix's last valid configuration to a file, so that the application can start while the store is down. */
final class Fallback {
    static final String SETTING = "canvass.config.fallback-dir";

    private final @Nullable Path folder;
    private final String name;

    Fallback(Binder binder, String prefix) {
        this.folder = binder.bind(SETTING, String.class).map(Path::of).orElse(null);
        this.name = URLEncoder.encode(prefix, StandardCharsets.UTF_8) + ".properties";
    }

    Optional<Map<String, String>> read() throws IOException {
        if (folder == null || !Files.exists(folder.resolve(name))) {
            return Optional.empty();
        }
        Properties saved = new Properties();
        try (InputStream in = Files.newInputStream(folder.resolve(name))) {
            saved.load(in);
        }
        return Optional.of(saved.stringPropertyNames().stream().collect(Collectors.toMap(key -> key, saved::getProperty)));
    }

    void write(Map<String, String> keys) throws IOException {
        if (folder == null) {
            return;
        }
        Properties saved = new Properties();
        saved.putAll(keys);
        // The configuration may contain secrets. createTempFile makes the file readable only by its owner.
        Path partial = Files.createTempFile(Files.createDirectories(folder), "canvass", ".tmp");
        try {
            try (FileOutputStream out = new FileOutputStream(partial.toFile())) {
                saved.store(out, null);
                out.getFD().sync();
            }
            Files.move(partial, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(partial);
        }
    }
}
