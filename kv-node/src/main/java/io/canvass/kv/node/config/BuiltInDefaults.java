package io.canvass.kv.node.config;

import java.util.Objects;
import java.util.Properties;

import org.springframework.beans.factory.config.YamlPropertiesFactoryBean;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.support.EnvironmentPostProcessorApplicationListener;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertiesPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ClassPathResource;

/** Adds the jar's application.yaml if {@code spring.config.location} or {@code spring.config.name} has left it out. */
final class BuiltInDefaults implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
    private static final String NAME = "class path resource [application.yaml]";

    static boolean areIn(PropertySource<?> source) {
        return source.getName().contains(NAME);
    }

    /** After the configuration files are read, and before logging is set up. */
    @Override
    public int getOrder() {
        return EnvironmentPostProcessorApplicationListener.DEFAULT_ORDER + 1;
    }

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        MutablePropertySources sources = event.getEnvironment().getPropertySources();
        if (sources.stream().anyMatch(BuiltInDefaults::areIn)) {
            return;
        }
        YamlPropertiesFactoryBean yaml = new YamlPropertiesFactoryBean();
        yaml.setResources(new ClassPathResource("application.yaml", BuiltInDefaults.class.getClassLoader()));
        Properties defaults = Objects.requireNonNull(yaml.getObject());
        // Such a node listens on all addresses, as the manual promises.
        defaults.remove("server.address");
        sources.addLast(new PropertiesPropertySource(NAME, defaults));
    }
}
