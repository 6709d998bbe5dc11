package io.canvass.spring.config;

import java.lang.StackWalker.StackFrame;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.PropertyResolver;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;

/**
 * The names that the application has looked up, whether they exist or not, except for its properties beans. Only the
 * stack tells a {@code @Value}, which a check can repeat, from a condition or other code. Thread-safe.
 */
final class Lookups {
    /** An application may look up names that its users send. */
    private static final int MAX_NAMES = 20_000;
    private static final int MAX_FRAMES = 48;
    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);
    private static final ThreadLocal<Boolean> BINDING = ThreadLocal.withInitial(() -> false);

    private final Set<String> byCode = ConcurrentHashMap.newKeySet();
    private final Set<String> byAnnotation = ConcurrentHashMap.newKeySet();
    private final Set<String> once = ConcurrentHashMap.newKeySet();
    private volatile boolean started;

    /** From now on, code that looks up a name is expected to do so again. */
    void started() {
        started = true;
    }

    /** @param refreshed whether the value is for a bean of the refresh scope */
    void add(String name, boolean refreshed) {
        if (BINDING.get() || (byCode.contains(name) && (started || once.contains(name))) || isFull()) {
            return;
        }
        List<StackFrame> frames = STACK.walk(all -> all.limit(MAX_FRAMES).toList());
        // Actuator and decryptors go through all values of a source, and use none.
        if (frames.stream().map(StackFrame::getDeclaringClass)
                .anyMatch(type -> type == Binder.class || PropertyResolver.class.isAssignableFrom(type))) {
            boolean annotated = frames.stream()
                    .dropWhile(frame -> !frame.getMethodName().equals("resolveEmbeddedValue"))
                    .skip(1).map(StackFrame::getDeclaringClass).filter(type -> type != EmbeddedValueResolver.class)
                    .limit(1).anyMatch(type -> BeanFactory.class.isAssignableFrom(type)
                            || type == ScheduledAnnotationBeanPostProcessor.class);
            (annotated ? byAnnotation : byCode).add(name);
            if (!refreshed && (annotated || !started)) {
                once.add(name);
            }
        }
    }

    private boolean isFull() {
        return byCode.size() + byAnnotation.size() >= MAX_NAMES;
    }

    /** Includes the names below a name, because a binder asks only for those that exist. */
    Predicate<Name> byCode() {
        return isFull() ? name -> true : under(byCode);
    }

    /** For a {@code @Value} or {@code @Scheduled}. */
    Predicate<Name> byAnnotation() {
        Set<String> letters = Name.lettersOf(byAnnotation);
        return name -> letters.contains(name.letters());
    }

    /** At startup or for an annotation, outside the refresh scope. */
    Predicate<Name> once() {
        return under(once);
    }

    private static Predicate<Name> under(Set<String> names) {
        Set<String> letters = Name.lettersOf(names.stream().filter(name -> !name.isEmpty()).toList());
        return name -> !name.isStarters() && name.isUnder(letters);
    }

    /** Hides the lookups for a properties bean. */
    static BindHandler hide(BindHandler parent) {
        return new AbstractBindHandler(parent) {
            @Override
            public <T> @Nullable Bindable<T> onStart(
                    ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
                BINDING.set(true);
                return super.onStart(name, target, context);
            }

            @Override
            public void onFinish(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
                    @Nullable Object result) throws Exception {
                BINDING.set(context.getDepth() > 0);
                super.onFinish(name, target, context, result);
            }

            @Override
            public @Nullable Object onFailure(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
                    Exception error) throws Exception {
                BINDING.set(context.getDepth() > 0);
                return super.onFailure(name, target, context, error);
            }
        };
    }
}
