package io.canvass.raft.simulation;

import java.lang.reflect.Constructor;
import java.util.concurrent.Executor;

/**
 * Creates virtual threads on a custom scheduler, so that the simulator decides which thread runs when. This uses an
 * internal JDK constructor and needs {@code --add-opens java.base/java.lang=ALL-UNNAMED}.
 */
public final class Turns {
    private static final Constructor<?> BUILDER = constructor();

    private Turns() {}

    private static Constructor<?> constructor() {
        try {
            Constructor<?> found = Class.forName("java.lang.ThreadBuilders$VirtualThreadBuilder")
                    .getDeclaredConstructor(Executor.class);
            found.setAccessible(true);
            return found;
        } catch (ReflectiveOperationException | RuntimeException e) {
            throw new IllegalStateException(
                    "The simulator needs a JVM that was started with --add-opens java.base/java.lang=ALL-UNNAMED", e);
        }
    }

    /** @param turns receives each runnable thread and runs it until it blocks */
    public static Thread.Builder.OfVirtual threads(Executor turns) {
        try {
            return (Thread.Builder.OfVirtual) BUILDER.newInstance(turns);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Cannot create virtual threads with a custom scheduler", e);
        }
    }
}
