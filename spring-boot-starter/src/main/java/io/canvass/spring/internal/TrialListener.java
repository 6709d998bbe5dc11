package io.canvass.spring.internal;

import java.time.Duration;
import java.util.Optional;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringApplicationRunListener;
import org.springframework.boot.SpringBootExceptionReporter;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.util.Assert;

/** Connects one {@link SpringApplication} to the {@link TrialStart}. It runs after the application's listeners. */
final class TrialListener implements SpringApplicationRunListener {
    private final Optional<TrialStart> trial;

    TrialListener(SpringApplication application, String[] args) {
        trial = TrialStart.join(args);
        trial.ifPresent(found -> application.addListeners(new Early(found)));
    }

    /** The run listener's own method for the environment has another signature in Spring Boot 3. */
    @Order(Ordered.HIGHEST_PRECEDENCE)
    private record Early(TrialStart trial) implements ApplicationListener<ApplicationEnvironmentPreparedEvent> {
        @Override
        public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
            trial.isolate(event.getEnvironment());
        }
    }

    @Override
    public void contextPrepared(ConfigurableApplicationContext context) {
        Assert.state(trial.isPresent() || !context.getEnvironment().containsProperty(TrialStart.SETTING),
                TrialStart.SETTING + " must be an argument, a system property or an environment variable");
        trial.ifPresent(found -> found.isolate(context));
    }

    @Override
    public void ready(ConfigurableApplicationContext context, @Nullable Duration timeTaken) {
        trial.ifPresent(found -> found.ready(context));
    }

    /** Unlike a run listener, this also learns that a listener of {@code ApplicationReadyEvent} has failed. */
    @Order(Ordered.HIGHEST_PRECEDENCE)
    static final class Failures implements SpringBootExceptionReporter {
        @Override
        public boolean reportException(Throwable failure) {
            TrialStart.current().ifPresent(trial -> trial.failed(failure));
            return false;
        }
    }
}
