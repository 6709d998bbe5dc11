package io.canvass.spring.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * The current values of {@code @ConfigurationProperties} classes and records. Thread-safe.
 *
 * <p>The check of a revision calls the constructors or {@code @Bean} methods, setters and validators of the affected
 * classes. It runs no init or destroy method. A class gets the singletons that exist, and an empty stand-in for any
 * other bean that it injects. A class that needs the real bean is judged only when the revision is applied.
 *
 * <p>An init method runs once on each snapshot that is put into use, after the whole check has passed. If it throws,
 * the revision is refused, but its other effects stay. If it has never worked for a snapshot, the log warns, and the
 * class gets its new values without it. A class with a destroy method, or one that is {@code AutoCloseable} or {@code
 * Lifecycle}, is bound but not initialized again.
 */
public final class LiveProperties {
    private static final Log LOG = LogFactory.getLog(LiveProperties.class);

    private final ConfigurableListableBeanFactory factory;
    private final Beans beans;
    private final Imports imports;
    /** The current values, keyed by bean name. A change replaces the map. */
    private volatile Map<String, Object> snapshots = new ConcurrentHashMap<>();
    /** What mutable beans with an init method held at startup, which tells derived values from later state. Guarded by this. */
    private final Map<String, Object> initial = new HashMap<>();
    /** The beans whose init method has worked for a snapshot, and so does not work only once. Guarded by this. */
    private final Set<String> repeatable = new HashSet<>();
    /** The copies that are being created. Guarded by this. */
    private Optional<Copies> creating = Optional.empty();

    LiveProperties(ConfigurableListableBeanFactory factory, Imports imports) {
        this.factory = factory;
        this.beans = new Beans(factory);
        this.imports = imports;
    }

    /** Returns a snapshot of the values at one revision. Call this again to see later changes. */
    public <T> T get(Class<T> type) {
        if (imports.isChecking()) {
            requireExisting(type);
        }
        String bean = beans.target(imports.withPublished(() -> factory.resolveNamedBean(type)).getBeanName());
        imports.reads().bean(bean);
        if (imports.isChecking()) {
            return type.cast(forCopy(bean));
        }
        // The scope replaces its bean, and never changes it.
        Object snapshot = beans.isInRefreshScope(bean) ? factory.getBean(bean) : snapshots.get(bean);
        return type.cast(snapshot != null ? snapshot : snapshot(bean));
    }

    private synchronized void requireExisting(Class<?> type) {
        creating.flatMap(Copies::standIns).ifPresent(standIns -> Stream.of(factory.getBeanNamesForType(type)).forEach(standIns::requireExisting));
    }

    /** The caller is a copy, which may be getting other values than the published ones. */
    private synchronized Object forCopy(String bean) {
        return creating.filter(copies -> copies.containsLocalBean(bean)).map(copies -> copies.getBean(bean))
                .or(() -> Optional.ofNullable(snapshots.get(bean)))
                .orElseGet(() -> imports.withPublished(() -> factory.getBean(bean)));
    }

    private synchronized Object snapshot(String bean) {
        Object snapshot = snapshots.get(bean);
        if (snapshot == null) {
            snapshot = initialized(bean, imports.visible()).orElseGet(() -> bound(bean, imports.visible()));
            snapshots.put(bean, snapshot);
        }
        return snapshot;
    }

    private Object create(Copies copies, String bean, Map<Location, Content> contents) {
        Optional<Copies> outer = creating;
        creating = Optional.of(copies);
        try {
            return imports.with(contents, () -> copies.getBean(bean));
        } finally {
            creating = outer;
        }
    }

    private Object bound(String bean, Map<Location, Content> contents) {
        return create(Copies.bound(factory, imports, Set.of(bean)), bean, contents);
    }

    private Optional<Object> initialized(String bean, Map<Location, Content> contents) {
        Copies copies = Copies.initialized(factory, imports, Set.of(bean), beans::derivesValues);
        Optional<Object> copy = attempt(() -> create(copies, bean, contents));
        copy.ifPresent(created -> repeatable.add(bean));
        return copy;
    }

    private static Optional<Object> attempt(Supplier<Object> creation) {
        try {
            return Optional.of(creation.get());
        } catch (BeansException e) {
            return Optional.empty();
        }
    }

