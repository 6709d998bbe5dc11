package io.canvass.spring;

import java.util.stream.Stream;

import io.canvass.spring.config.ConfigReloadAutoConfiguration;
import io.canvass.spring.config.FixedConfigAutoConfiguration;
import io.canvass.spring.lock.LockAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Starts applications that have only the starter's auto-configuration, which is quicker than all of Boot's. */
final class Applications {
    private Applications() {}

    @ImportAutoConfiguration({
        CanvassAutoConfiguration.class, ConfigReloadAutoConfiguration.class, FixedConfigAutoConfiguration.class, LockAutoConfiguration.class
    })
    static class Starter {}

    static ConfigurableApplicationContext start(Class<?> configuration, String... settings) {
        return new SpringApplicationBuilder(configuration, Starter.class)
                .properties("spring.main.banner-mode=off", "logging.level.root=warn", "canvass.timeout=60s", "canvass.health.timeout=60s")
                .run(Stream.of(settings).map(setting -> "--" + setting).toArray(String[]::new));
    }
}
