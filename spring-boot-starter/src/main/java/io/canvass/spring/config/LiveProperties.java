package io.canvass.spring.config;

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.beans.factory.config.NamedBeanHolder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.ConstructorBound;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.util.ClassUtils;

/** The current values of {@code @ConfigurationProperties} classes and records. Thread-safe. */
public final class LiveProperties {
    private final ConfigurableApplicationContext context;
    /** The current values, keyed by bean name. */
    private final Map<String, Object> snapshots = new ConcurrentHashMap<>();

    LiveProperties(ConfigurableApplicationContext context) {
        this.context = context;
    }

    /** Returns a snapshot of the values at one revision. Call this again to see later changes. */
    public <T> T get(Class<T> type) {
        NamedBeanHolder<T> bean = context.getBeanFactory().resolveNamedBean(type);
        Object snapshot = snapshots.get(bean.getBeanName());
        return type.cast(snapshot != null ? snapshot : snapshot(bean.getBeanName()));
    }

    private synchronized Object snapshot(String bean) {
        return snapshots.computeIfAbsent(bean, this::bind);
    }

    /**
     * Replaces a property source and updates the beans. If a value cannot be bound or is not valid, this throws and keeps the old source.
     *
     * @return the names of the changed properties
     */
    Set<String> replace(CanvassPropertySource old, CanvassPropertySource next) {
        Set<String> changed = old.differences(next);
        // Outside the lock: the constructor of a lazy bean may call get.
        Map<String, Object> beans = Stream.of(context.getBeanNamesForAnnotation(ConfigurationProperties.class))
                .filter(bean -> isAffected(bean, changed))
                .collect(Collectors.toMap(bean -> bean, context::getBean));
        MutablePropertySources sources = context.getEnvironment().getPropertySources();
        synchronized (this) {
            Map<String, Object> before = bindAll(beans.keySet());
            sources.replace(old.getName(), next);
            Map<String, Object> after;
            try {
                after = bindAll(beans.keySet());
            } catch (RuntimeException e) {
                sources.replace(old.getName(), old);
                throw e;
            }
            before.forEach((bean, values) -> {
                if (!isImmutable(bean)) {
                    // Bind a second copy, so that the bean shares no mutable objects with the snapshot.
                    BeanUpdate.copyChanges(values, bind(bean), Objects.requireNonNull(beans.get(bean)));
                }
            });
            snapshots.putAll(after);
        }
        return changed;
    }

    private Map<String, Object> bindAll(Set<String> beans) {
        return beans.stream().collect(Collectors.toMap(bean -> bean, this::bind));
    }

    /** Skips Spring's own settings, which are read only at startup. */
    private boolean isAffected(String bean, Set<String> changed) {
        Class<?> type = type(bean);
        ConfigurationProperties annotation = AnnotatedElementUtils.findMergedAnnotation(type, ConfigurationProperties.class);
        if (annotation == null || type.getName().startsWith("org.springframework.")) {
            return false;
        }
        ConfigurationPropertyName prefix = ConfigurationPropertyName.of(annotation.prefix());
        return changed.stream().anyMatch(name -> prefix.isAncestorOf(ConfigurationPropertyName.adapt(name, '.')));
    }

    private Class<?> type(String bean) {
        return ClassUtils.getUserClass(Objects.requireNonNull(context.getType(bean)));
    }

    private boolean isImmutable(String bean) {
        return context.getBeanFactory().getBeanDefinition(bean).getAttribute(BindMethod.class.getName()) == BindMethod.VALUE_OBJECT;
    }

    /** Binds a new object with the same binder, converters and validators that Spring Boot uses at startup. */
    private Object bind(String bean) {
        if (isImmutable(bean)) {
            return ConstructorBound.from(context, bean, type(bean));
        }
        Object fresh = context.getBeanFactory().autowire(type(bean), AutowireCapableBeanFactory.AUTOWIRE_CONSTRUCTOR, false);
        context.getBean(ConfigurationPropertiesBindingPostProcessor.class).postProcessBeforeInitialization(fresh, bean);
        return fresh;
    }
}
