package io.canvass.kv.node.support.logging;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.joran.spi.JoranException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class LogQueuesTest {
    private final LoggerContext context = new LoggerContext();
    private final Logger log = context.getLogger("audit");
    private final CompletableFuture<Boolean> readable = new CompletableFuture<>();
    private final Queue<String> written = new ConcurrentLinkedQueue<>();

    @BeforeEach
    void install() {
        context.setMDCAdapter(new LogbackMDCAdapter());
        AppenderBase<ILoggingEvent> output = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent line) {
                readable.join();
                written.add(line.getFormattedMessage());
            }
        };
        output.setName("output");
        output.setContext(context);
        output.start();
        log.addAppender(output);
        context.start();
        LogQueues.install(context);
    }

    @AfterEach
    void stop() {
        readable.complete(true);
        context.stop();
    }

    @Test
    void aHungOutputDropsAndCountsLinesButKeepsSpaceForWarnings() {
        String text = "x".repeat(100_000);
        for (int i = 0; i < 200; i++) {
            log.info(text);
        }
        log.warn("{}!", text);
        long dropped = ((LogQueue) log.getAppender("output")).dropped();
        assertThat((200 - dropped) * text.length()).isBetween(1L, (long) LogQueue.MAX_BYTES);

        readable.complete(true);
        await().until(() -> written.size() == 200 - dropped + 2);
        assertThat(written).contains(text + "!").anyMatch(line -> line.startsWith("Dropped " + dropped + " log lines"));
        log.info("{}?", text);
        await().until(() -> written.contains(text + "?"));
    }

    @Test
    void stoppingGivesUpOnAHungOutputWithoutPrintingToTheConsole() {
        log.info("last");
        context.stop();
        assertThat(written).isEmpty();
        assertThat(context.getStatusManager().getCopyOfStatusList()).noneMatch(status -> status.getOrigin() instanceof LogQueue);
    }

    @Test
    void aReloadedConfigurationGetsQueuesToo() throws JoranException {
        context.reset();
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        configurator.doConfigure(new ByteArrayInputStream("""
                <configuration>
                  <appender name="own" class="ch.qos.logback.core.read.ListAppender"/>
                  <logger name="audit"><appender-ref ref="own"/></logger>
                  <logger name="other"><appender-ref ref="own"/></logger>
                </configuration>
                """.getBytes(StandardCharsets.UTF_8)));
        assertThat(log.getAppender("own")).isInstanceOf(LogQueue.class).isSameAs(context.getLogger("other").getAppender("own"));
    }
}
