package io.canvass.spring.config;

import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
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
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.PropertyResolver;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Checks and refreshes the beans of the refresh scope. It makes no copies of them, because they often hold resources. */
final class ScopedBeans {
    private static final List<Class<?>> LOOKUPS = List.of(PropertyResolver.class, BeanFactory.class, ObjectFactory.class, LiveProperties.class);

    private final ConfigurableListableBeanFactory factory;
    private final Beans beans;
    private final Imports imports;
    private final SpringCloud cloud;

    ScopedBeans(ConfigurableListableBeanFactory factory, Imports imports, SpringCloud cloud) {
        this.factory = factory;
        this.beans = new Beans(factory);
        this.imports = imports;
        this.cloud = cloud;
    }

    /** Resolves and converts each {@code @Value}. Throws if one fails with the next values only. */
    void check(Map<Location, Content> applied, Map<Location, Content> next) {
        for (String bean : beans.inRefreshScope()) {
            for (DependencyDescriptor point : injectionPoints(bean).stream().filter(found -> expression(found).isPresent()).toList()) {
                Optional<RuntimeException> failure = imports.with(next, () -> failure(point));
                if (failure.isPresent() && imports.with(applied, () -> failure(point)).isEmpty()) {
                    throw new BeanCreationException(bean, "Invalid value for " + expression(point).orElseThrow(), failure.get());
                }
            }
        }
    }

    /** The number of {@code @Value}s that fail with these values. */
    long refusals(Map<Location, Content> contents) {
        return beans.inRefreshScope().stream().flatMap(bean -> injectionPoints(bean).stream())
                .filter(point -> expression(point).isPresent())
                .filter(point -> imports.with(contents, () -> failure(point)).isPresent()).count();
    }

    private List<DependencyDescriptor> injectionPoints(String bean) {
        Class<?> type = beans.type(bean);
        List<DependencyDescriptor> points = new ArrayList<>();
        ReflectionUtils.doWithFields(
                type, field -> points.add(new DependencyDescriptor(field, true)), field -> !Modifier.isStatic(field.getModifiers()));
        Method creator = ((RootBeanDefinition) factory.getMergedBeanDefinition(bean)).getResolvedFactoryMethod();
        List<Executable> injected = new ArrayList<>(creator != null ? List.of(creator) : List.of(type.getDeclaredConstructors()));
        ReflectionUtils.doWithMethods(type, injected::add,
                method -> AnnotatedElementUtils.isAnnotated(method, Value.class) || AnnotatedElementUtils.isAnnotated(method, Autowired.class));
        for (Executable executable : injected) {
            for (int i = 0; i < executable.getParameterCount(); i++) {
                points.add(new DependencyDescriptor(MethodParameter.forExecutable(executable, i), true));
            }
        }
        return points;
    }

    private Optional<String> expression(DependencyDescriptor point) {
        return Optional.ofNullable(((DefaultListableBeanFactory) factory).getAutowireCandidateResolver().getSuggestedValue(point))
                .map(Object::toString);
    }

    private Optional<RuntimeException> failure(DependencyDescriptor point) {
        try {
            // An expression can call any bean, and the conversion to a stream opens it.
            if (!String.valueOf(factory.resolveEmbeddedValue(expression(point).orElseThrow())).contains("#{")
                    && !AutoCloseable.class.isAssignableFrom(point.getDependencyType())
                    && !(Trial.current().isPresent() && Trial.mayLoad(point.getResolvableType()))) {
                factory.resolveDependency(point, null);
            }
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(e);
        }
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
        // A bean's set contains the sets of all beans that it uses.
        return used.entrySet().stream().filter(bean -> !Collections.disjoint(bean.getValue(), changed))
                .sorted(Comparator.comparingInt(bean -> bean.getValue().size())).map(Map.Entry::getKey).toList();
    }

    /** Spring Cloud's own beans, such as Feign's options, look up their properties beans unseen. */
    List<String> ofSpringCloud() {
        return cloud.inputs().keySet().stream()
                .filter(ScopedProxyUtils::isScopedTarget).filter(beans::isSpringClouds)
                .filter(bean -> !cloud.spares(bean)).sorted().toList();
    }

    /** A bean may read values at its first use and keep them: if it keeps a way to look them up, or has one and was not seen to use it. */
    private boolean readsUnseen(String bean, Reads.Inputs read) {
        if (!factory.containsBeanDefinition(bean)) {
            return false;
        }
        List<Class<?>> types = new ArrayList<>();
        Optional.ofNullable(factory.getType(bean)).map(ClassUtils::getUserClass)
                .ifPresent(type -> ReflectionUtils.doWithFields(type, field -> types.add(field.getType())));
        if (read.properties().isEmpty() && read.beans().isEmpty()) {
            injectionPoints(bean).forEach(point -> types.add(point.getDependencyType()));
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
