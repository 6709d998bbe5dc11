package io.canvass.spring.config;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.ConfigurableEnvironment;

/** Runs when all configuration files are read. It is not a part of {@link ImportListener}, because Spring Boot 3 lacks its interface. */
final class ImportPostProcessor implements EnvironmentPostProcessor, Ordered {
    @Override
    public int getOrder() {
        return ConfigDataEnvironmentPostProcessor.ORDER + 1;
    }

    @Override
    public void postProcessEnvironment(ConfigurableEnvironment environment, @Nullable SpringApplication application) {
        ImportListener.register(application).afterConfigFiles(environment);
    }

    /** Runs after the application's own decryptor, and just before Spring Cloud's. */
    @Order(Ordered.LOWEST_PRECEDENCE - 1)
    static final class Late implements EnvironmentPostProcessor {
        @Override
        public void postProcessEnvironment(ConfigurableEnvironment environment, @Nullable SpringApplication app) {
            ImportListener.register(app).beforeSpringCloud(environment);
        }
    }
}
