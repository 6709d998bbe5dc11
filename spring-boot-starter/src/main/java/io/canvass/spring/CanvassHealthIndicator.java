package io.canvass.spring;

import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/** The health indicator for Spring Boot 4. */
record CanvassHealthIndicator(HealthCheck check) implements HealthIndicator {
    @Override
    public Health health() {
        HealthCheck.Result result = check.run();
        return Health.status(result.status()).withDetails(result.details()).build();
    }
}
