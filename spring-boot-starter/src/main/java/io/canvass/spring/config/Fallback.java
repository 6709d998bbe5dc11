package io.canvass.spring.config;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;

/** Saves each location's last valid keys to a file, so that the application can start without a usable store. */
final class Fallback {
    static final String SETTING = "canvass.config.fallback-dir";
    static final String EMPTY_CLUSTER = "The store has none of the imported keys, and the fallback copy may be from another cluster."
            + " Load the configuration into the store, or delete the copy in " + SETTING + " and restart the application.";

    /** The copy's first line, which is a comment. A stored copy may lack it. */
    private static final Pattern HEADER = Pattern.compile("#cluster=(\\S*) profiles=(\\S*) nodes=(\\S*)");

    private final @Nullable Path folder;
    private final String profiles;
    private final List<String> nodes;
    private final Map<Location, Copy> written = new HashMap<>();

    /** @param cluster URL-encoded, or empty if it is unknown */
    private record Copy(String cluster, Map<String, String> texts) {}

    Fallback(Binder binder, Activation activation, List<String> nodes) {
        this.folder = binder.bind(SETTING, String.class).map(Path::of).orElse(null);
        this.profiles = encode(String.join(",", activation.profiles()));
        this.nodes = nodes.stream().map(Fallback::encode).toList();
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private static Path file(Path folder, Location location) {
        return folder.resolve(encode(location.key()) + ".properties");
    }

    /** The saved locations of those imports whose copy is complete. */
    Snapshot read(List<Import> imports) {
        Map<Location, Map<String, String>> texts = new HashMap<>();
        for (Import entry : imports) {
            Map<Location, Map<String, String>> saved = new HashMap<>();
            entry.locations().forEach(location -> read(location).ifPresent(copy -> saved.put(location, copy.texts())));
            if (saved.size() == entry.locations().size()) {
                texts.putAll(saved);
            }
        }
        return new Snapshot(Optional.empty(), texts);
    }

    /** Empty if the location has no copy. */
    Map<String, String> texts(Location location) {
        return read(location).map(Copy::texts).orElseGet(Map::of);
    }

    /** The copy, if the store is empty and may not be the cluster that the copy is from. */
    Optional<Snapshot> inPlaceOf(Snapshot store, List<Import> imports) {
        if (!store.isEmpty()) {
            return Optional.empty();
        }
        Optional<String> cluster = store.cluster().map(Fallback::encode);
        boolean foreign = Imports.locations(imports).stream().flatMap(location -> read(location).stream())
                .anyMatch(copy -> !copy.texts().isEmpty() && !cluster.equals(Optional.of(copy.cluster())));
        return foreign ? Optional.of(read(imports)).filter(copy -> !copy.isEmpty()) : Optional.empty();
    }

    /** Ignores a copy that was made with other profiles from other nodes, such as a development cluster. */
    private Optional<Copy> read(Location location) {
        if (folder == null || !Files.exists(file(folder, location))) {
            return Optional.empty();
        }
        try {
            String text = Files.readString(file(folder, location), StandardCharsets.ISO_8859_1);
            Matcher header = HEADER.matcher(text);
            boolean described = header.lookingAt();
            if (described && !header.group(2).equals(profiles) && Collections.disjoint(nodes, List.of(header.group(3).split(",", -1)))) {
                return Optional.empty();
            }
            Properties saved = new Properties();
            saved.load(new StringReader(text));
            return Optional.of(new Copy(described ? header.group(1) : "", location.withoutState(
                    saved.stringPropertyNames().stream()
                            .filter(location::contains).collect(Collectors.toMap(key -> key, saved::getProperty)))));
        } catch (IOException | IllegalArgumentException e) {
            // A damaged copy is no copy, and the next write replaces it.
            return Optional.empty();
        }
    }

    /** Called by one thread. */
    void write(Snapshot snapshot) throws IOException {
        if (folder == null) {
            return;
        }
        for (Location location : snapshot.texts().keySet()) {
            Copy copy = new Copy(snapshot.cluster().map(Fallback::encode).orElse(""), snapshot.of(location));
            Copy previous = written.get(location);
            if (!copy.equals(previous)) {
                Path file = file(folder, location);
                // A new cluster is filled key by key, and its first key must not destroy the only complete copy.
                if (Optional.ofNullable(previous).or(() -> read(location))
                        .filter(old -> !old.texts().isEmpty() && !old.cluster().equals(copy.cluster())).isPresent() && Files.exists(file)) {
                    Files.copy(file, Path.of(file + ".replaced"), StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.COPY_ATTRIBUTES);
                }
                write(copy, Files.createDirectories(folder), file);
                written.put(location, copy);
            }
        }
    }

    private void write(Copy copy, Path directory, Path file) throws IOException {
        Properties saved = new Properties();
        saved.putAll(copy.texts());
        // The configuration may contain secrets. createTempFile makes the file readable only by its owner.
        Path partial = Files.createTempFile(directory, "canvass", ".tmp");
        try {
            try (FileOutputStream out = new FileOutputStream(partial.toFile())) {
                saved.store(out, "cluster=" + copy.cluster() + " profiles=" + profiles + " nodes=" + String.join(",", nodes));
                out.getFD().sync();
            }
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(partial);
        }
    }
}
