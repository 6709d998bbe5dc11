package io.canvass.kv.node.config;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.StreamSupport;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.env.Environment;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Binds Spring Boot's own settings, which a node binds only as it creates the beans that use them. */
final class SpringSettings {
    private SpringSettings() {}

    /** @throws RuntimeException if a value does not fit the type that a library's metadata names */
    static void requireBindable(Environment environment) {
        JsonMapper json = new JsonMapper();
        Set<String> types = new TreeSet<>();
        try {
            for (Resource file : new PathMatchingResourcePatternResolver().getResources("classpath*:META-INF/spring-configuration-metadata.json")) {
                for (JsonNode property : json.readTree(file.getContentAsByteArray()).path("properties")) {
                    if (property.has("sourceType") && isUsed(ConfigurationPropertyName.adapt(property.path("name").asString(), '.'), environment)) {
                        // A nested class is bound as part of its outer class.
                        types.add(property.path("sourceType").asString().replaceFirst("\\$.*", ""));
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        types.forEach(type -> bind(type, environment));
    }

    private static boolean isUsed(ConfigurationPropertyName name, Environment environment) {
        return StreamSupport.stream(ConfigurationPropertySources.get(environment).spliterator(), false)
                .anyMatch(source -> source.getConfigurationProperty(name) != null
                        || source.containsDescendantOf(name) == ConfigurationPropertyState.PRESENT);
    }

    private static void bind(String typeName, Environment environment) {
        try {
            Class<?> type = ClassUtils.forName(typeName, SpringSettings.class.getClassLoader());
            ConfigurationProperties group = AnnotationUtils.findAnnotation(type, ConfigurationProperties.class);
            if (group != null && type != KvProperties.class) {
                Binder.get(environment).bind(group.prefix(), type);
            }
        } catch (ClassNotFoundException | NoClassDefFoundError _) {
            // These settings belong to a library that the node does not have.
        }
    }
}
