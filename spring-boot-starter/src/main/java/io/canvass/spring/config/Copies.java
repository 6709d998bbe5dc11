package io.canvass.spring.config;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanClassLoaderAware;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.BeanNameAware;
import org.springframework.beans.factory.annotation.AutowiredAnnotationBeanPostProcessor;
import org.springframework.beans.factory.annotation.InitDestroyAnnotationBeanPostProcessor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Creates copies of some beans from their definitions, with the injection, binding and initialization of a startup. The copies refer to
 * each other, and to the application's other beans. They get no proxies, scheduled tasks or listeners.
 */
final class Copies extends DefaultListableBeanFactory {
    private static final long serialVersionUID = 1L;

    private final ConfigurableListableBeanFactory application;
    private final Imports imports;
    private final Set<String> uninitialized;

    /** @param uninitialized the beans whose init methods do not run */
    Copies(ConfigurableListableBeanFactory application, Imports imports, Collection<String> beans, Set<String> uninitialized) {
        super(application);
        this.application = application;
        this.imports = imports;
        this.uninitialized = uninitialized;
        copyConfigurationFrom(application);
        addEmbeddedValueResolver(application::resolveEmbeddedValue);
        getBeanPostProcessors().removeIf(processor -> !(processor instanceof InitDestroyAnnotationBeanPostProcessor));
        AutowiredAnnotationBeanPostProcessor injection = new AutowiredAnnotationBeanPostProcessor();
        injection.setBeanFactory(this);
        addBeanPostProcessor(injection);
        beans.forEach(this::register);
    }

    private void register(String bean) {
        RootBeanDefinition definition = ((RootBeanDefinition) application.getMergedBeanDefinition(bean)).cloneBeanDefinition();
        definition.setScope(BeanDefinition.SCOPE_SINGLETON);
        if (definition.hasBeanClass() && definition.getFactoryMethodName() == null) {
            definition.setBeanClass(ClassUtils.getUserClass(definition.getBeanClass()));
        }
        if (ScopedProxyUtils.isScopedTarget(bean)) {
            // The copy takes the place of the scope's proxy too.
            String proxy = ScopedProxyUtils.getOriginalBeanName(bean);
            definition.setAutowireCandidate(application.getBeanDefinition(proxy).isAutowireCandidate());
            definition.setPrimary(application.getBeanDefinition(proxy).isPrimary());
            registerAlias(bean, proxy);
        }
        registerBeanDefinition(bean, definition);
    }

    /** A lazy bean that a copy needs stays in the application, so it must not see values that may be refused. */
    @Override
    protected <T> T doGetBean(String name, @Nullable Class<T> type, @Nullable Object @Nullable [] arguments, boolean typeCheckOnly) {
        Supplier<T> bean = () -> super.doGetBean(name, type, arguments, typeCheckOnly);
        return containsLocalBean(name) ? bean.get() : imports.withPublished(bean);
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    protected Object initializeBean(String name, Object copy, @Nullable RootBeanDefinition definition) {
        if (copy == BeanUpdate.withoutProxy(Objects.requireNonNullElse(application.getSingleton(name), this))) {
            throw new BeanCreationException(name, "The bean cannot be reloaded, because its factory always returns the same object");
        }
        if (copy instanceof BeanNameAware aware) {
            aware.setBeanName(name);
        }
        if (copy instanceof BeanClassLoaderAware aware && getBeanClassLoader() != null) {
            aware.setBeanClassLoader(getBeanClassLoader());
        }
        if (copy instanceof BeanFactoryAware aware) {
            aware.setBeanFactory(application);
        }
        Map<Field, @Nullable Object> statics = selfReferences(copy.getClass());
        try {
            return initialize(name, copy, definition);
        } catch (Throwable e) {
            throw new BeanCreationException(name, "Initialization failed", e);
        } finally {
            statics.forEach((field, value) -> ReflectionUtils.setField(field, null, value));
        }
    }

    private Object initialize(String name, Object copy, @Nullable RootBeanDefinition definition) throws Throwable {
        boolean init = !uninitialized.contains(name);
        Object result = copy;
        for (BeanPostProcessor processor : ((AbstractBeanFactory) application).getBeanPostProcessors()) {
            if (init || !(processor instanceof InitDestroyAnnotationBeanPostProcessor)) {
                result = Objects.requireNonNullElse(processor.postProcessBeforeInitialization(result, name), result);
            }
        }
        if (init) {
            invokeInitMethods(name, result, definition);
        }
        return result;
    }

    /** An init method with {@code instance = this} must not leave the application with a copy, which may be refused. */
    private static Map<Field, @Nullable Object> selfReferences(Class<?> type) {
        Map<Field, @Nullable Object> values = new HashMap<>();
        ReflectionUtils.doWithFields(type, field -> values.put(field, field.get(null)), field -> Modifier.isStatic(field.getModifiers())
                && !Modifier.isFinal(field.getModifiers()) && field.getType().isAssignableFrom(type) && field.trySetAccessible());
        return values;
    }
}
