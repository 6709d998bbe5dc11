package io.canvass.spring;

import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.spring.config.ConfigChangedEvent;
import io.canvass.test.CanvassServer;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A new folder in the store, and applications named shop that import it with the profile prod. */
final class StoredFolder {
    final String prefix = UUID.randomUUID() + "/";
    final CanvassClient client;

    StoredFolder(CanvassServer server) {
        client = server.client();
    }

    void put(String file, String text) {
        client.put(prefix + file, text);
    }

    String[] settings(String... more) {
        return Stream.concat(Stream.of(more), Stream.of("spring.config.import=canvass:" + prefix + "*",
                "spring.application.name=shop", "spring.profiles.active=prod")).toArray(String[]::new);
    }

    ConfigurableApplicationContext start(Class<?> configuration, String... more) {
        return Applications.start(configuration, settings(more));
    }

    /** Returns when the application has applied the change, and published its event for this file. */
    void change(ConfigurableApplicationContext app, String file, String text) {
        Set<String> changed = ConcurrentHashMap.newKeySet();
        app.addApplicationListener(ApplicationListener.forPayload(payload -> {
            if (payload instanceof ConfigChangedEvent event) {
                changed.add(event.prefix() + " " + event.revision());
            }
        }));
        long revision = client.put(prefix + file, text).revision();
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(changed).as(health(app)).contains(prefix + file + " " + revision));
    }

    static String health(ConfigurableApplicationContext app) {
        return app.getBean(CanvassHealthIndicator.class).health().toString();
    }

    static void awaitStale(ConfigurableApplicationContext app, String... words) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(health(app)).startsWith("STALE").contains(words));
    }
}
