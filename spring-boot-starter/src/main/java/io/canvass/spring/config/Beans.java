package io.canvass.spring.config;

import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * Finds the beans that a change concerns. Spring's own properties beans are not updated, unless a refresh-scoped bean
 * uses them.
 */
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
        return Stream.of(factory.getBeanDefinitionNames()).filter(this::isInRefreshScope).filter(this::isOwn).toList();
    }

    /** The names in the placeholders of the application's {@code @Value}s. A lazy bean reads them after the start. */
    Set<String> injectedNames(Predicate<String> chosen) {
        Injections injections = new Injections(factory, Imports.of(factory));
        Set<String> names = new HashSet<>();
        for (String bean : factory.getBeanDefinitionNames()) {
            try {
                if (chosen.test(bean) && isOwn(bean)) {
                    injections.values(bean).forEach(point -> Difference.PLACEHOLDER.matcher(point.expression())
                            .results().forEach(match -> names.add(match.group())));
                }
            } catch (IllegalStateException | LinkageError e) {
                // The class refers to a missing class. The lookups recorded at startup still show its property names.
            }
        }
        return names;
    }

    private boolean isOwn(String bean) {
        return !factory.getMergedBeanDefinition(bean).isAbstract()
                && !isSprings(creator(bean).<Class<?>>map(Method::getDeclaringClass).orElseGet(() -> type(bean)));
    }

    private Optional<Method> creator(String bean) {
        return Optional.ofNullable(
                ((RootBeanDefinition) factory.getMergedBeanDefinition(bean)).getResolvedFactoryMethod());
    }

    List<DependencyDescriptor> injectionPoints(String bean) {
        Class<?> type = type(bean);
        List<DependencyDescriptor> points = new ArrayList<>();
        ReflectionUtils.doWithFields(type, field -> points.add(new DependencyDescriptor(field, true)),
                field -> !Modifier.isStatic(field.getModifiers()));
        List<Executable> injected = new ArrayList<>(
                creator(bean).<List<Executable>>map(List::of).orElseGet(() -> List.of(type.getDeclaredConstructors())));
        ReflectionUtils.doWithMethods(type, injected::add,
                method -> Stream.of(Value.class, Autowired.class)
                        .anyMatch(kind -> AnnotatedElementUtils.isAnnotated(method, kind)));
        for (Executable executable : injected) {
            for (int i = 0; i < executable.getParameterCount(); i++) {
                points.add(new DependencyDescriptor(MethodParameter.forExecutable(executable, i), true));
            }
        }
        return points;
    }

    boolean isInRefreshScope(String bean) {
        return factory.containsBeanDefinition(bean) && SpringCloud.SCOPE.equals(factory.getMergedBeanDefinition(bean).getScope());
    }

    boolean isSprings(Class<?> type) {
        return isIn("org.springframework", type.getName());
    }

    /** An application's own package can be below that of a library, as PetClinic's is below Spring's. */
    private boolean isIn(String library, String className) {
        return className.startsWith(library + ".") && !isInApplication(className);
    }

    private boolean isInApplication(String className) {
        return AutoConfigurationPackages.has(factory)
                && AutoConfigurationPackages.get(factory).stream().anyMatch(own -> className.startsWith(own + "."));
    }

    /** Whether the class shares a jar with an auto-configuration. The application's other modules have none. */
    private boolean isLibrarys(Class<?> type) {
        CodeSource jar = type.getProtectionDomain().getCodeSource();
        return !isInApplication(type.getName())
                && ImportCandidates.load(AutoConfiguration.class, factory.getBeanClassLoader()).getCandidates().stream()
                        .filter(factory::containsBeanDefinition)
                        .anyMatch(other -> Objects.equals(jar, type(other).getProtectionDomain().getCodeSource()));
    }

    boolean isSpringClouds(String bean) {
        if (!factory.containsBeanDefinition(bean)) {
            return false;
        }
        return Stream.of(type(bean).getName(), factory.getMergedBeanDefinition(bean).getBeanClassName())
                .anyMatch(name -> name != null && isIn("org.springframework.cloud", name));
    }

    /** Spring Cloud's properties beans. */
    List<String> ofSpringCloud() {
        return Stream.of(factory.getBeanNamesForAnnotation(ConfigurationProperties.class))
                .filter(bean -> isSprings(type(bean)) && isSpringClouds(bean)).toList();
    }

    /** Spring Cloud's existing properties beans with a changed property. */
    List<String> ofSpringCloudAffectedBy(Difference names) {
        return ofSpringCloud().stream().filter(factory::containsSingleton)
                .filter(bean -> declaredPrefix(bean).anyMatch(names::anyUnder)).toList();
    }

    private Stream<String> declaredPrefix(String bean) {
        ConfigurationProperties declared = factory.findAnnotationOnBean(bean, ConfigurationProperties.class);
        return declared == null ? Stream.empty() : Stream.of(declared.prefix());
    }

    /** The prefix of each properties bean, also of those from {@code @Bean} methods. */
    Map<String, String> prefixes() {
        Map<String, String> prefixes = new TreeMap<>();
        Stream.of(factory.getBeanNamesForAnnotation(ConfigurationProperties.class))
                .filter(bean -> factory.containsBeanDefinition(bean) && target(bean).equals(bean))
                .forEach(bean -> declaredPrefix(bean).forEach(prefix -> prefixes.put(bean, prefix)));
        return prefixes;
    }

    /**
     * Whether the bean has a setter for a static field. Binding a copy would then give a proposed value to the
     * application.
     */
    boolean setsStaticField(String bean) {
        return fields(bean).anyMatch(field -> Modifier.isStatic(field.getModifiers())
                && !Modifier.isFinal(field.getModifiers())
                && ClassUtils.hasAtLeastOneMethodWithName(type(bean), "set" + StringUtils.capitalize(field.getName())));
    }

    private Stream<Field> fields(String bean) {
        List<Field> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(type(bean), fields::add);
        return fields.stream();
    }

    /** Whether no code can use this bean's values at startup. */
    boolean onlyHolds(String bean) {
        return !actsAtStartup(bean) && users(bean).findAny().isEmpty();
    }

    private Stream<String> users(String bean) {
        String proxy = ScopedProxyUtils.isScopedTarget(bean) ? ScopedProxyUtils.getOriginalBeanName(bean) : bean;
        return Stream.of(bean, proxy).flatMap(name -> Stream.of(factory.getDependentBeans(name)))
                .filter(factory::containsBeanDefinition);
    }

    private boolean consumes(String user, String bean) {
        return actsAtStartup(user) || creator(user).isPresent()
                || fields(user).noneMatch(field -> field.getType().isAssignableFrom(type(bean)));
    }

    /** Spring's interfaces include those of init methods, runners and configurers. */
    private boolean actsAtStartup(String bean) {
        Class<?> type = type(bean);
        return isSprings(type) || factory.getMergedBeanDefinition(bean).getInitMethodName() != null
                || ClassUtils.getAllInterfacesForClassAsSet(type).stream().anyMatch(this::isSprings)
                || hasMethodWith(type, "PostConstruct") || hasMethodWith(type, "Bean")
                || Stream.of(ReflectionUtils.getAllDeclaredMethods(type)).anyMatch(method ->
                        Stream.ofNullable(method.getAnnotation(EventListener.class)).anyMatch(listener ->
                                Stream.concat(Stream.of(listener.value()), Stream.of(method.getParameterTypes()))
                                        .noneMatch(ConfigChangedEvent.class::equals)));
    }

    /** The changed properties that were, or may have been, read only once. Sorted by name. */
    List<String> needingRestart(Difference difference) {
        List<Name> changed = difference.names().stream().sorted().map(Name::of).toList();
        Set<String> fixed = Name.lettersOf(prefixes().entrySet().stream()
                .flatMap(bean -> withComponent(bean.getValue()).filter(difference::anyUnder)
                        .filter(prefix -> isReadOnce(bean.getKey())))
                .toList());
        Set<String> followed = Name.lettersOf(factory.containsBean(SpringCloud.BEAN)
                ? factory.getBean(SpringCloud.BEAN, SpringCloud.class).followed() : List.of());
        // A refresh does not reach a bean with a longer prefix than the followed one, such as that for Eureka's TLS.
        Predicate<Name> inFixedBean = name -> !name.isStarters() && fixed.stream().filter(name::isUnder)
                .anyMatch(prefix -> followed.stream().noneMatch(part -> part.startsWith(prefix) && name.isUnder(part)));
        Imports imports = Imports.of(factory);
        Set<String> once = Name.lettersOf(imports.reads().atStartup());
        once.addAll(Name.lettersOf(injectedNames(factory::containsSingleton)));
        // A name below one that was read counts too, because a binder looks up only the names below a prefix that
        // exist. The parents of a followed prefix do not count for it: Spring Boot's migrator looks up one of them.
        Set<String> onceInFollowed =
                once.stream().filter(read -> followed.stream().anyMatch(read::startsWith)).collect(Collectors.toSet());
        Predicate<Name> wasRead = name -> name.isUnder(name.isUnder(followed) ? onceInFollowed : once);
        return changed.stream().filter(inFixedBean.or(name -> !name.isStarters() && wasRead.test(name))
                .or(name -> imports.activation().wasNeededEarly(name.text()))).map(Name::text).toList();
    }

    /**
     * Adds the prefix of the whole Spring Cloud component, which also reads names that no bean has. For example,
     * Gateway copies its former property names at startup.
     */
    private static Stream<String> withComponent(String prefix) {
        return Stream.of(prefix, prefix.replaceFirst("^(spring\\.cloud\\.[^.]+).*", "$1")).distinct();
    }

    /** A library may have copied the values without a trace, so that an update of its bean changes nothing. */
    private boolean isReadOnce(String bean) {
        if (!factory.containsSingleton(bean)) {
            return false;
        }
        return prefix(bean).isEmpty() || (!isSprings(type(bean)) && (users(bean)
                .filter(user -> factory.containsSingleton(user) && prefix(user).isEmpty())
                .anyMatch(user -> isValueObject(bean) || consumes(user, bean))
                || (isLibrarys(type(bean)) && !feedsRefreshScope(bean, 3))));
    }

    private boolean isValueObject(String bean) {
        return factory.getBeanDefinition(bean).getAttribute(BindMethod.class.getName()) == BindMethod.VALUE_OBJECT;
    }

    /** The bean behind a scope's proxy, or else the bean itself. */
    String target(String bean) {
        String target = ScopedProxyUtils.getTargetBeanName(bean);
        return factory.containsBeanDefinition(target) ? target : bean;
    }

    Class<?> type(String bean) {
        return ClassUtils.getUserClass(Objects.requireNonNullElse(factory.getType(bean, false), Object.class));
    }

    /** The object to update in place. A lazy bean is created now, so that it is not created in the middle of the change. */
    Optional<Object> mutableInstance(String bean) {
        if (!factory.isSingleton(bean) || isValueObject(bean)) {
            return Optional.empty();
        }
        try {
            return Optional.of(BeanUpdate.withoutProxy(factory.getBean(bean)));
        } catch (BeansException e) {
            // The current values do not suit this lazy bean. The change may be their correction.
            return Optional.empty();
        }
    }

    /**
     * Whether the bean has an init method that its snapshots need. If it has a destroy method too, the init method is
     * assumed to start a resource.
     */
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
