package io.canvass.spring.config;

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
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/** Finds the beans that a change concerns. Spring's own expect none, unless a refresh uses them. */
final class Beans {
    private final ConfigurableListableBeanFactory factory;

    Beans(ConfigurableListableBeanFactory factory) {
        this.factory = factory;
    }

    List<String> reloadable() {
        return Stream.of(factory.getBeanNamesForAnnotation(ConfigurationProperties.class))
                .filter(bean -> factory.containsBeanDefinition(bean) && target(bean).equals(bean) && prefix(bean).isPresent())
                .toList();
    }

    /** The properties beans with a changed property, and the properties beans that use them. */
    Set<String> affectedBy(Difference names) {
        List<String> reloadable = reloadable();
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
                .filter(annotation -> !isSprings(type(bean)) || (!isSpringClouds(bean) && feedsRefreshScope(bean, 3)))
                .map(ConfigurationProperties::prefix);
    }

    /** Whether a scoped bean is made from this one, also through connection details or a configuration class. */
    private boolean feedsRefreshScope(String bean, int depth) {
        return depth > 0 && Stream.of(factory.getDependentBeans(bean)).filter(factory::containsBeanDefinition)
                .anyMatch(user -> isInRefreshScope(user)
                        ? !isSpringClouds(user) && !SpringCloud.isEurekas(type(user))
                        : passesValuesOn(type(user)) && feedsRefreshScope(user, depth - 1));
    }

    private static boolean passesValuesOn(Class<?> type) {
        return ConnectionDetails.class.isAssignableFrom(type)
                || AnnotatedElementUtils.isAnnotated(type, Configuration.class);
    }

    List<String> inRefreshScope() {
        return Stream.of(factory.getBeanDefinitionNames()).filter(bean -> {
            RootBeanDefinition definition = (RootBeanDefinition) factory.getMergedBeanDefinition(bean);
            Method method = definition.getResolvedFactoryMethod();
            return SpringCloud.SCOPE.equals(definition.getScope()) && !definition.isAbstract()
                    && !isSprings(method != null ? method.getDeclaringClass() : type(bean));
        }).toList();
    }

    boolean isInRefreshScope(String bean) {
        return factory.containsBeanDefinition(bean) && SpringCloud.SCOPE.equals(factory.getMergedBeanDefinition(bean).getScope());
    }

    static boolean isSprings(Class<?> type) {
        return type.getName().startsWith("org.springframework.");
    }

    boolean isSpringClouds(String bean) {
        if (!factory.containsBeanDefinition(bean)) {
            return false;
        }
        return Stream.of(type(bean).getName(), factory.getMergedBeanDefinition(bean).getBeanClassName())
                .anyMatch(name -> name != null && name.startsWith("org.springframework.cloud."));
    }

    /** Spring Cloud's properties beans. */
    List<String> ofSpringCloud() {
        return Stream.of(factory.getBeanNamesForAnnotation(ConfigurationProperties.class))
                .filter(bean -> isSprings(type(bean)) && isSpringClouds(bean)).toList();
    }

    /** Spring Cloud's existing properties beans with a changed property. */
    List<String> ofSpringCloudAffectedBy(Difference names) {
        return existingAffectedBy(names, ofSpringCloud().stream());
    }

    /** Spring Boot's existing properties classes with a changed property. */
    List<String> ofBootAffectedBy(Difference names) {
        return existingAffectedBy(names, Stream.of(factory.getBeanNamesForAnnotation(ConfigurationProperties.class))
                .filter(bean -> factory.containsBeanDefinition(bean) && isSprings(type(bean)) && !isSpringClouds(bean))
                .filter(bean -> AnnotatedElementUtils.hasAnnotation(type(bean), ConfigurationProperties.class)));
    }

    private List<String> existingAffectedBy(Difference names, Stream<String> beans) {
        return beans.filter(factory::containsSingleton)
                .filter(bean -> Stream.ofNullable(factory.findAnnotationOnBean(bean, ConfigurationProperties.class))
                        .anyMatch(annotation -> names.anyUnder(annotation.prefix())))
                .toList();
    }

    /** The bean behind a scope's proxy, or else the bean itself. */
    String target(String bean) {
        String target = ScopedProxyUtils.getTargetBeanName(bean);
        return factory.containsBeanDefinition(target) ? target : bean;
    }

    Class<?> type(String bean) {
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

    /** Whether the bean has an init method that its snapshots need. If it has a destroy method too, the init method starts something. */
    boolean derivesValues(String bean) {
        Class<?> type = type(bean);
        BeanDefinition definition = factory.getMergedBeanDefinition(bean);
        String destroy = definition.getDestroyMethodName();
        boolean initializes = InitializingBean.class.isAssignableFrom(type) || definition.getInitMethodName() != null
                || hasMethodWith(type, "PostConstruct");
        return initializes && !isInRefreshScope(bean) && !hasMethodWith(type, "PreDestroy")
                && (!StringUtils.hasLength(destroy) || AbstractBeanDefinition.INFER_METHOD.equals(destroy))
                && Stream.of(AutoCloseable.class, DisposableBean.class, Lifecycle.class).noneMatch(kind -> kind.isAssignableFrom(type));
    }

    private static boolean hasMethodWith(Class<?> type, String annotation) {
        return Stream.of(ReflectionUtils.getAllDeclaredMethods(type)).flatMap(method -> Stream.of(method.getAnnotations()))
                .anyMatch(found -> found.annotationType().getSimpleName().equals(annotation));
    }
}
