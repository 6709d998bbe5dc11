package io.canvass.spring.config;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.context.Lifecycle;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Finds the beans that a change concerns. It skips Spring's own, whose settings are read only at startup. */
final class Beans {
    private final ConfigurableListableBeanFactory factory;

    Beans(ConfigurableListableBeanFactory factory) {
        this.factory = factory;
    }

    /** The properties beans with a changed property, and the properties beans that use them. */
    Set<String> affectedBy(ChangedNames names) {
        List<String> reloadable = Stream.of(factory.getBeanNamesForAnnotation(ConfigurationProperties.class))
                .filter(bean -> factory.containsBeanDefinition(bean) && target(bean).equals(bean) && prefix(bean).isPresent())
                .toList();
        Set<String> affected = new LinkedHashSet<>();
        reloadable.stream().filter(bean -> names.anyUnder(prefix(bean).orElseThrow())).forEach(bean -> add(bean, reloadable, affected));
        return affected;
    }

    private void add(String bean, List<String> reloadable, Set<String> affected) {
        if (affected.add(bean)) {
            Stream.of(factory.getDependentBeans(bean)).filter(reloadable::contains).forEach(user -> add(user, reloadable, affected));
        }
    }

    private Optional<String> prefix(String bean) {
        return Optional.ofNullable(AnnotatedElementUtils.findMergedAnnotation(type(bean), ConfigurationProperties.class))
                .filter(annotation -> !isSprings(type(bean)))
                .map(ConfigurationProperties::prefix);
    }

    List<String> inRefreshScope() {
        return Stream.of(factory.getBeanDefinitionNames()).filter(bean -> {
            RootBeanDefinition definition = (RootBeanDefinition) factory.getMergedBeanDefinition(bean);
            Method method = definition.getResolvedFactoryMethod();
            return SpringCloud.SCOPE.equals(definition.getScope()) && !definition.isAbstract()
                    && !isSprings(method != null ? method.getDeclaringClass() : type(bean));
        }).toList();
    }

    private static boolean isSprings(Class<?> type) {
        return type.getName().startsWith("org.springframework.");
    }

    /** The bean behind a scope's proxy, or else the bean itself. */
    String target(String bean) {
        String target = ScopedProxyUtils.getTargetBeanName(bean);
        return factory.containsBeanDefinition(target) ? target : bean;
    }

    private Class<?> type(String bean) {
        return ClassUtils.getUserClass(Objects.requireNonNullElse(factory.getType(bean), Object.class));
    }

    /** The object to update in place. A lazy bean is created now, so that it is not created in the middle of the change. */
    Optional<Object> mutableInstance(String bean) {
        Object method = factory.getBeanDefinition(bean).getAttribute(BindMethod.class.getName());
        if (!factory.isSingleton(bean) || method == BindMethod.VALUE_OBJECT) {
            return Optional.empty();
        }
        try {
            return Optional.of(BeanUpdate.withoutProxy(factory.getBean(bean)));
        } catch (BeansException e) {
            // The current values do not suit this lazy bean. The change may be their correction.
            return Optional.empty();
        }
    }

    /** Such a bean's init method starts something, which a copy would start again. */
    boolean holdsResources(String bean) {
        Class<?> type = type(bean);
        return Stream.of(AutoCloseable.class, DisposableBean.class, Lifecycle.class).anyMatch(kind -> kind.isAssignableFrom(type))
                || Stream.of(ReflectionUtils.getAllDeclaredMethods(type))
                        .flatMap(method -> Stream.of(method.getAnnotations()))
                        .map(Annotation::annotationType)
                        .anyMatch(annotation -> annotation.getName().equals("jakarta.annotation.PreDestroy"));
    }
}
