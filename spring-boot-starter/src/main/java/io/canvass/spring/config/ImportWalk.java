package io.canvass.spring.config;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.canvass.client.CanvassException;
import io.canvass.spring.config.InvalidConfigException.Kind;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.util.StringUtils;

/**
 * Lets Spring Boot follow the imports of the stored files of one revision, in a scratch environment. Config Server does
 * the same, so the order is equal, and each file is loaded once. A root is a file that the application itself imports.
 * Used once, by one thread.
 */
final class ImportWalk {
    private static final int MAX_FILES = 256;
    private static final int MAX_DOCUMENTS = 1000;
    private static final int MAX_KEY_BYTES = 1024;
    private static final Pattern NOT_RELATIVE = Pattern.compile("^/|[:*\\\\\\p{Cc}]");

    private final List<Import> imports;
    private final Activation activation;
    private final List<String> names;
    private final Function<Location, Content> files;
    private final List<Location> roots;
    private final List<Roots> lists = new ArrayList<>();
    private final Set<Location> sought = new HashSet<>();
    private final Set<String> warnings = new LinkedHashSet<>();
    private int documents;
    /** The file whose conditions or imports Spring Boot has read last. */
    private Location current;

    /** The roots of one list of imports. The last one has the highest precedence. */
    record Roots(List<StoredFile> plain, List<StoredFile> ofProfiles) {}

    /** @param names the names of the files that the import of a folder reads, without profile and extension */
    ImportWalk(List<Import> imports, Activation activation, List<String> names, Function<Location, Content> files) {
        this.imports = imports;
        this.activation = activation;
        this.names = names;
        this.files = files;
        this.roots = activation.order(imports).stream().filter(root -> root.format() != Location.Format.KEYS).toList();
        this.current = roots.get(0);
        for (Location root : roots) {
            boolean plain = imports.stream().anyMatch(entry -> entry.plain().contains(root));
            // Within a list, the files of profiles outrank all plain ones.
            if (lists.isEmpty() || (!plain && !lists.get(0).plain().isEmpty())) {
                lists.add(0, new Roots(new ArrayList<>(), new ArrayList<>()));
            }
            (plain ? lists.get(0).plain() : lists.get(0).ofProfiles())
                    .add(0, new StoredFile(root, plain ? Role.ROOT : Role.PROFILE_ROOT));
        }
    }

    Roots roots(int list) {
        return lists.get(list);
    }

    Set<String> warnings() {
        return warnings;
    }

    /**
     * The active documents that rank in the place of each root. The last one has the highest precedence.
     *
     * @throws InvalidConfigException if an import is missing, malformed or not allowed
     */
    Map<Location, List<Document>> run() {
        ConfigurableEnvironment scratch = scratch();
        try {
            DocumentImport.applyTo(scratch);
        } catch (InvalidConfigException | CanvassException e) {
            throw e;
        } catch (RuntimeException | StackOverflowError e) {
            throw new InvalidConfigException(current, "has an invalid import or spring.config.activate: "
                    + Objects.requireNonNullElse(e.getMessage(), "its placeholders form a cycle"));
        }
        Map<Location, List<Document>> places = new HashMap<>();
        roots.forEach(root -> places.put(root, List.of()));
        Deque<Document> above = new ArrayDeque<>();
        for (PropertySource<?> source : scratch.getPropertySources()) {
            if (source.getSource() instanceof Document document) {
                above.addFirst(document);
            } else if (source.getSource() instanceof Location root) {
                places.put(root, List.copyOf(above));
                above.clear();
            }
        }
        return places;
    }

    /** Has the application's other sources for placeholders, above or below the stored files. */
    private ConfigurableEnvironment scratch() {
        List<Function<String, @Nullable Object>> above = new ArrayList<>();
        List<Function<String, @Nullable Object>> below = new ArrayList<>();
        List<Function<String, @Nullable Object>> side = above;
        for (PropertySource<?> source : activation.sources()) {
            if (!(source instanceof PendingImport place)) {
                side.add(source::getProperty);
                continue;
            }
            for (Location location : place.locations(imports)) {
                if (roots.contains(location)) {
                    side = below;
                } else {
                    side.add(files.apply(location).withActive(keys -> keys.conditions().isEmpty())::value);
                }
            }
        }
        ConfigurableEnvironment scratch = new AbstractEnvironment() {};
        scratch.getPropertySources().addLast(new MapPropertySource(NeighbourImport.NAME, Map.of(
                NeighbourImport.NAME, this,
                "spring.config.location", IntStream.range(0, lists.size())
                        .mapToObj(list -> NeighbourImport.NAME + ":" + list).collect(Collectors.joining(",")),
                "spring.config.on-not-found", "ignore",
                "spring.profiles.active", String.join(",", activation.profiles()),
                "spring.profiles.validate", "false",
                "spring.main.cloud-platform", activation.platform().name())));
        scratch.getPropertySources().addLast(values("above", this, above));
        scratch.getPropertySources().addLast(values("defaultProperties", this, below));
        return scratch;
    }

    private static View values(String name, Object source, List<Function<String, @Nullable Object>> sources) {
        return new View(name, source, List.of(), property ->
                sources.stream().flatMap(values -> Stream.ofNullable(values.apply(property))).findFirst().orElse(null));
    }

    private static String folder(Location file) {
        return file.key().substring(0, file.key().lastIndexOf('/') + 1);
    }

    private enum Role { ROOT, PROFILE_ROOT, NEIGHBOUR, PROFILE_NEIGHBOUR }