    /** Called when the singletons exist. */
    synchronized void rememberInitialValues() {
        beans.reloadable().stream().filter(factory::containsSingleton).filter(beans::derivesValues).forEach(
                bean -> beans.mutableInstance(bean).ifPresent(target -> initial.put(bean, duplicate(bean, target, imports.visible()))));
    }

    /** A copy that has the bean's derived values, although its own init method has not run. */
    private Object duplicate(String bean, Object target, Map<Location, Content> contents) {
        Optional<Object> copy = attempt(() -> bound(bean, contents));
        copy.ifPresent(created -> BeanUpdate.copyChanges(created, target, created, List.of()));
        return copy.orElse(target);
    }

    /** Binds and validates the next values. It creates no other bean, and runs no init or destroy method. Throws if they are not valid. */
    synchronized Change check(Difference difference, Map<Location, Content> applied, Map<Location, Content> next) {
        Set<String> affected = beans.affectedBy(difference);
        Trial.current().ifPresent(trial -> affected.removeIf(beans::setsStaticField));
        List<String> valid = new ArrayList<>();
        List<String> undecided = new ArrayList<>();
        for (String bean : affected) {
            StandIns standIns = new StandIns(factory, imports, affected);
            try {
                trial(bean, affected, standIns, next);
                valid.add(bean);
            } catch (BeansException e) {
                StandIns earlier = new StandIns(factory, imports, affected);
                BooleanSupplier wasValid = () -> attempt(() -> trial(bean, affected, earlier, applied)).isPresent();
                if (standIns.mayHaveCaused(e, wasValid)) {
                    undecided.add(bean);
                } else if (factory.containsSingleton(bean) || wasValid.getAsBoolean()) {
                    throw e;
                } else if (earlier.wereUsed()) {
                    undecided.add(bean);
                }
                // Otherwise, this lazy bean has never been valid, and holds up no change.
            }
        }
        valid.removeIf(beans::isInRefreshScope);
        undecided.removeIf(beans::isInRefreshScope);
        return new Change(affected, valid, undecided);
    }

    /** For a bean that Spring Cloud binds. Throws if only the next values cannot be bound to a copy of it. */
    synchronized void checkBinding(String bean, Map<Location, Content> applied, Map<Location, Content> next) {
        Set<String> copied = Set.of(bean);
        StandIns standIns = new StandIns(factory, imports, copied);
        try {
            trial(bean, copied, standIns, next);
        } catch (BeansException e) {
            if (!standIns.mayHaveCaused(e, () -> true)
                    && attempt(() -> trial(bean, copied, standIns, applied)).isPresent()) {
                throw e;
            }
        }
    }

    /** For a bean that Spring Cloud binds in place. Before its version 5.0.2, that keeps deleted values. */
    synchronized void copyChanges(String bean, Map<Location, Content> from, Map<Location, Content> to) {
        attempt(() -> bound(bean, from)).ifPresent(before -> attempt(() -> bound(bean, to)).ifPresent(after ->
                beans.mutableInstance(bean)
                        .ifPresent(target -> BeanUpdate.copyChanges(before, after, target, List.of()))));
    }

    /** The number of properties beans that cannot be bound to these values. It creates no other bean. */
    synchronized long refusals(Map<Location, Content> contents) {
        Set<String> all = new HashSet<>(beans.reloadable());
        all.addAll(beans.ofSpringCloud());
        return all.stream().filter(bean -> {
            StandIns standIns = new StandIns(factory, imports, all);
            try {
                trial(bean, all, standIns, contents);
                return false;
            } catch (BeansException e) {
                return !standIns.mayHaveCaused(e, () -> true);
            }
        }).count();
    }

    private Object trial(String bean, Set<String> affected, StandIns standIns, Map<Location, Content> contents) {
        return standIns.during(() -> create(Copies.trial(factory, imports, affected, standIns), bean, contents));
    }

    /** The properties beans that a checked revision changes. */
    final class Change {
        private final Set<String> affected;
        /** The beans that the check could not judge without creating others. */
        private final List<String> undecided;
        /** The undecided beans come first, so that they can refuse before the init methods of the others run. */
        private final List<String> renewed;

        private Change(Set<String> affected, List<String> valid, List<String> undecided) {
            this.affected = affected;
            this.undecided = undecided;
            this.renewed = new ArrayList<>(undecided);
            renewed.addAll(valid);
        }

        Set<String> beans() {
            return affected;
        }

