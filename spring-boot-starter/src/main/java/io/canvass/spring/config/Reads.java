package io.canvass.spring.config;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/** Records the names that the start and each refresh-scoped bean read, whether they exist or not. Thread-safe. */
final class Reads {
    // Not static, because each application has its own. A value stays only for the length of a call.
    @SuppressWarnings("ThreadLocalUsage")
    private final ThreadLocal<Inputs> current = new ThreadLocal<>();
    private final Set<Thread> binding = ConcurrentHashMap.newKeySet();
    private final Set<String> atStartup = ConcurrentHashMap.newKeySet();
    private final Set<String> inScope = ConcurrentHashMap.newKeySet();
    private volatile boolean starting;

    /** @param properties includes those that were asked for and did not exist */
    record Inputs(Set<String> properties, Set<String> beans) {
        Inputs() {
            this(ConcurrentHashMap.newKeySet(), ConcurrentHashMap.newKeySet());
        }
    }

    <T> T into(Inputs inputs, Supplier<T> work) {
        Inputs outer = current.get();
        current.set(inputs);
        try {
            return work.get();
        } finally {
            if (outer == null) {
                current.remove();
            } else {
                current.set(outer);
            }
        }
    }

    boolean isRecording() {
        return current.get() != null;
    }

    void property(String name) {
        Inputs inputs = current.get();
        if (inputs != null) {
            inputs.properties().add(name);
        }
    }

    /** Call this after the environment's post-processors, because a decryptor goes through all values. */
    void startBegins() {
        starting = true;
    }

    /** Later lookups do not count as read once: code that looks up a name after startup is expected to do so again. */
    void startEnds() {
        starting = false;
    }

    void lookedUp(String name) {
        if ((starting || isRecording()) && !name.isEmpty() && !binding.contains(Thread.currentThread())) {
            (isRecording() ? inScope : atStartup).add(name);
        }
    }

    /** The names read at startup, except for a properties bean or a refresh-scoped bean. */
    Set<String> atStartup() {
        return atStartup;
    }

    /** The names that refresh-scoped beans have read, except for a properties bean. */
    Set<String> inScope() {
        return inScope;
    }

    /** Marks the lookups for a properties bean. */
    BindHandler watch(BindHandler parent) {
        return new AbstractBindHandler(parent) {
            @Override
            public <T> @Nullable Bindable<T> onStart(
                    ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
                binding.add(Thread.currentThread());
                return super.onStart(name, target, context);
            }

            @Override
            public void onFinish(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
                    @Nullable Object result) throws Exception {
                leave(context);
                super.onFinish(name, target, context, result);
            }

            @Override
            public @Nullable Object onFailure(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
                    Exception error) throws Exception {
                leave(context);
                return super.onFailure(name, target, context, error);
            }

            private void leave(BindContext context) {
                if (context.getDepth() == 0) {
                    binding.remove(Thread.currentThread());
                }
            }
        };
    }

    void bean(String name) {
        Inputs inputs = current.get();
        if (inputs != null) {
            inputs.beans().add(name);
        }
    }
}
