package io.canvass.spring.config;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginTrackedValue;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;

/**
 * The documents of one location at one revision, in the order of their file. Those of the {@link Neighbours} that rank
 * in its place are among them. Only the active documents are decrypted. Immutable.
 */
final class Content {
    static final Content EMPTY = new Content(Map.of(), List.of(), List.of());

    private final Map<String, String> texts;
    private final List<Document> documents;
    private final List<Document> active;

    private Content(Map<String, String> texts, List<Document> documents, List<Document> active) {
        this.texts = texts;
        this.documents = documents;
        this.active = active;
    }

    /**
     * No document of the result is active yet.
     *
     * @throws InvalidConfigException if the location is a file that cannot be read
     */
    static Content parse(Location location, Map<String, String> texts) {
        String file = texts.get(location.key());
        List<Map<String, Object>> documents = location.format() == Location.Format.KEYS ? List.of(ofKeys(location.key(), texts))
                : file == null ? List.of() : ConfigFile.parse(location, file);
        return new Content(texts, documents.stream().map(found -> new Document(location, found)).toList(), List.of());
    }

    /** Under {@code app/}, the key {@code app/shop/color} is the property {@code shop.color}. */
    private static Map<String, Object> ofKeys(String prefix, Map<String, String> texts) {
        Map<String, Object> properties = new TreeMap<>();
        // Sorted, so that all instances resolve a conflict between a.b and a/b in the same way.
        new TreeMap<>(texts).forEach((key, text) -> {
            // Consul and its tools store folders as keys.
            if (!key.endsWith("/") || !text.isBlank()) {
                properties.put(key.substring(prefix.length()).replace('/', '.'), OriginTrackedValue.of(trim(text), new Key(key)));
            }
        });
        return properties;
    }

    /** Editors and {@code echo} end a single line with a line break. Text of several lines, such as a certificate, keeps it. */
    private static String trim(String text) {
        if (text.isEmpty() || text.indexOf('\n') != text.length() - 1) {
            return text;
        }
        return text.substring(0, text.length() - (text.endsWith("\r\n") ? 2 : 1));
    }

    private record Key(String key) implements Origin {
        @Override
        public String toString() {
            return Location.SCHEME + Messages.oneLine(key);
        }
    }

    boolean isOf(Map<String, String> others) {
        return texts.equals(others);
    }

    List<Document> documents() {
        return documents;
    }

    boolean hasConditions() {
        return documents.stream().anyMatch(document -> !document.conditions().isEmpty());
    }

    /** Leaves out empty documents. Adding one changes no property, so it must not move the others to other sources. */
    Content withActive(Predicate<Document> isActive) {
        List<Document> chosen = documents.stream().filter(document -> document.names().length > 0).filter(isActive).toList();
        return chosen.equals(active) ? this : new Content(texts, documents, chosen);
    }

    /** Has these documents in place of its own, and all are active. */
    Content withDocuments(List<Document> others) {
        return new Content(texts, others, List.of()).withActive(document -> true);
    }

    /** Replaces each active document. */
    Content map(UnaryOperator<Document> replacement) {
        List<Document> replaced = active.stream().map(replacement).toList();
        return replaced.equals(active) ? this : new Content(texts, documents, replaced);
    }

    /** The active documents. In both lists, the first element has the highest precedence. */
    static List<Document> ranked(List<Location> order, Map<Location, Content> contents) {
        List<Document> ranked = new ArrayList<>();
        for (Location location : order) {
            int top = ranked.size();
            contents.getOrDefault(location, EMPTY).active.forEach(document -> ranked.add(top, document));
        }
        return ranked;
    }

    /** The document from which each {@link Document#group} comes. */
    static Map<String, Document> winners(List<Location> order, Map<Location, Content> contents) {
        Map<String, Document> winners = new HashMap<>();
        ranked(order, contents).forEach(document ->
                Stream.of(document.names()).forEach(name -> winners.putIfAbsent(Document.group(name), document)));
        return winners;
    }

    /** The documents by the file or prefix that stores them, wherever they rank. The results have no texts. */
    static Map<Location, Content> byFile(List<Location> locations, Map<Location, Content> contents) {
        Map<Location, Content> files = new LinkedHashMap<>();
        Function<Location, Content> of = file -> files.computeIfAbsent(
                file, absent -> new Content(Map.of(), new ArrayList<>(), new ArrayList<>()));
        for (Location location : locations) {
            Content content = contents.getOrDefault(location, EMPTY);
            content.documents.forEach(document -> of.apply(document.file()).documents.add(document));
            content.active.forEach(document -> of.apply(document.file()).active.add(document));
        }
        return files;
    }

    /** Shows this active document in the location's first source. */
    Content startingWith(int index) {
        List<Document> shown = new ArrayList<>(active);
        shown.set(0, active.get(index));
        return new Content(texts, documents, shown);
    }

    Document active(int index) {
        return index < active.size() ? active.get(index) : Document.EMPTY;
    }

    /** An empty location has a source too, which keeps its place. */
    int sourceCount() {
        return Math.max(1, active.size());
    }

    long propertyCount() {
        return active.stream().flatMap(document -> Stream.of(document.names())).distinct().count();
    }

    /** Whether no active document has more than its conditions. */
    boolean isEmpty() {
        return active.stream().allMatch(document -> document.names().length == document.conditions().size());
    }

    /** The value that a placeholder with exactly this name finds. */
    @Nullable Object value(String name) {
        return active.stream().flatMap(document -> Stream.ofNullable(document.value(name))).reduce((earlier, later) -> later).orElse(null);
    }

    /** The names of the properties that were added, changed, deleted or moved. */
    Set<String> differences(Content other) {
        if (active.equals(other.active)) {
            return Set.of();
        }
        Set<String> names = differences(values(), other.values());
        names.addAll(differences(positions(names), other.positions(names)));
        return Set.copyOf(names);
    }

    static Set<String> differences(Map<String, ?> one, Map<String, ?> other) {
        return Stream.concat(one.keySet().stream(), other.keySet().stream())
                .filter(name -> !Objects.equals(one.get(name), other.get(name))).collect(Collectors.toCollection(HashSet::new));
    }

    private MultiValueMap<String, Object> values() {
        MultiValueMap<String, Object> values = new LinkedMultiValueMap<>();
        active.forEach(document -> Stream.of(document.names()).forEach(name -> values.add(name, comparable(document.value(name)))));
        return values;
    }

    private MultiValueMap<String, Integer> positions(Set<String> skipped) {
        MultiValueMap<String, Integer> positions = new LinkedMultiValueMap<>();
        int position = 0;
        for (Document document : active) {
            List<String> names = Stream.of(document.names()).filter(name -> !skipped.contains(name)).toList();
            for (String name : names) {
                positions.add(name, position++);
            }
            // The end of a document counts too, because it ends a list.
            position += names.isEmpty() ? 0 : 1;
        }
        return positions;
    }

    /** YAML's binary values are arrays, which have no equals method. */
    static Object comparable(@Nullable Object value) {
        return value instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : Objects.requireNonNullElse(value, "");
    }
}
