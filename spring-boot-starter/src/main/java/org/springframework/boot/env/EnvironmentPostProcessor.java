package org.springframework.boot.env;

import org.jspecify.annotations.NullMarked;
import org.springframework.boot.SpringApplication;
import org.springframework.core.env.ConfigurableEnvironment;

/** The interface of Spring Boot 3, which Boot 4.2 lacks. It is only for the compiler, and is left out of the jar. */
@NullMarked
public interface EnvironmentPostProcessor {
    void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application);
}
