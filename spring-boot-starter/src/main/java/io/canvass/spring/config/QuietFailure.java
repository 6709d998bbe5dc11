package io.canvass.spring.config;

import java.util.ArrayList;
import java.util.List;

import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationListener;

/**
 * Turns off two loggers while an application with secrets starts. They would print the message of a failure before
 * {@link SecretFailureAnalyzer} sees it, and Spring Boot reports that failure anyway. Each application has its own.
 */
final class QuietFailure implements ApplicationListener<SpringApplicationEvent> {
    /** They report a filter or servlet that cannot be created, in Spring Boot 4 and 3. */
    private static final List<String> OF_TOMCAT = List.of(
            "org.springframework.boot.tomcat.servlet.DeferredServletContainerInitializers",
            "org.springframework.boot.web.embedded.tomcat.TomcatStarter");

    private final List<Runnable> restorations = new ArrayList<>();

    @Override
    public synchronized void onApplicationEvent(SpringApplicationEvent event) {
        if (event instanceof ApplicationPreparedEvent prepared && ImportListener.of(event.getSpringApplication())
                .flatMap(ImportListener::imports).filter(imports -> imports.secrets().hasDecrypted()).isPresent()) {
            LoggingSystem logging = LoggingSystem.get(event.getSpringApplication().getClassLoader());
            turnOff(logging, prepared.getApplicationContext().getClass().getName());
            OF_TOMCAT.forEach(logger -> turnOff(logging, logger));
        } else if (event instanceof ApplicationStartedEvent || event instanceof ApplicationFailedEvent) {
            restorations.forEach(Runnable::run);
            restorations.clear();
        }
    }

    private void turnOff(LoggingSystem logging, String logger) {
        LoggerConfiguration before = logging.getLoggerConfiguration(logger);
        LogLevel level = before == null ? null : before.getConfiguredLevel();
        // Another application in this JVM may be starting, and restores the level itself.
        if (level != LogLevel.OFF) {
            logging.setLogLevel(logger, LogLevel.OFF);
            restorations.add(() -> logging.setLogLevel(logger, level));
        }
    }
}
