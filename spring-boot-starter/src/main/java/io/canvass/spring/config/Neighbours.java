package io.canvass.spring.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

import org.springframework.boot.context.properties.bind.Binder;

/**
 * The files that stored files import. They have no property sources of their own: each of their documents joins the
 * {@link Content} of the location in whose place it ranks. So a change can add and reorder imports. Thread-safe.
 */
final class Neighbours {
    private final List<String> names;
    private final Activation activation;
    private final Map<Location, Content> parsed = new ConcurrentHashMap<>();

    Neighbours(Binder binder, Activation activation) {
        this.names = Stream.concat(Stream.of("application"), Import.applicationNames(binder).stream())
                .distinct().toList();
        this.activation = activation;
    }

    /**
     * A snapshot with exactly the files that the imports lead to, also the missing ones. It ends at an invalid file.
     *
     * @param reader reads a file that the snapshot lacks, at the snapshot's revision
     */
    Snapshot complete(List<Import> imports, Snapshot snapshot, Function<Location, Map<String, String>> reader) {
        List<Location> own = Imports.locations(imports);
        Map<Location, Map<String, String>> texts = new HashMap<>(snapshot.texts());
        texts.keySet().retainAll(own);
        try {
            walk(imports, file -> own.contains(file) ? snapshot.of(file) : texts.computeIfAbsent(
                    file, absent -> snapshot.texts().containsKey(file) ? snapshot.of(file) : reader.apply(file)))
                    .ifPresent(ImportWalk::run);
        } catch (InvalidConfigException e) {
            // The same failure comes again when the result is parsed.
        }
        parsed.keySet().retainAll(texts.keySet());
        return new Snapshot(snapshot.cluster(), texts);
    }

    /**
     * The active documents in the place of each location.
     *
     * @param warnings gets the optional imports that the starter ignores
     * @throws InvalidConfigException if a file cannot be read, chooses profiles, or has a missing or forbidden import
     */
    Map<Location, Content> parse(List<Import> imports, Snapshot snapshot, Consumer<String> warnings) {
        Map<Location, Content> own = new HashMap<>();
        List<Location> locations = Imports.locations(imports);
        locations.forEach(location -> own.put(location, parse(location, snapshot.of(location))));
        Map<Location, Content> contents = activation.apply(imports, own);
        walk(imports, snapshot::of).ifPresent(walk -> {
            walk.run().forEach((root, documents) ->
                    contents.put(root, Objects.requireNonNull(own.get(root)).withDocuments(documents)));
            walk.warnings().forEach(warnings);
        });
        for (Document document : Content.ranked(locations, contents)) {
            if (!document.unsupported().isEmpty()) {
                throw new InvalidConfigException(document.file(), "has " + String.join(", ", document.unsupported())
                        + ", which cannot take effect from the store. Move it to a local file. A stored file can have"
                        + " spring.config.import, spring.config.activate.on-profile and on-cloud-platform",
                        InvalidConfigException.Kind.UNSUPPORTED, document.unsupported().get(0));
            }
        }
        return contents;
    }

    private Content parse(Location location, Map<String, String> texts) {
        return parsed.compute(
                location, (same, known) -> known != null && known.isOf(texts) ? known : Content.parse(location, texts));
    }

    private Optional<ImportWalk> walk(List<Import> imports, Function<Location, Map<String, String>> texts) {
        Function<Location, Content> files = file -> parse(file, texts.apply(file));
        return Imports.locations(imports).stream().map(files).anyMatch(Neighbours::hasImports)
                ? Optional.of(new ImportWalk(imports, activation, names, files)) : Optional.empty();
    }

    private static boolean hasImports(Content content) {
        return content.documents().stream().anyMatch(document -> !document.imports().isEmpty());
    }
}
