package io.canvass.spring.config;

import io.canvass.client.CanvassClient;
import io.canvass.spring.BackgroundTasks;
import io.canvass.spring.CanvassAutoConfiguration;
import io.canvass.spring.ConditionalOnCanvassEnabled;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Keeps imported configuration up to date. */
@AutoConfiguration(after = CanvassAutoConfiguration.class)
@ConditionalOnCanvassEnabled
@ConditionalOnBean(CanvassClient.class)
public final class ConfigReloadAutoConfiguration {
    @Bean
    LiveProperties canvassLiveProperties(ConfigurableApplicationContext context) {
        return new LiveProperties(context);
    }

    @Bean
    BackgroundTasks canvassConfigWatchers(CanvassClient client, LiveProperties properties, ConfigurableApplicationContext context) {
        return new BackgroundTasks("canvass-config", context.getEnvironment().getPropertySources().stream()
                .filter(CanvassPropertySource.class::isInstance)
                .map(source -> new PrefixWatcher(client, properties, context, (CanvassPropertySource) source))
                .toList());
    }
}
