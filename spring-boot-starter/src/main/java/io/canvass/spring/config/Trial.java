package io.canvass.spring.config;

import java.io.File;
import java.lang.reflect.Modifier;
import java.net.InetAddress;
import java.net.URL;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyCaching;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.ResolvableType;
import org.springframework.core.io.InputStreamSource;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * The rules for the check of one proposal. Its author may lack the right to change the application, so the check has a
 * budget, and loads nothing that the proposal names. Used by one thread.
 */
final class Trial {
    /** In characters that the check reads. Placeholders that refer to each other could otherwise fill the heap. */
    private static final long BUDGET = 16 << 20;
    /** A placeholder may stand for a local value, whose length is not counted. */
    private static final int PLACEHOLDER_COST = 1 << 10;
    private static final int DECRYPTION_COST = 32 << 10;
    private static final List<Class<?>> LOADED = List.of(Class.class, InputStreamSource.class, File.class, Path.class,
            URL.class, InetAddress.class, AutoCloseable.class);
    /** Static, because Spring Boot reads the documents from places that know no application. */
    private static final ThreadLocal<Trial> CURRENT = new ThreadLocal<>();

    private final Imports imports;
    private final BooleanSupplier mayDecrypt;
    private final Set<String> unchecked = new TreeSet<>();
    private long spent;
    private Optional<String> stopped = Optional.empty();
    private Predicate<String> changed = name -> false;
    private Map<Location, Content> applied = Map.of();

    Trial(Imports imports, BooleanSupplier mayDecrypt) {
        this.imports = imports;
        this.mayDecrypt = mayDecrypt;
    }

    static Optional<Trial> current() {
        return Optional.ofNullable(CURRENT.get());
    }

    <T> T run(Supplier<T> work) {
        CURRENT.set(this);
        try {
            return work.get();
        } finally {
            CURRENT.remove();
        }
    }

    void compare(Difference difference, Map<Location, Content> current) {
        changed = difference::anyUnder;
        applied = current;
    }

    /** Why the check was cut short. The code in between may have caught the exception. */
    Optional<String> stopped() {
        return stopped;
    }

    /** The changed properties and classes that the check has left out. */
    Set<String> unchecked() {
        return unchecked;
    }

    void read(String value) {
        spend(8L + value.length() + (long) PLACEHOLDER_COST * StringUtils.countOccurrencesOf(value, "${"));
    }

    void decrypt() {
        if (!mayDecrypt.getAsBoolean()) {
            stop("Too many recent proposals had a {cipher} value that cannot be decrypted. Ask again in an hour");
        }
        spend(DECRYPTION_COST);
    }

    private void spend(long cost) {
        spent += cost;
        if (spent > BUDGET) {
            stop("The files have too much text, or too many placeholders or new secrets, for a check");
        }
    }

    private void stop(String reason) {
        stopped = Optional.of(reason);
        throw new IllegalStateException(reason);
    }

    /** A setter that fills a static field would give the proposed value to the application. */
    boolean skips(Class<?> type) {
        ReflectionUtils.doWithFields(type, field -> unchecked.add(type.getName()),
                field -> Modifier.isStatic(field.getModifiers()) && !Modifier.isFinal(field.getModifiers())
                        && ClassUtils.hasAtLeastOneMethodWithName(
                                type, "set" + StringUtils.capitalize(field.getName())));
        return unchecked.contains(type.getName());
    }

    /** Whether the conversion to this type, or a class that validates the result, may load what a value names. */
    static boolean mayLoad(ResolvableType type) {
        Class<?> raw = type.toClass();
        Stream<ResolvableType> elements = Stream.of(type.getComponentType(), type.asCollection().getGeneric(0),
                type.asMap().getGeneric(0), type.asMap().getGeneric(1), type.as(Optional.class).getGeneric(0));
        return LOADED.stream().anyMatch(kind -> kind.isAssignableFrom(raw))
                || elements.anyMatch(element -> element.resolve() != null && !element.equals(type) && mayLoad(element));
    }

    /** In a trial, binds the properties of such types to their current values. */
    static BindHandler guard(BindHandler parent) {
        return current().<BindHandler>map(trial -> trial.new Guard(parent)).orElse(parent);
    }

    private final class Guard extends AbstractBindHandler {
        private @Nullable ConfigurationPropertyName kept;
        private Map<Location, Content> proposed = Map.of();

        Guard(BindHandler parent) {
            super(parent);
        }

        @Override
        public <T> @Nullable Bindable<T> onStart(
                ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
            Bindable<T> result = super.onStart(name, target, context);
            if (result != null && kept == null && context.getDepth() > 0 && mayLoad(target.getType())) {
                kept = name;
                proposed = show(applied, context);
            }
            return result;
        }

        @Override
        public void onFinish(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
                @Nullable Object result) throws Exception {
            if (Objects.equals(name, kept)) {
                kept = null;
                var unused = show(proposed, context);
                if (changed.test(name.toString())) {
                    unchecked.add(name.toString());
                }
            }
            super.onFinish(name, target, context, result);
        }

        private Map<Location, Content> show(Map<Location, Content> contents, BindContext context) {
            ConfigurationPropertyCaching.get(context.getSources()).clear();
            return imports.swap(contents);
        }
    }
}
