package io.canvass.spring.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.spring.config.Location.Format;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;

/**
 * One entry of {@code spring.config.import}.
 *
 * @param locations the first one has the highest precedence
 * @param suffixes for a folder of files, the suffix of each file's profile, such as {@code -prod}. Otherwise empty
 * @param plain the locations that belong to no profile
 */
record Import(ConfigDataLocation entry, List<Location> locations, Map<Location, String> suffixes, Set<Location> plain) {
    private static final String APPLICATION = "{application}";
    /** The last one has the highest precedence, as in Spring Boot. */
    static final List<String> EXTENSIONS = List.of(".yaml", ".yml", ".properties");
    /** A key with the extension of a file, or with Spring Boot's hint for a name without one, as in {@code data[.yaml]}. */
    private static final Pattern FILE = Pattern.compile("(?is)(.+)(?:(\\.(?:ya?ml|properties))|\\[(\\.(?:ya?ml|properties))])");

    static Import of(ConfigDataLocation entry, Binder binder, List<String> profiles) {
        String path = entry.getNonPrefixedValue(Location.SCHEME);
        if (isFolder(entry)) {
            return ofFolder(entry, path.substring(0, path.length() - 1), binder, profiles);
        }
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
                    + "\". A key prefix must end with a slash, as in canvass:app/, and a file with .yaml, .yml"
                    + " or .properties. A folder of files ends with /*, as in canvass:config/*");
        }
        List<Location> locations = new ArrayList<>();
        Set<Location> plain = new HashSet<>();
        for (String name : List.of("application", binder.bind("spring.application.name", String.class).orElseGet(() -> "application"))) {
            locations.add(new Location(stem.replace(APPLICATION, name) + extension, format));
            plain.add(locations.get(locations.size() - 1));
            for (String profile : profiles) {
                if (stem.contains(APPLICATION + "/")) {
                    locations.add(new Location(stem.replace(APPLICATION, name + "," + profile) + extension, format));
                } else if (format != Format.KEYS) {
                    locations.add(new Location(stem.replace(APPLICATION, name) + "-" + profile + extension, format));
                }
            }
        }
        Collections.reverse(locations);
        return new Import(entry, locations.stream().distinct().toList(), Map.of(), plain);
    }

    static boolean isFolder(ConfigDataLocation entry) {
        return ("/" + entry.getNonPrefixedValue(Location.SCHEME)).endsWith("/*");
    }

    /** Config Server lets Spring Boot read the folder, with the names "application" and those of its client. */
    private static Import ofFolder(ConfigDataLocation entry, String folder, Binder binder, List<String> profiles) {
        List<String> own = applicationNames(binder);
        List<String> stems = own.stream().map(name -> folder.replace(APPLICATION, name))
                .flatMap(path -> Stream.concat(Stream.of("application"), own.stream()).map(name -> path + name))
                .toList();
        Map<Location, String> suffixes = new LinkedHashMap<>();
        for (String suffix : Stream.concat(Stream.of(""), profiles.stream().map(profile -> "-" + profile)).toList()) {
            for (String stem : stems) {
                for (String extension : EXTENSIONS) {
                    Format format = extension.equals(".properties") ? Format.PROPERTIES : Format.YAML;
                    suffixes.putIfAbsent(new Location(stem + suffix + extension, format), suffix);
                }
            }
        }
        List<Location> locations = new ArrayList<>(suffixes.keySet());
        Collections.reverse(locations);
        return new Import(entry, locations, suffixes,
                locations.stream().filter(file -> "".equals(suffixes.get(file))).collect(Collectors.toSet()));
    }

    static List<String> applicationNames(Binder binder) {
        return Stream.of("spring.cloud.config.name", "spring.application.name")
                .map(setting -> binder.bind(setting, Bindable.listOf(String.class)).orElseGet(List::of))
                .filter(names -> !names.isEmpty()).findFirst().orElse(List.of("application"));
    }

    /** The prefix that is watched for a location. In a folder, files that differ only in extension share it. */
    String watched(Location location) {
        String key = location.key();
        return suffixes.isEmpty() ? key : key.substring(0, key.lastIndexOf('.') + 1);
    }

    /** The entry's file with this suffix, unless the entry is a prefix or depends on the application's name. */
    static Optional<Location> file(ConfigDataLocation entry, String suffix) {
        return file(entry.getNonPrefixedValue(Location.SCHEME), suffix);
    }

    static Optional<Location> file(String path, String suffix) {
        return Optional.of(FILE.matcher(path))
                .filter(file -> file.matches() && !file.group(1).contains(APPLICATION))
                .map(file -> new Location(file.group(1) + suffix + Objects.requireNonNullElse(file.group(2), ""), format(file)));
    }

    private static Format format(Matcher file) {
        return file.group().substring(file.end(1)).toLowerCase(Locale.ROOT).contains("properties") ? Format.PROPERTIES : Format.YAML;
    }

    boolean isMissingIn(Snapshot snapshot) {
        return !entry.isOptional() && locations.stream().map(snapshot::of).allMatch(Map::isEmpty);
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
