package io.canvass.spring.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;

/** Replaces the pending imports with the store's properties. Each {@link SpringApplication} has one instance. */
final class ImportListener implements ApplicationListener<SpringApplicationEvent>, Ordered {
    private volatile Optional<Imports> imports = Optional.empty();
    private volatile boolean readEarly;

    static Optional<ImportListener> of(SpringApplication application) {
        return application.getListeners().stream().filter(ImportListener.class::isInstance).map(ImportListener.class::cast).findFirst();
    }

    /** @param application null in a refresh of Spring Cloud that comes before the application has started */
    static ImportListener register(@Nullable SpringApplication application) {
        Optional<ImportListener> registered = Optional.ofNullable(application).flatMap(ImportListener::of);
        ImportListener listener = registered.orElseGet(ImportListener::new);
        if (application != null && registered.isEmpty()) {
            // The application has replaced the listeners of spring.factories.
            application.addListeners(listener);
        }
        return listener;
    }

    Optional<Imports> imports() {
        return imports;
    }

    /** After all environment post-processors. The store may configure logging. */
    @Override
    public int getOrder() {
        return LoggingApplicationListener.DEFAULT_ORDER - 1;
    }

    /** Reads the imports as soon as all files are read, so that other post-processors see the values. */
    void afterConfigFiles(ConfigurableEnvironment environment) {
        List<PendingImport> pending = pending(environment);
        if (isRefresh(environment)) {
            // Spring Cloud's refresh reads all configuration into a new environment. The store may be down or invalid by now.
            pending.forEach(place -> fill(place, imports.orElseGet(Imports::none), environment.getPropertySources()));
        } else if (!pending.isEmpty()
                && !Binder.get(environment).bind("canvass.nodes", Bindable.listOf(String.class)).orElseGet(List::of).stream()
                        .allMatch(node -> node.isBlank() || node.contains("${"))) {
            imports = read(environment);
            readEarly = true;
        }
    }

    void beforeSpringCloud(ConfigurableEnvironment environment) {
        imports.filter(found -> !isRefresh(environment))
                .ifPresent(found -> new CipherCheck(found, environment).beforeSpringCloud());
    }

    private static boolean isRefresh(ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .noneMatch(ConfigurationPropertySources::isAttachedConfigurationPropertySource);
    }

    @Override
    public void onApplicationEvent(SpringApplicationEvent event) {
        if (event instanceof ApplicationEnvironmentPreparedEvent prepared) {
            // A later post-processor may have set the nodes.
            if (!readEarly) {
                imports = read(prepared.getEnvironment());
            }
            readEarly = false;
            imports.ifPresent(found -> found.reads().startBegins());
            if (event.getSpringApplication().getListeners().stream().anyMatch(LogLevelsListener.class::isInstance)) {
                imports.ifPresent(found -> found.logLevels().defer());
            }
        } else if (event instanceof ApplicationContextInitializedEvent initialized) {
            imports.ifPresent(found -> initialized.getApplicationContext().getBeanFactory().registerSingleton(Imports.BEAN, found));
        } else if (event instanceof ApplicationStartedEvent) {
            imports.ifPresent(found -> found.reads().startEnds());
        }
    }

    static Optional<Imports> read(ConfigurableEnvironment environment) {
        List<PendingImport> pending = pending(environment);
        Binder binder = Binder.get(environment);
        if (pending.isEmpty() || !ImportReader.isEnabled(binder)) {
            pending.forEach(place -> environment.getPropertySources().remove(place.getName()));
            return Optional.empty();
        }
        Map<String, ConfigDataLocation> entries = new LinkedHashMap<>();
        pending.stream().flatMap(place -> place.entries().stream())
                .forEach(entry -> entries.merge(entry.getValue(), entry, (first, again) -> first.isOptional() ? again : first));
        EarlyValues early = pending.get(0).getSource();
        Imports imports = new ImportReader(binder, Activation.of(environment, early.order()), early.log())
                .read(List.copyOf(entries.values()));
        for (PendingImport place : pending) {
            place.checkAnswers(imports);
            fill(place, imports, environment.getPropertySources());
        }
        return Optional.of(imports);
    }

    private static List<PendingImport> pending(ConfigurableEnvironment environment) {
        List<PendingImport> pending = environment.getPropertySources().stream()
                .filter(PendingImport.class::isInstance).map(PendingImport.class::cast).toList();
        pending.forEach(place -> place.getSource().stopAnswering());
        return pending;
    }

    /** Adds empty locations too, so that later changes can fill them. */
    private static void fill(PendingImport place, Imports imports, MutablePropertySources sources) {
        for (Location location : place.locations(imports.entries())) {
            if (!sources.contains(location.toString())) {
                for (int index = imports.content(location).sourceCount() - 1; index >= 0; index--) {
                    sources.addBefore(place.getName(), new CanvassPropertySource(location, index, imports, Optional.empty()));
                }
            }
        }
        sources.remove(place.getName());
    }
}
