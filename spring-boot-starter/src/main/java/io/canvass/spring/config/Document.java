package io.canvass.spring.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginTrackedValue;

/** One document of a file, or the keys under a prefix. Immutable. */
final class Document {
    static final Document EMPTY = new Document(new Location("", Location.Format.KEYS), Map.of());

    private static final Pattern CONDITION = Pattern.compile("spring\\.config\\.activate\\.(onprofile|oncloudplatform)\\b");
    /** These decide what Spring Boot reads, and it has decided before the store is read. */
    private static final Pattern DIRECTIVE = Pattern.compile("spring\\.(config|profiles|main\\.cloudplatform)\\b");
    private static final Pattern IMPORT = Pattern.compile("(?i)spring\\.config\\.import(\\[\\d+])?");
    private static final Pattern LIST_ELEMENT = Pattern.compile("\\[\\d+].*");

    private final Location file;
    private final Map<String, Object> properties;
    private final String[] names;
    private final List<String> conditions = new ArrayList<>();
    private final List<String> imports = new ArrayList<>();
    private final List<String> unsupported = new ArrayList<>();
    private final Map<String, String> encrypted = new LinkedHashMap<>();

    Document(Location file, Map<String, Object> properties) {
        this.file = file;
        this.properties = properties;
        this.names = properties.keySet().toArray(String[]::new);
        for (String name : names) {
            String uniform = name.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "");
            if (DIRECTIVE.matcher(uniform).lookingAt()) {
                boolean isImport = file.format() != Location.Format.KEYS && IMPORT.matcher(name).matches();
                (CONDITION.matcher(uniform).lookingAt() ? conditions : isImport ? imports : unsupported).add(name);
            } else if (Secrets.isEncrypted(value(name))) {
                encrypted.put(name, String.valueOf(value(name)));
            }
        }
    }

    /** Equal for all spellings of a name, and for all elements of a list, which Spring Boot takes from one source. */
    static String group(String name) {
        return LIST_ELEMENT.matcher(name).replaceFirst("").toLowerCase(Locale.ROOT).replace("-", "").replace("_", "");
    }

    static boolean isInList(String name) {
        return LIST_ELEMENT.matcher(name).find();
    }

    /** Whether a source with this name hides the group of lower sources. A map with numbers as keys does not. */
    static boolean replaces(String name, String group) {
        Matcher element = LIST_ELEMENT.matcher(name);
        return (!element.find() || element.group().startsWith("[0]")) && group(name).equals(group);
    }

    Location file() {
        return file;
    }

    /** The {@code {cipher}} values, by name. */
    Map<String, String> encrypted() {
        return encrypted;
    }

    /** The new values keep the place and the origin of the old ones. */
    Document with(Map<String, String> values) {
        if (values.isEmpty()) {
            return this;
        }
        Map<String, Object> replaced = new LinkedHashMap<>(properties);
        values.forEach((name, value) -> replaced.put(name, OriginTrackedValue.of(value, origin(name))));
        return new Document(file, replaced);
    }

    /** The names of the properties with which a file imports others. */
    List<String> imports() {
        return imports;
    }

    /** Always the same array, because Spring Boot compares it with the previous one for each property that it looks up. */
    String[] names() {
        return names;
    }

    /** The names of the properties that say when this document applies. */
    List<String> conditions() {
        return conditions;
    }

    List<String> unsupported() {
        return unsupported;
    }

    @Nullable Object value(String name) {
        Object value = properties.get(name);
        Object plain = value instanceof OriginTrackedValue tracked ? tracked.getValue() : value;
        if (plain instanceof String text) {
            Trial.current().ifPresent(trial -> trial.read(text));
        }
        return plain;
    }

    @Nullable Origin origin(String name) {
        return Origin.from(properties.get(name));
    }
}
