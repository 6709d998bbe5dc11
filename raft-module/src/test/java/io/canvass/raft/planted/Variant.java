package io.canvass.raft.planted;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * A copy of {@code io.canvass.raft} and its tests with one fault injected. It shares only JDK and library classes with
 * its caller, so the two exchange lists of strings.
 */
public final class Variant {
    private final VariantLoader loader;

    private Variant(String name, Map<String, byte[]> changed) {
        loader = new VariantLoader(name, changed, Variant.class.getClassLoader());
    }

    /**
     * Compiles the fault.
     *
     * @throws PlantedFaultException if it does not match the source or does not compile
     */
    public static Variant of(Fault fault) {
        return new Variant(fault.name(), Recompiler.compile(fault));
    }

    /** A variant without a fault, as a control: every check must pass on it. */
    public static Variant unchanged() {
        return new Variant("unchanged", Map.of());
    }

    public Class<?> load(String className) {
        try {
            return loader.loadClass(className);
        } catch (ClassNotFoundException e) {
            throw new PlantedFaultException("There is no " + className, e);
        }
    }

    /** Calls a static method without parameters inside the variant, and returns its result as text. */
    public String call(String className, String methodName) throws ReflectiveOperationException {
        Method method = load(className).getDeclaredMethod(methodName);
        method.setAccessible(true);
        return String.valueOf(method.invoke(null));
    }

    /**
     * Calls a function inside the variant, on a new thread with the variant's context class loader.
     *
     * @param className a public {@code Function<List<String>, List<String>>} with a public no-argument constructor
     * @throws TimeoutException if the call exceeds the limit; its daemon thread is interrupted and abandoned
     */
    public List<String> ask(String className, List<String> arguments, Duration atMost) throws TimeoutException {
        CompletableFuture<List<String>> answer = new CompletableFuture<>();
        Thread thread = new Thread(() -> answer(answer, className, arguments), loader.getName());
        thread.setContextClassLoader(loader);
        thread.setDaemon(true);
        thread.start();
        try {
            return answer.get(atMost.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new PlantedFaultException("Interrupted while " + className + " was running", e);
        } catch (ExecutionException e) {
            throw new PlantedFaultException(className + " failed with " + arguments, e);
        } finally {
            thread.interrupt();
        }
    }

    @SuppressWarnings("unchecked") // The contract of ask() guarantees this type.
    private void answer(CompletableFuture<List<String>> answer, String className, List<String> arguments) {
        try {
            Object made = load(className).getConstructor().newInstance();
            answer.complete(((Function<List<String>, List<String>>) made).apply(arguments));
        } catch (ReflectiveOperationException | RuntimeException | Error e) {
            answer.completeExceptionally(e);
        }
    }
}
