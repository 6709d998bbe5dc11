package io.canvass.kv.wholeservice.node;

import java.util.Objects;

import io.canvass.kv.node.replication.Replication;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LoggerGroup;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

class LoggingGroupTest {
    private static final String GROUP = "io.canvass.kv.cluster";

    @Test
    void theDocumentedLoggerNameTurnsOnDebugLogsForForwarding() throws ClassNotFoundException {
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Empty.class)
                .web(WebApplicationType.NONE)
                .run("--logging.level." + GROUP + "=debug", "--spring.main.banner-mode=off")) {
            LoggerGroup group = Objects.requireNonNull(context.getBean(LoggerGroups.class).get(GROUP));
            try {
                assertThat(LoggerFactory.getLogger(replication("WriteAttempt")).isDebugEnabled()).isTrue();
                assertThat(LoggerFactory.getLogger(replication("ForwardSession")).isDebugEnabled()).isTrue();
            } finally {
                group.getMembers().forEach(name -> context.getBean(LoggingSystem.class).setLogLevel(name, null));
            }
        }
    }

    private static Class<?> replication(String name) throws ClassNotFoundException {
        return Class.forName(Replication.class.getPackageName() + "." + name);
    }

    static class Empty {}
}
