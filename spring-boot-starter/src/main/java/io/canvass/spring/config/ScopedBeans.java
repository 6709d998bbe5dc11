package io.canvass.spring.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.PropertyResolver;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Checks and refreshes the beans of the refresh scope. It makes no copies of them, because they often hold resources. */
final class ScopedBeans {
    private static final List<Class<?>> LOOKUPS = List.of(PropertyResolver.class, BeanFactory.class, ObjectFactory.class, LiveProperties.class);

    private final ConfigurableListableBeanFactory factory;
    private final Beans beans;
    private final Injections injections;
    private final SpringCloud cloud;

    ScopedBeans(ConfigurableListableBeanFactory factory, Imports imports, SpringCloud cloud) {
        this.factory = factory;
        this.beans = new Beans(factory);
        this.injections = new Injections(factory, imports);
        this.cloud = cloud;
    }

    /** Resolves and converts each {@code @Value}. Throws if one fails with the next values only. */
    void check(Map<Location, Content> applied, Map<Location, Content> next) {
        for (String bean : beans.inRefreshScope()) {
            for (Injections.Point point : injections.values(bean)) {
                Optional<RuntimeException> failure = injections.failure(point, next);
                if (failure.isPresent() && injections.failure(point, applied).isEmpty()) {
                    throw new BeanCreationException(bean, "Invalid value for " + point.expression(), failure.get());
                }
            }
        }
    }

    /** The number of {@code @Value}s that fail with these values. */
    long refusals(Map<Location, Content> contents) {
        return beans.inRefreshScope().stream().flatMap(bean -> injections.values(bean).stream())
                .filter(point -> injections.failure(point, contents).isPresent()).count();
    }

    /** The beans that were made from a changed property or properties bean, also indirectly. Each comes after those that it uses. */
    List<String> outdated(Difference difference, Set<String> changedBeans) {
        Map<String, Reads.Inputs> inputs = new TreeMap<>(cloud.inputs());
        inputs.keySet().removeIf(cloud::spares);
        Set<String> changed = new HashSet<>(changedBeans);
        Map<String, Set<String>> used = new HashMap<>();
        inputs.forEach((bean, read) -> {
            if (read.properties().stream().anyMatch(difference::anyUnder) || (readsUnseen(bean, read) && difference.anyExceptLogging())) {
                changed.add(bean);
            }
            collect(bean, inputs, used.computeIfAbsent(bean, absent -> new HashSet<>()));
        });
        // A bean's set contains the sets of all beans that it uses, so sorting by size puts those beans first.
        return used.entrySet().stream().filter(bean -> !Collections.disjoint(bean.getValue(), changed))
                .sorted(Comparator.comparingInt(bean -> bean.getValue().size())).map(Map.Entry::getKey).toList();
    }

    /** Spring Cloud's own beans, such as Feign's options, look up their properties beans unseen. */
    List<String> ofSpringCloud() {
        return cloud.inputs().keySet().stream()
                .filter(ScopedProxyUtils::isScopedTarget).filter(beans::isSpringClouds)
                .filter(bean -> !cloud.spares(bean)).sorted().toList();
    }

    /**
     * Whether the bean may read values at its first use and keep them. That is assumed if a field can look them up, or
     * if an injected dependency can and no read was recorded.
     */
    private boolean readsUnseen(String bean, Reads.Inputs read) {
        if (!factory.containsBeanDefinition(bean)) {
            return false;
        }
        List<Class<?>> types = new ArrayList<>();
        Optional.ofNullable(factory.getType(bean)).map(ClassUtils::getUserClass)
                .ifPresent(type -> ReflectionUtils.doWithFields(type, field -> types.add(field.getType())));
        if (read.properties().isEmpty() && read.beans().isEmpty()) {
            beans.injectionPoints(bean).forEach(point -> types.add(point.getDependencyType()));
        }
        return types.stream().anyMatch(type -> LOOKUPS.stream().anyMatch(lookup -> lookup.isAssignableFrom(type)));
    }

    private void collect(String bean, Map<String, Reads.Inputs> inputs, Set<String> used) {
        if (!used.add(bean)) {
            return;
        }
        List<String> direct = new ArrayList<>(List.of(factory.getDependenciesForBean(bean)));
        // Spring registers a call between @Bean methods under the name of the scope's proxy.
        direct.add(ScopedProxyUtils.isScopedTarget(bean) ? ScopedProxyUtils.getOriginalBeanName(bean) : beans.target(bean));
        Optional.ofNullable(inputs.get(bean)).ifPresent(read -> direct.addAll(read.beans()));
        if (factory.containsBeanDefinition(bean)) {
            Optional.ofNullable(factory.getBeanDefinition(bean).getFactoryBeanName()).ifPresent(direct::add);
        }
        direct.forEach(other -> collect(other, inputs, used));
    }

    /** Returns the failures by bean. The scope itself would wait for a bean's next use, and leave its scheduled methods stopped. */
    Map<String, Throwable> recreate(Collection<String> outdated) {
        Map<String, Throwable> failures = new LinkedHashMap<>();
        for (String bean : cloud.discard(outdated)) {
            try {
                factory.getBean(bean);
            } catch (RuntimeException | Error e) {
                failures.put(bean, e);
                cloud.forgetFailure(bean);
            }
        }
        return failures;
    }
}
