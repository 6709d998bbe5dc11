package io.canvass.spring.config;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.env.EnvironmentPostProcessor;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.ConfigurableEnvironment;

/** {@link ImportPostProcessor} for Spring Boot 3. Boot 4.0 and 4.1 run both, and the second finds nothing to do. */
final class Boot3ImportPostProcessor implements EnvironmentPostProcessor, Ordered {
    @Override
    public int getOrder() {
        return ConfigDataEnvironmentPostProcessor.ORDER + 1;
    }

    @Override
    public void postProcessEnvironment(ConfigurableEnvironment environment, @Nullable SpringApplication application) {
        ImportListener.register(application).afterConfigFiles(environment);
    }

    @Order(Ordered.LOWEST_PRECEDENCE - 1)
    static final class Late implements EnvironmentPostProcessor {
        @Override
        public void postProcessEnvironment(ConfigurableEnvironment environment, @Nullable SpringApplication app) {
            ImportListener.register(app).beforeSpringCloud(environment);
        }
    }
}
