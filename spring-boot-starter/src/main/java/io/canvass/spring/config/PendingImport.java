package io.canvass.spring.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.core.env.PropertySource;

/** The place of a file, or of a whole import, until the store is read. {@link EarlyValues} has its values in the meantime. */
final class PendingImport extends PropertySource<EarlyValues> {
    private final Optional<Location> file;
    /** The suffix of the profile that this place is for, or empty. */
    private final String suffix;
    private final List<ConfigDataLocation> entries = new ArrayList<>();
    private final Map<String, Optional<Object>> answers = new HashMap<>();
    private final Set<String> askedTooEarly = new TreeSet<>();

    PendingImport(String name, Optional<Location> file, String suffix, EarlyValues early) {
        super(name + " (pending)", early);
        this.file = file;
        this.suffix = suffix;
    }

    /** Several entries may name the same file. Spring Boot gives it one place. */
    void add(ConfigDataLocation entry) {
        entries.add(entry);
    }

    List<ConfigDataLocation> entries() {
        return entries;
    }

    /** The locations of these imports that belong in this place. The first one has the highest precedence. */
    List<Location> locations(List<Import> imports) {
        return imports.stream().filter(entry -> entries.contains(entry.entry()))
                .flatMap(entry -> entry.locations().stream().filter(location -> takes(entry, location))).distinct().toList();
    }

    /** A profile that was activated after Spring Boot had read its files has no place. Its file goes with the plain one. */
    private boolean takes(Import entry, Location location) {
        String wanted = entry.suffixes().get(location);
        if (wanted != null) {
            return wanted.equals(suffix) || (suffix.isEmpty() && source.places().stream()
                    .noneMatch(place -> place.entries.contains(entry.entry()) && place.suffix.equals(wanted)));
        }
        return file.isEmpty() || file.get().equals(location) || (file.equals(Import.file(entry.entry(), ""))
                && source.places().stream().noneMatch(place -> place.file.equals(Optional.of(location))));
    }

    @Override
    public @Nullable Object getProperty(String property) {
        if (!source.isWanted(property)) {
            return null;
        }
        Optional<Imports> imports = source.hasLocalValue(property) ? Optional.empty() : source.read(entries.get(0));
        if (imports.isEmpty()) {
            askedTooEarly.add(property);
            return null;
        }
        return answers.computeIfAbsent(property, asked -> lookUp(imports.get(), asked)).orElse(null);
    }

    private Optional<Object> lookUp(Imports imports, String property) {
        return locations(imports.entries()).stream()
                .flatMap(location -> Stream.ofNullable(imports.content(location).value(property))).findFirst();
    }

    boolean wasAskedFor(String property) {
        return answers.containsKey(property) || askedTooEarly.contains(property);
    }

    /** Verifies that the values which other imports have used are those of the final settings. */
    void checkAnswers(Imports imports) {
        answers.forEach((property, answer) -> {
            // The key for an encrypted answer may have come with a later import.
            if (!Objects.equals(answer, lookUp(imports, property)) && !Secrets.isEncrypted(answer.orElse(null))) {
                throw new InvalidConfigException(entries.get(0), "has the property " + property + ", which was needed before the final value"
                        + " of canvass.nodes was known. Set canvass.nodes in the file that has the import, or as an environment variable");
            }
        });
        askedTooEarly.stream().filter(property -> lookUp(imports, property).isPresent()).forEach(property -> source.log().warn(
                entries.get(0) + " has the property " + property + ", which Spring Boot needed before the store was read."
                        + " The stored value was not used there. Set it in a local file, or as an environment variable"));
    }
}
