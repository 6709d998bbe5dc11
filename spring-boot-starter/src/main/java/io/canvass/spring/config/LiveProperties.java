package io.canvass.spring.config;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** The current values of {@code @ConfigurationProperties} classes and records. Thread-safe. */
public final class LiveProperties {
    private final ConfigurableListableBeanFactory factory;
    private final Beans beans;
    private final Imports imports;
    /** The current values, keyed by bean name. A change replaces the map. */
    private volatile Map<String, Object> snapshots = new ConcurrentHashMap<>();

    /** The beans whose init method has worked on a copy, and so does not work only once. */
    private final Set<String> repeatable = ConcurrentHashMap.newKeySet();

    LiveProperties(ConfigurableListableBeanFactory factory, Imports imports) {
        this.factory = factory;
        this.beans = new Beans(factory);
        this.imports = imports;
    }

    /** Returns a snapshot of the values at one revision. Call this again to see later changes. */
    public <T> T get(Class<T> type) {
        String bean = beans.target(factory.resolveNamedBean(type).getBeanName());
        if (imports.isChecking()) {
            // The caller is a copy that is being checked with other values.
            return type.cast(copy(bean));
        }
        Object snapshot = snapshots.get(bean);
        return type.cast(snapshot != null ? snapshot : snapshot(bean));
    }

    private synchronized Object snapshot(String bean) {
        Object snapshot = snapshots.get(bean);
        if (snapshot == null) {
            // Not computeIfAbsent, because the copy's init method may call get.
            snapshot = copy(bean);
            snapshots.put(bean, snapshot);
        }
        return snapshot;
    }

    /** A copy with the values that the calling thread sees. */
    private Object copy(String bean) {
        return initializedCopy(bean).orElseGet(() -> new Copies(factory, imports, List.of(bean), Set.of(bean)).getBean(bean));
    }

    private Optional<Object> initializedCopy(String bean) {
        Optional<Object> copy =
                beans.holdsResources(bean) ? Optional.empty() : attempt(new Copies(factory, imports, List.of(bean), Set.of()), bean);
        copy.ifPresent(initialized -> repeatable.add(bean));
        return copy;
    }

    private static Optional<Object> attempt(Copies copies, String bean) {
        try {
            return Optional.of(copies.getBean(bean));
        } catch (BeansException e) {
            return Optional.empty();
        }
    }

    /** Publishes the next values and updates the beans. If a bean rejects the values, this throws and changes nothing. */
    void replace(ChangedNames names, Map<Location, Content> applied, Map<Location, Content> next) {
        Check check = new Check(beans.affectedBy(names), applied, next);
        Map<String, Object> before = new HashMap<>();
        Map<String, Object> after;
        Map<String, Object> values;
        synchronized (this) {
            check.targets.forEach((bean, target) -> before.put(bean, imports.with(applied, () -> current(bean, target))));
            after = check.copy();
            // A second copy, so that a bean shares no mutable objects with its snapshot.
            values = check.targets.isEmpty() ? Map.of() : check.copy();
        }
        // Outside the lock: another thread may be creating one of these beans, and call get.
        check.refreshScope();
        synchronized (this) {
            imports.publish(next);
            Map<String, Object> updated = new ConcurrentHashMap<>(snapshots);
            updated.keySet().removeAll(check.affected);
            updated.putAll(after);
            snapshots = updated;
            check.targets.forEach((bean, target) -> BeanUpdate.copyChanges(
                    Objects.requireNonNull(before.get(bean)), Objects.requireNonNull(values.get(bean)), target, values.values()));
        }
    }

    private Object current(String bean, Object target) {
        try {
            Object snapshot = snapshots.get(bean);
            return snapshot != null ? snapshot : copy(bean);
        } catch (BeansException e) {
            // The values were valid at startup, but a check depends on something else too.
            return target;
        }
    }

    /** Tries the next values on copies. A failure counts only if the same attempt works with the applied values, or has worked. */
    private final class Check {
        private final Set<String> affected;
        private final Map<Location, Content> applied;
        private final Map<Location, Content> next;
        private final Map<String, Object> targets = new HashMap<>();
        private final Set<String> uninitialized;

        Check(Set<String> affected, Map<Location, Content> applied, Map<Location, Content> next) {
            this.affected = affected;
            this.applied = applied;
            this.next = next;
            affected.forEach(bean -> beans.mutableInstance(bean).ifPresent(target -> targets.put(bean, target)));
            this.uninitialized = affected.stream().filter(beans::holdsResources).collect(Collectors.toCollection(HashSet::new));
        }

        Map<String, Object> copy() {
            Copies copies = new Copies(factory, imports, affected, uninitialized);
            Map<String, Object> copied = new HashMap<>();
            for (String bean : affected) {
                try {
                    copied.put(bean, imports.with(next, () -> copies.getBean(bean)));
                } catch (BeansException e) {
                    if (repeatable.contains(bean) || imports.with(applied, () -> initializedCopy(bean)).isPresent()) {
                        throw e;
                    }
                    // The init method may work only once. Binding must work, unless the bean is lazy and has never been valid.
                    uninitialized.add(bean);
                    Copies bound = new Copies(factory, imports, List.of(bean), uninitialized);
                    if (factory.containsSingleton(bean) || imports.with(applied, () -> attempt(bound, bean)).isPresent()) {
                        copied.put(bean, imports.with(next, () -> copies.getBean(bean)));
                    }
                }
            }
            return copied;
        }

        /** The scope would create its beans only when they are used, and fail every call from then on. */
        void refreshScope() {
            List<String> scoped = beans.inRefreshScope();
            Set<String> all = new LinkedHashSet<>(affected);
            all.addAll(scoped);
            for (String bean : scoped) {
                Optional<BeansException> failure = failure(bean, all, scoped, next);
                if (failure.isPresent() && failure(bean, all, scoped, applied).isEmpty()) {
                    throw failure.get();
                }
            }
        }

        private Optional<BeansException> failure(String bean, Set<String> all, List<String> scoped, Map<Location, Content> contents) {
            Set<String> skipped = new HashSet<>(uninitialized);
            scoped.forEach(skipped::remove);
            Copies copies = new Copies(factory, imports, all, skipped);
            try {
                imports.with(contents, () -> copies.getBean(bean));
                return Optional.empty();
            } catch (BeansException e) {
                return Optional.of(e);
            } finally {
                scoped.forEach(copies::destroySingleton);
            }
        }
    }
}
