package io.canvass.spring.config;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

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
import org.springframework.context.annotation.CommonAnnotationBeanPostProcessor;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Creates copies of properties beans from their definitions, with the injection and binding of a startup. The copies refer to each
 * other, and to the application's other beans. They get no proxies, scheduled tasks or listeners, and are never destroyed.
 */
final class Copies extends DefaultListableBeanFactory {
    private static final long serialVersionUID = 1L;

    private final ConfigurableListableBeanFactory application;
    private final Imports imports;
    private final Predicate<BeanPostProcessor> processors;
    private final Predicate<String> initialized;
    private Optional<StandIns> standIns = Optional.empty();
    private Optional<String> lastFailed = Optional.empty();

    /** For a check: like {@link #bound}, but creates none of the application's beans. */
    static Copies trial(ConfigurableListableBeanFactory application, Imports imports, Set<String> beans, StandIns standIns) {
        Copies copies = bound(application, imports, beans);
        copies.standIns = Optional.of(standIns);
        // The application's post-processor would inject the application's beans for each @Resource, instead of the
        // copies.
        if (copies.getBeanPostProcessors().removeIf(CommonAnnotationBeanPostProcessor.class::isInstance)) {
            CommonAnnotationBeanPostProcessor resources = new CommonAnnotationBeanPostProcessor();
            resources.setBeanFactory(copies);
            copies.getBeanPostProcessors().add(0, resources);
        }
        return copies;
    }

    /** Runs no init method, and none of the application's own post-processors. */
    static Copies bound(ConfigurableListableBeanFactory application, Imports imports, Set<String> beans) {
        Beans all = new Beans(application);
        return new Copies(application, imports, beans, each -> all.isSprings(each.getClass()), bean -> false);
    }

    /** For snapshots of values that have passed the check: runs the init methods of the chosen beans. */
    static Copies initialized(ConfigurableListableBeanFactory application, Imports imports, Set<String> beans, Predicate<String> chosen) {
        return new Copies(application, imports, beans, processor -> true, chosen);
    }

    private Copies(
            ConfigurableListableBeanFactory application,
            Imports imports,
            Set<String> beans,
            Predicate<BeanPostProcessor> processors,
            Predicate<String> initialized) {
        super(application);
        this.application = application;
        this.imports = imports;
        this.processors = processors;
        this.initialized = initialized;
        copyConfigurationFrom(application);
        // Spring evaluates any SpEL expression in the result, so proposed values must not fill these placeholders.
        addEmbeddedValueResolver(text -> Trial.current().isEmpty() ? application.resolveEmbeddedValue(text)
                : imports.withPublished(() -> Optional.ofNullable(application.resolveEmbeddedValue(text)))
                        .orElse(null));
        getBeanPostProcessors().removeIf(processor -> !(processor instanceof InitDestroyAnnotationBeanPostProcessor));
        AutowiredAnnotationBeanPostProcessor injection = new AutowiredAnnotationBeanPostProcessor();
        injection.setBeanFactory(this);
        addBeanPostProcessor(injection);
        beans.forEach(this::register);
    }

    Stream<Object> created() {
        return Stream.of(getSingletonNames()).map(this::getBean);
    }

    /** Present in a check. */
    Optional<StandIns> standIns() {
        return standIns;
    }

    /** The bean whose own binding or init method failed last. */
    Optional<String> lastFailed() {
        return lastFailed;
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

    /** A lazy bean that a snapshot needs stays in the application, so it must not see values that may be refused. */
    @Override
    protected <T> T doGetBean(String name, @Nullable Class<T> type, @Nullable Object @Nullable [] arguments, boolean typeCheckOnly) {
        if (standIns.isPresent() && !containsLocalBean(name) && standIns.get().replaces(name)) {
            return standIns.get().create(name, type);
        }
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
        try {
            return initialize(name, copy, definition);
        } catch (Throwable e) {
            lastFailed = Optional.of(name);
            throw new BeanCreationException(name, "Initialization failed", e);
        }
    }

    @Override
    protected Object createBean(String name, RootBeanDefinition definition, @Nullable Object @Nullable [] arguments) {
        standIns.ifPresent(present -> present.requireCalledBeans(name, definition));
        Map<Field, @Nullable Object> statics = containsBeanDefinition(name) ? selfReferences(new Beans(application).type(name)) : Map.of();
        try {
            return super.createBean(name, definition, arguments);
        } finally {
            statics.forEach((field, value) -> ReflectionUtils.setField(field, null, value));
        }
    }

    private Object initialize(String name, Object copy, @Nullable RootBeanDefinition definition) throws Throwable {
        boolean init = initialized.test(name);
        Object result = copy;
        for (BeanPostProcessor processor : ((AbstractBeanFactory) application).getBeanPostProcessors()) {
            if (processor.getClass().getName().equals(SpringCloud.REGISTRY)) {
                continue;
            }
            if (processor instanceof InitDestroyAnnotationBeanPostProcessor ? init : processors.test(processor)) {
                result = Objects.requireNonNullElse(processor.postProcessBeforeInitialization(result, name), result);
            }
        }
        if (init) {
            invokeInitMethods(name, result, definition);
        }
        return result;
    }

    /** A constructor or init method with {@code instance = this} must not leave the application with a copy, which may be refused. */
    private static Map<Field, @Nullable Object> selfReferences(Class<?> type) {
        Map<Field, @Nullable Object> values = new HashMap<>();
        ReflectionUtils.doWithFields(type, field -> values.put(field, field.get(null)), field -> Modifier.isStatic(field.getModifiers())
                && !Modifier.isFinal(field.getModifiers()) && field.getType().isAssignableFrom(type) && field.trySetAccessible());
        return values;
    }
}
