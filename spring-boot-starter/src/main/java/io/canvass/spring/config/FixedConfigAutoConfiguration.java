package io.canvass.spring.config;

import io.canvass.spring.internal.ConditionalOnCanvassEnabled;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.NoneNestedConditions;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.env.ConfigurableEnvironment;

/** With {@code canvass.enabled=false}, beans that use {@link LiveProperties} get the application's own properties. */
@AutoConfiguration
@Conditional(FixedConfigAutoConfiguration.Disabled.class)
public final class FixedConfigAutoConfiguration {
    /** Removes the places of the imports from a context without a {@code SpringApplication}. */
    @Bean
    static BeanFactoryPostProcessor canvassNoImport(ConfigurableEnvironment environment) {
        return beans -> {
            var unused = ImportListener.read(environment);
        };
    }

    @Bean
    @ConditionalOnMissingBean
    LiveProperties canvassFixedProperties(ConfigurableApplicationContext context) {
        return new LiveProperties(context.getBeanFactory(), Imports.of(context.getBeanFactory()));
    }

    @Bean
    static RandomValues canvassFixedRandomValues(ConfigurableApplicationContext context) {
        return new RandomValues(context.getEnvironment(), Imports.of(context.getBeanFactory()));
    }

    static final class Disabled extends NoneNestedConditions {
        Disabled() {
            super(ConfigurationPhase.PARSE_CONFIGURATION);
        }

        @ConditionalOnCanvassEnabled
        static final class Enabled {}
    }
}
