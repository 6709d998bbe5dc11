package io.canvass.spring.config;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.context.config.Profiles;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;

/** Hands documents that are in memory to Spring Boot's processing of configuration, for {@link Activation}. */
final class DocumentImport implements ConfigDataLocationResolver<DocumentImport.Batch>, ConfigDataLoader<DocumentImport.Batch> {
    /** The location, and the property whose value is the batch. */
    private static final String NAME = "canvass-documents";

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.getValue().equals(NAME);
    }

    @Override
    public List<Batch> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return List.of();
    }

    @Override
    public List<Batch> resolveProfileSpecific(ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        return List.of(context.getBinder().bind(NAME, Batch.class).get());
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, Batch batch) {
        return new ConfigData(batch.views, ConfigData.Option.IGNORE_IMPORTS, ConfigData.Option.IGNORE_PROFILES);
    }

    static void applyTo(ConfigurableEnvironment scratch) {
        // The overloads that take a resource loader have other signatures in Spring Boot 3.
        ClassLoader previous = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(Batch.class.getClassLoader());
        try {
            ConfigDataEnvironmentPostProcessor.applyTo(scratch);
        } finally {
            Thread.currentThread().setContextClassLoader(previous);
        }
    }

    /** Each addition ranks below the earlier ones. */
    static final class Batch extends ConfigDataResource {
        private final Deque<View> views = new ArrayDeque<>();
        private final Set<Location> conditional = new LinkedHashSet<>();
        /** The values since the last document with a condition. They share a view, because Boot's work grows with each one. */
        private List<Function<String, @Nullable Object>> run = new ArrayList<>();

        /** Adds values for placeholders only. */
        void addValues(Function<String, @Nullable Object> values) {
            List<Function<String, @Nullable Object>> shared = run;
            if (shared.isEmpty()) {
                views.addFirst(new View("values " + views.size(), Document.EMPTY,
                        name -> shared.stream().flatMap(source -> Stream.ofNullable(source.apply(name))).findFirst().orElse(null)));
            }
            shared.add(values);
        }

        void addDocuments(Location location, List<Document> documents) {
            for (int i = documents.size() - 1; i >= 0; i--) {
                Document document = documents.get(i);
                if (document.conditions().isEmpty()) {
                    addValues(document::value);
                } else {
                    views.addFirst(new View(CanvassPropertySource.name(location, i), document, document::value));
                    conditional.add(location);
                    run = new ArrayList<>();
                }
            }
        }

        Set<Location> conditional() {
            return conditional;
        }

        /** Returns which documents Spring Boot has activated. */
        Predicate<Document> process(List<String> profiles, CloudPlatform platform) {
            ConfigurableEnvironment scratch = new AbstractEnvironment() {};
            scratch.setDefaultProfiles(profiles.toArray(String[]::new));
            scratch.getPropertySources().addFirst(new MapPropertySource(NAME, Map.of(
                    NAME, this, "spring.config.location", NAME,
                    "spring.main.cloud-platform", platform.name(), "spring.profiles.validate", "false")));
            applyTo(scratch);
            Set<Object> active = new HashSet<>();
            scratch.getPropertySources().forEach(source -> active.add(source.getSource()));
            return document -> document.conditions().isEmpty() || active.contains(document);
        }

        @Override
        public String toString() {
            return Location.SCHEME;
        }
    }

    /** Has a document's conditions, and no other property on which Spring Boot would act. */
    private static final class View extends EnumerablePropertySource<Document> {
        private static final Pattern HIDDEN = Pattern.compile("spring\\.(config\\b|profiles($|\\[))");

        private final Function<String, @Nullable Object> values;

        View(String name, Document document, Function<String, @Nullable Object> values) {
            super(name, document);
            this.values = values;
        }

        @Override
        public String[] getPropertyNames() {
            return source.conditions().toArray(String[]::new);
        }

        @Override
        public @Nullable Object getProperty(String property) {
            return HIDDEN.matcher(property).lookingAt() && !source.conditions().contains(property) ? null : values.apply(property);
        }
    }
}
