package io.canvass.spring.config;

import java.util.Optional;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;

/** Runs when all configuration files are read. It is not a part of {@link ImportListener}, because Spring Boot 3 lacks its interface. */
final class ImportPostProcessor implements EnvironmentPostProcessor, Ordered {
    @Override
    public int getOrder() {
        return ConfigDataEnvironmentPostProcessor.ORDER + 1;
    }

    /** @param application null in a refresh of Spring Cloud that comes before the application has started */
    @Override
    public void postProcessEnvironment(ConfigurableEnvironment environment, @Nullable SpringApplication application) {
        Optional<ImportListener> registered = Optional.ofNullable(application).flatMap(ImportListener::of);
        ImportListener listener = registered.orElseGet(ImportListener::new);
        if (application != null && registered.isEmpty()) {
            // The application has replaced the listeners of spring.factories.
            application.addListeners(listener);
        }
        listener.afterConfigFiles(environment);
    }
}