        /**
         * Creates the new snapshots, publishes the values and updates the mutable beans.
         *
         * @throws InitializationException if an init method or an undecided bean refuses the values. Nothing is published then
         */
        void apply(Map<Location, Content> from, Map<Location, Content> to) {
            // Outside the lock: another thread may be creating one of these beans, and call get.
            Map<String, Object> targets = new HashMap<>();
            renewed.forEach(bean -> beans.mutableInstance(bean).ifPresent(target -> targets.put(bean, target)));
            synchronized (LiveProperties.this) {
                // As in the check, a lazy bean that has never been valid holds up no change.
                renewed.removeIf(bean -> undecided.contains(bean) && !factory.containsSingleton(bean) && attempt(() -> bound(bean, from)).isEmpty());
                Map<String, Object> before = new HashMap<>();
                targets.forEach((bean, target) -> before.put(bean, current(bean, target, from)));
                Map<String, Object> after = newSnapshots(from, to);
                // A second copy, so that a bean shares no mutable objects with its snapshot. An init method runs only once.
                Copies second = Copies.initialized(factory, imports, affected, bean -> false);
                after.forEach((bean, snapshot) -> {
                    if (beans.derivesValues(bean) || !targets.containsKey(bean)) {
                        second.registerSingleton(bean, snapshot);
                    }
                });
                Map<String, Object> values = new HashMap<>();
                renewed.forEach(bean -> values.put(bean, create(second, bean, to)));
                List<Object> copies = Stream.concat(after.values().stream(), second.created()).toList();

                imports.publish(to);
                Map<String, Object> updated = new ConcurrentHashMap<>(snapshots);
                updated.keySet().removeAll(affected);
                updated.putAll(after);
                updated.keySet().removeIf(beans::isInRefreshScope);
                snapshots = updated;
                targets.forEach((bean, target) -> BeanUpdate.copyChanges(
                        Objects.requireNonNull(before.get(bean)), Objects.requireNonNull(values.get(bean)), target, copies));
            }
        }

        private Object current(String bean, Object target, Map<Location, Content> contents) {
            return Optional.ofNullable(snapshots.getOrDefault(bean, initial.get(bean))).orElseGet(
                    () -> beans.derivesValues(bean) ? duplicate(bean, target, contents) : initialized(bean, contents).orElse(target));
        }

        /** Initializes each snapshot once. If an init method throws, no later one runs. */
        private Map<String, Object> newSnapshots(Map<Location, Content> from, Map<Location, Content> to) {
            Set<String> skipped = new HashSet<>();
            Copies copies = Copies.initialized(factory, imports, affected, bean -> beans.derivesValues(bean) && !skipped.contains(bean));
            for (String bean : renewed) {
                while (!copies.containsSingleton(bean)) {
                    try {
                        create(copies, bean, to);
                    } catch (BeansException e) {
                        // The failure may be that of an injected bean.
                        String failed = copies.lastFailed().orElse(bean);
                        if (!initializesOnlyOnce(failed) || !skipped.add(failed)) {
                            takeBack(created(copies).keySet(), skipped, from);
                            throw new InitializationException(e);
                        }
                        LOG.warn("The init method of " + failed + " has worked only at startup, so the bean gets its new values without it. "
                                + imports.secrets().describe(e));
                    }
                }
            }
            renewed.stream().filter(bean -> !skipped.contains(bean)).forEach(repeatable::add);
            return created(copies);
        }

        private Map<String, Object> created(Copies copies) {
            return affected.stream().filter(copies::containsSingleton).collect(Collectors.toMap(bean -> bean, copies::getBean));
        }

        /** The snapshot of the current values shows it. If there is none yet, the new one stays for {@link #get}. */
        private boolean initializesOnlyOnce(String bean) {
            return beans.derivesValues(bean) && attempt(() -> snapshot(bean)).isPresent() && !repeatable.contains(bean);
        }

        /** An init method may have passed the refused values on, so these beans get new snapshots of the valid ones. */
        private void takeBack(Set<String> done, Set<String> skipped, Map<Location, Content> valid) {
            Copies copies = Copies.initialized(factory, imports, done, bean -> beans.derivesValues(bean) && !skipped.contains(bean));
            done.stream().filter(beans::derivesValues)
                    .forEach(bean -> attempt(() -> create(copies, bean, valid)).ifPresent(snapshot -> snapshots.put(bean, snapshot)));
        }
    }
}
