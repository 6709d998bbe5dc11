package io.canvass.spring.config;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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
    static final String SETTING = "canvass.config.follow-imports";

    private final boolean followed;
    private final List<String> names;
    private final Activation activation;
    private final Map<Location, Content> parsed = new ConcurrentHashMap<>();

    Neighbours(Binder binder, Activation activation) {
        this.followed = binder.bind(SETTING, Boolean.class).orElseGet(() -> false);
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
        if (!followed) {
            return snapshot;
        }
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
     * @param warnings gets what the files have, and the starter ignores
     * @throws InvalidConfigException if a file cannot be read, or one of its imports is missing or not allowed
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
        Content.byFile(locations, contents).forEach((file, content) -> ignored(file, content).ifPresent(warnings));
        for (Document document : Content.ranked(locations, contents)) {
            Stream.of(document.names()).filter(name -> Secrets.isQuoted(document.value(name)))
                    .forEach(name -> warnings.accept(Messages.oneLine(document.file() + " has quotes around the"
                            + " {cipher} value of " + name + ", so it is not decrypted. Only YAML needs them")));
        }
        return contents;
    }

    private Content parse(Location location, Map<String, String> texts) {
        return parsed.compute(
                location, (same, known) -> known != null && known.isOf(texts) ? known : Content.parse(location, texts));
    }

    private Optional<ImportWalk> walk(List<Import> imports, Function<Location, Map<String, String>> texts) {
        Function<Location, Content> files = file -> parse(file, texts.apply(file));
        return followed && Imports.locations(imports).stream().map(files).anyMatch(Neighbours::hasImports)
                ? Optional.of(new ImportWalk(imports, activation, names, files)) : Optional.empty();
    }

    private static boolean hasImports(Content content) {
        return content.documents().stream().anyMatch(document -> !document.imports().isEmpty());
    }

    private Optional<String> ignored(Location file, Content content) {
        Set<String> properties = new LinkedHashSet<>();
        content.documents().forEach(document -> properties.addAll(document.unsupported()));
        if (followed) {
            content.documents().forEach(document -> document.imports().forEach(properties::remove));
        }
        if (properties.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Messages.oneLine(file + " has " + String.join(", ", properties))
                + ", which the starter ignores. "
                + (!followed && hasImports(content) ? "To import other stored files, set " + SETTING + "=true. " : "")
                + "Set profiles and other imports in a local file."
                + " A stored document can have spring.config.activate.on-profile and on-cloud-platform");
    }
}