    final class StoredFile extends ConfigDataResource {
        private final Location file;
        private final Role role;

        private StoredFile(Location file, Role role) {
            this.file = file;
            this.role = role;
        }

        /** The existing files, with the suffix of a profile or with none, that an import of this file names. */
        List<StoredFile> resolve(ConfigDataLocation group, String suffix) {
            current = file;
            List<StoredFile> found = new ArrayList<>();
            for (ConfigDataLocation entry : group.split()) {
                List<Location> existing = existing(entry, suffix);
                if (existing.isEmpty() && suffix.isEmpty() && !entry.isOptional() && !hasFileOfProfile(entry)) {
                    throw new InvalidConfigException(file, "imports " + entry
                            + ", which was not found. Store that file, or import optional:" + entry,
                            Kind.MISSING_IMPORT, "");
                }
                existing.forEach(other ->
                        found.add(new StoredFile(other, suffix.isEmpty() ? Role.NEIGHBOUR : Role.PROFILE_NEIGHBOUR)));
            }
            return found;
        }

        private boolean hasFileOfProfile(ConfigDataLocation entry) {
            return entry.getValue().endsWith("/")
                    && activation.profiles().stream().anyMatch(profile -> !existing(entry, "-" + profile).isEmpty());
        }

        private List<Location> existing(ConfigDataLocation entry, String suffix) {
            List<Location> candidates = path(entry.getValue()).stream()
                    .flatMap(path -> entry.getValue().endsWith("/")
                            ? names.stream().flatMap(name -> Import.EXTENSIONS.stream().map(end -> path + name + end))
                            : Stream.of(path))
                    .flatMap(path -> Import.file(path, suffix).stream())
                    .filter(other -> other.key().getBytes(StandardCharsets.UTF_8).length <= MAX_KEY_BYTES).toList();
            if (candidates.isEmpty() && suffix.isEmpty()) {
                // A URL may have a password.
                String reason = "imports " + entry.getValue().replaceFirst("(?s)//.*", "//...")
                        + ", which is not the relative path of a YAML or properties file inside the imported folder";
                if (!entry.isOptional()) {
                    throw new InvalidConfigException(file, reason);
                }
                warnings.add(Messages.oneLine(file + " " + reason + ". The starter ignores this import"));
            }
            sought.addAll(candidates);
            if (sought.size() > MAX_FILES) {
                throw new InvalidConfigException(file, "brings the imports to more than " + MAX_FILES
                        + " files. The possible file of each active profile counts too");
            }
            return candidates.stream().filter(other -> !files.apply(other).isOf(Map.of())).toList();
        }

        /** Empty if the path leaves the folders of the roots. */
        private Optional<String> path(String relative) {
            String folder = folder(file);
            String rest = StringUtils.cleanPath(relative.replaceAll("/+", "/")).replaceFirst("^\\./", "");
            while (rest.startsWith("../") && !folder.isEmpty()) {
                folder = folder.substring(0, folder.lastIndexOf('/', folder.length() - 2) + 1);
                rest = rest.substring("../".length());
            }
            String path = folder + rest;
            boolean inside = !rest.startsWith("../") && roots.stream().anyMatch(root -> path.startsWith(folder(root)));
            return inside && !NOT_RELATIVE.matcher(relative).find() ? Optional.of(path) : Optional.empty();
        }

        ConfigData load() {
            List<View> views = new ArrayList<>();
            List<Document> own = files.apply(file).documents();
            if (role == Role.ROOT || role == Role.PROFILE_ROOT) {
                // Marks the lower end of the root's place, even if the file is missing.
                views.add(values(toString(), file, List.of()));
            } else {
                documents += own.size();
            }
            if (documents > MAX_DOCUMENTS) {
                throw new InvalidConfigException(
                        file, "brings the imported files to more than " + MAX_DOCUMENTS + " documents");
            }
            own.forEach(document -> views.add(view(this + " #" + views.size(), document)));
            return role == Role.ROOT || role == Role.NEIGHBOUR
                    ? new ConfigData(views, ConfigData.Option.IGNORE_PROFILES)
                    : new ConfigData(views, ConfigData.Option.IGNORE_PROFILES, ConfigData.Option.PROFILE_SPECIFIC);
        }

        private View view(String name, Document document) {
            List<String> shown = Stream.concat(document.conditions().stream(), document.imports().stream()).toList();
            return new View(name, document, shown, property -> {
                current = shown.contains(property) ? file : current;
                return document.value(property);
            });
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof StoredFile that && file.equals(that.file);
        }

        @Override
        public int hashCode() {
            return file.hashCode();
        }

        @Override
        public String toString() {
            return file + " as " + file.format();
        }
    }

    /** Has values for placeholders, and only the chosen ones of the properties on which Spring Boot acts. */
    private static final class View extends EnumerablePropertySource<Object> {
        private static final Pattern HIDDEN = Pattern.compile("spring\\.(config|profiles)\\b");

        private final List<String> shown;
        private final Function<String, @Nullable Object> values;

        View(String name, Object source, List<String> shown, Function<String, @Nullable Object> values) {
            super(name, source);
            this.shown = shown;
            this.values = values;
        }

        @Override
        public String[] getPropertyNames() {
            return shown.toArray(String[]::new);
        }

        @Override
        public @Nullable Object getProperty(String property) {
            return HIDDEN.matcher(property).lookingAt() && !shown.contains(property) ? null : values.apply(property);
        }
    }
}
