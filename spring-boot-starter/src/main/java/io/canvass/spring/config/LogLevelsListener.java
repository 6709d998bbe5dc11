package io.canvass.spring.config;

import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;

/** Sets the store's log levels at startup, right after Spring Boot has set all others. */
final class LogLevelsListener implements ApplicationListener<SpringApplicationEvent>, Ordered {
    @Override
    public int getOrder() {
        return LoggingApplicationListener.DEFAULT_ORDER + 1;
    }

    @Override
    public void onApplicationEvent(SpringApplicationEvent event) {
        ImportListener.of(event.getSpringApplication()).flatMap(ImportListener::imports).map(Imports::logLevels).ifPresent(levels -> {
            if (event instanceof ApplicationEnvironmentPreparedEvent prepared) {
                levels.start(LoggingSystem.get(event.getSpringApplication().getClassLoader()), prepared.getEnvironment());
            } else if (event instanceof ApplicationPreparedEvent prepared) {
                var context = prepared.getApplicationContext();
                Object bean = context.getBeanFactory().getSingleton(LoggingApplicationListener.LOGGER_GROUPS_BEAN_NAME);
                if (bean instanceof LoggerGroups groups) {
                    levels.addGroups(groups, context.getEnvironment());
                }
            }
        });
    }
}
