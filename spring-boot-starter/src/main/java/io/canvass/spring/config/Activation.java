package io.canvass.spring.config;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * Asks Spring Boot which documents apply. Boot processes them in a scratch environment, among the sources that it had loaded when it
 * came to their place at startup. It reads no file and no other import again.
 *
 * @param profiles the active profiles, or else the default ones. The last one has the highest precedence
 */
record Activation(List<String> profiles, CloudPlatform platform, List<LoadOrder.Stage> stages) {
    static Activation of(ConfigurableEnvironment environment, LoadOrder order) {
        String[] active = environment.getActiveProfiles();
        return new Activation(
                List.of(active.length > 0 ? active : environment.getDefaultProfiles()),
                Objects.requireNonNullElse(CloudPlatform.getActive(environment), CloudPlatform.NONE),
                order.stages(environment.getPropertySources().stream()
                        .filter(source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source)).toList()));
    }

    /** Whether Boot looked for this property in the store while it loaded the local files. */
    boolean wasNeededEarly(String property) {
        return stages.stream().flatMap(stage -> stage.places().stream()).anyMatch(place -> place.wasAskedFor(property));
    }

    /** The local sources and the places of the imports. The first one has the highest precedence. */
    List<PropertySource<?>> sources() {
        return stages.isEmpty() ? List.of() : stages.get(stages.size() - 1).loaded();
    }

    /** The locations in the order of their property sources. The first one has the highest precedence. */
    List<Location> order(List<Import> imports) {
        return sources().stream()
                .filter(PendingImport.class::isInstance).map(PendingImport.class::cast)
                .flatMap(place -> place.locations(imports).stream()).distinct().toList();
    }

    /** @throws InvalidConfigException if Spring Boot refuses a document's condition */
    Map<Location, Content> apply(List<Import> imports, Map<Location, Content> contents) {
        Map<Location, Content> decided = new HashMap<>();
        for (LoadOrder.Stage stage : stages) {
            List<Location> due = stage.places().stream().flatMap(place -> place.locations(imports).stream())
                    .filter(location -> !decided.containsKey(location)).distinct().toList();
            boolean conditional = due.stream().anyMatch(location -> Objects.requireNonNull(contents.get(location)).hasConditions());
            Predicate<Document> active = conditional ? ask(batch(stage, imports, contents, decided)) : document -> true;
            due.forEach(location -> decided.put(location, Objects.requireNonNull(contents.get(location)).withActive(active)));
        }
        return decided;
    }

    private static DocumentImport.Batch batch(
            LoadOrder.Stage stage, List<Import> imports, Map<Location, Content> contents, Map<Location, Content> decided) {
        DocumentImport.Batch batch = new DocumentImport.Batch();
        Set<Location> added = new HashSet<>();
        for (PropertySource<?> source : stage.loaded()) {
            if (!(source instanceof PendingImport place)) {
                batch.addValues(source::getProperty);
                continue;
            }
            for (Location location : place.locations(imports)) {
                if (decided.containsKey(location)) {
                    batch.addValues(decided.get(location)::value);
                } else if (added.add(location)) {
                    batch.addDocuments(location, Objects.requireNonNull(contents.get(location)).documents());
                }
            }
        }
        return batch;
    }

    private Predicate<Document> ask(DocumentImport.Batch batch) {
        try {
            return batch.process(profiles, platform);
        } catch (RuntimeException | StackOverflowError e) {
            // Boot overflows its stack if the conditions of two documents refer to each other's values.
            throw new InvalidConfigException(batch.conditional().stream().map(Location::toString).collect(Collectors.joining(" or ")),
                    "has an invalid spring.config.activate: " + Objects.requireNonNullElse(e.getMessage(), "its placeholders form a cycle"));
        }
    }
}
