package org.springframework.boot.actuate.health;

import org.jspecify.annotations.NullMarked;

/** The interface of Spring Boot 3. It is only for the compiler, and is left out of the jar. */
@NullMarked
public interface HealthIndicator {
    Health health();
}
