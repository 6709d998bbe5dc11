package io.canvass.kv;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.io.Resource;
import org.springframework.core.type.classreading.MetadataReader;

/**
 * Lets the Spring applications of a test JVM share the class files that they have parsed. Each would otherwise read those of
 * all scanned packages and auto-configurations again. Registered in {@code META-INF/spring.factories}.
 */
final class SharedClassMetadata implements ApplicationContextInitializer<GenericApplicationContext> {
    private static final Map<Resource, MetadataReader> PARSED = new ConcurrentHashMap<>();

    @Override
    public void initialize(GenericApplicationContext context) {
        Map<Resource, MetadataReader> own = context.getResourceCache(MetadataReader.class);
        own.putAll(PARSED);
        // Runs after the configuration classes have been read, and before the context clears its cache.
        context.addBeanFactoryPostProcessor(_ -> PARSED.putAll(own));
    }
}
