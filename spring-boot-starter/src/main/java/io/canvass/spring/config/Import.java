package io.canvass.spring.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.canvass.spring.config.Location.Format;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.properties.bind.Binder;

/**
 * One entry of {@code spring.config.import}.
 *
 * @param locations the first one has the highest precedence
 */
record Import(ConfigDataLocation entry, List<Location> locations) {
    private static final String APPLICATION = "{application}";
    /** A key with the extension of a file, or with Spring Boot's hint for a name without one, as in {@code data[.yaml]}. */
    private static final Pattern FILE = Pattern.compile("(?is)(.+)(?:(\\.(?:ya?ml|properties))|\\[(\\.(?:ya?ml|properties))])");

    static Import of(ConfigDataLocation entry, Binder binder, List<String> profiles) {
        String path = entry.getNonPrefixedValue(Location.SCHEME);
        Matcher file = FILE.matcher(path);
        Format format = Format.KEYS;
        String stem = path;
        String extension = "";
        if (file.matches()) {
            format = format(file);
            stem = file.group(1);
            extension = file.group(2) == null ? "" : file.group(2);
        } else if (!path.endsWith("/")) {
            throw new IllegalArgumentException("spring.config.import contains the invalid location \"" + entry
                    + "\". A key prefix must end with a slash, as in canvass:app/, and a file with .yaml, .yml or .properties");
        }
        List<Location> locations = new ArrayList<>();
        for (String name : List.of("application", binder.bind("spring.application.name", String.class).orElseGet(() -> "application"))) {
            locations.add(new Location(stem.replace(APPLICATION, name) + extension, format));
            for (String profile : profiles) {
                if (stem.contains(APPLICATION + "/")) {
                    locations.add(new Location(stem.replace(APPLICATION, name + "," + profile) + extension, format));
                } else if (format != Format.KEYS) {
                    locations.add(new Location(stem.replace(APPLICATION, name) + "-" + profile + extension, format));
                }
            }
        }
        Collections.reverse(locations);
        return new Import(entry, locations.stream().distinct().toList());
    }

    /** The entry's file with this suffix, unless the entry is a prefix or depends on the application's name. */
    static Optional<Location> file(ConfigDataLocation entry, String suffix) {
        return Optional.of(FILE.matcher(entry.getNonPrefixedValue(Location.SCHEME)))
                .filter(file -> file.matches() && !file.group(1).contains(APPLICATION))
                .map(file -> new Location(file.group(1) + suffix + Objects.requireNonNullElse(file.group(2), ""), format(file)));
    }

    private static Format format(Matcher file) {
        return file.group().substring(file.end(1)).toLowerCase(Locale.ROOT).contains("properties") ? Format.PROPERTIES : Format.YAML;
    }

    /** Whether the import fails if none of its locations has a key. A single prefix may be empty, and filled later. */
    boolean needsKeys() {
        return !entry.isOptional() && (locations.size() > 1 || locations.get(0).format() != Format.KEYS);
    }

    boolean isEmptyIn(Map<Location, Content> contents) {
        return locations.stream().flatMap(location -> Stream.ofNullable(contents.get(location)))
                .allMatch(Content::isEmpty);
    }

    @Override
    public String toString() {
        return entry.getValue();
    }
}
