package io.canvass.spring.config;

import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.scope.ScopedProxyFactoryBean;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.convert.ConversionException;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Replaces the beans that the check of one properties bean would have to create. A stand-in runs none of its bean's code, and a call
 * of it fails. That failure says nothing about the values. Outside the check, it leads to the real bean, because a copy may have left
 * it in a static field.
 */
final class StandIns {
    private final ConfigurableListableBeanFactory application;
    private final Imports imports;
    private final Set<String> copied;
    private final List<Class<?>> types = new ArrayList<>();
    private boolean beanNeeded;
    private volatile @Nullable Thread checker;

    StandIns(ConfigurableListableBeanFactory application, Imports imports, Set<String> copied) {
        this.application = application;
        this.imports = imports;
        this.copied = copied;
    }

    Object during(Supplier<Object> check) {
        checker = Thread.currentThread();
        try {
            return check.get();
        } finally {
            checker = null;
        }
    }

    private boolean isChecking() {
        return Thread.currentThread().equals(checker);
    }

    boolean replaces(String name) {
        return isChecking() && mayCreate(name);
    }

    /** Whether asking the application for this bean, or calling its scope's proxy, may create an object. */
    private boolean mayCreate(String name) {
        for (Object level = application; level instanceof AbstractBeanFactory factory; level = factory.getParentBeanFactory()) {
            if (factory.containsLocalBean(name)) {
                String bean = factory.canonicalName(BeanFactoryUtils.transformedBeanName(name));
                if (!factory.containsSingleton(bean)) {
                    return true;
                }
                // A factory's single product is known to exist only if it has been injected.
                return !BeanFactoryUtils.isFactoryDereference(name) && factory.getSingleton(bean) instanceof FactoryBean<?> maker
                        && (maker instanceof ScopedProxyFactoryBean || !maker.isSingleton() || factory.getDependentBeans(bean).length == 0);
            }
        }
        return false;
    }

    @SuppressWarnings("unchecked")
    <T> T create(String name, @Nullable Class<T> required) {
        Class<?> type = ClassUtils.getUserClass(Objects.requireNonNullElse(application.getType(name, false), Object.class));
        if (Modifier.isFinal(type.getModifiers()) || (required != null && !required.isAssignableFrom(type))) {
            throw needed(name);
        }
        types.add(type);
        ProxyFactory proxy = new ProxyFactory();
        proxy.setTargetClass(type);
        proxy.setProxyTargetClass(true);
        Supplier<Object> real = SingletonSupplier.of(() -> imports.withPublished(() -> application.getBean(name)))::obtain;
        proxy.addAdvice((MethodInterceptor) call -> {
            if (isChecking()) {
                throw needed(name);
            }
            return AopUtils.invokeJoinpointUsingReflection(real.get(), call.getMethod(), call.getArguments());
        });
        try {
            return (T) proxy.getProxy(application.getBeanClassLoader());
        } catch (RuntimeException | LinkageError e) {
            // The type is sealed, or cannot be extended for another reason.
            throw needed(name);
        }
    }

    /** For a lookup that goes to the application, where no stand-in can take the bean's place. */
    void requireExisting(String name) {
        if (replaces(name)) {
            throw needed(name);
        }
    }

    /** A call between {@code @Bean} methods is such a lookup. Spring recorded it as a dependency when it created the bean. */
    void requireCalledBeans(String bean, RootBeanDefinition definition) {
        Method method = definition.getResolvedFactoryMethod();
        String owner = definition.getFactoryBeanName();
        Class<?> configuration = owner == null ? null : application.getType(owner, false);
        if (!isChecking() || method == null || configuration == null || ClassUtils.getUserClass(configuration) == configuration) {
            return;
        }
        if (!application.containsSingleton(bean) && !new Beans(application).isInRefreshScope(bean)) {
            throw needed(bean);
        }
        Stream.concat(Stream.of(bean), Stream.of(bean).filter(ScopedProxyUtils::isScopedTarget).map(ScopedProxyUtils::getOriginalBeanName))
                .flatMap(name -> Stream.of(application.getDependenciesForBean(name)))
                .filter(this::replaces)
                .filter(used -> Stream.of(method.getParameterTypes()).noneMatch(type -> application.isTypeMatch(used, type)))
                .forEach(this::requireExisting);
    }

    private BeanCreationException needed(String name) {
        beanNeeded = true;
        return new BeanCreationException(name, "The check of a change does not create this bean");
    }

    boolean wereUsed() {
        return beanNeeded || !types.isEmpty();
    }

    /** @param acceptsCurrent whether the current values pass with stand-ins. If not, a cast or a validator may have noticed one */
    boolean mayHaveCaused(Throwable failure, BooleanSupplier acceptsCurrent) {
        if (Messages.causes(failure).anyMatch(TrialBinding.Undecided.class::isInstance)) {
            return true;
        }
        if (beanNeeded || types.isEmpty() || Messages.causes(failure).anyMatch(ConversionException.class::isInstance)) {
            return beanNeeded;
        }
        return types.stream().anyMatch(this::canBeUsedUnseen) || Messages.causes(failure).anyMatch(ClassCastException.class::isInstance)
                || !acceptsCurrent.getAsBoolean();
    }

    /** A proxy sees no read of a field, and no call of a final method. */
    private boolean canBeUsedUnseen(Class<?> type) {
        Set<Class<?>> nests = copied.stream().map(new Beans(application)::type).map(Class::getNestHost).collect(Collectors.toSet());
        List<Member> members = new ArrayList<>();
        ReflectionUtils.doWithFields(type, members::add);
        ReflectionUtils.doWithMethods(type, members::add, ReflectionUtils.USER_DECLARED_METHODS.and(method -> Modifier.isFinal(method.getModifiers())));
        return members.stream().anyMatch(member -> !Modifier.isStatic(member.getModifiers())
                && (!Modifier.isPrivate(member.getModifiers()) || nests.contains(member.getDeclaringClass().getNestHost())));
    }
}
