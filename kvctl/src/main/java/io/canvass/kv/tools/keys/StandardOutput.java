package io.canvass.kv.tools.keys;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/** Asks the operating system about the standard output. */
final class StandardOutput {
    private static final int DESCRIPTOR = 1;
    /** {@code struct pollfd} is an int descriptor, a short of requested events and a short of returned events. */
    private static final long POLLFD_BYTES = 8;
    private static final long RETURNED_EVENTS_OFFSET = 6;
    private static final int POLLERR_OR_POLLHUP = 0x8 | 0x10;

    private StandardOutput() {}

    /** Calls the listener when the reader of a pipe has ended. Otherwise only the next write shows that, which may never come. */
    static void whenClosed(Runnable listener) {
        Thread.ofPlatform().daemon().name("kvctl-output").start(() -> {
            if (awaitClosed()) {
                listener.run();
            }
        });
    }

    /** Returns false if the system cannot tell. */
    @SuppressWarnings("restricted")
    private static boolean awaitClosed() {
        try (Arena arena = Arena.ofConfined()) {
            Linker linker = Linker.nativeLinker();
            MethodHandle poll = linker.downcallHandle(
                    linker.defaultLookup().findOrThrow("poll"),
                    FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_LONG, ValueLayout.JAVA_INT));
            MemorySegment request = arena.allocate(POLLFD_BYTES, Integer.BYTES);
            request.set(ValueLayout.JAVA_INT, 0, DESCRIPTOR);
            return (int) poll.invokeExact(request, 1L, -1) > 0
                    && (request.get(ValueLayout.JAVA_SHORT, RETURNED_EVENTS_OFFSET) & POLLERR_OR_POLLHUP) != 0;
        } catch (Throwable _) {
            return false;
        }
    }
}
