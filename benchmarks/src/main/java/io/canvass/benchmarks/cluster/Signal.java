package io.canvass.benchmarks.cluster;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Linux signals, sent by a system call. Starting a {@code kill} process would add milliseconds to a measurement. */
public enum Signal {
    /** Only checks that the process exists. */
    NONE(0),
    KILL(9),
    CONT(18),
    STOP(19);

    @SuppressWarnings("restricted")
    private static final MethodHandle SEND = Linker.nativeLinker().downcallHandle(
            Linker.nativeLinker().defaultLookup().findOrThrow("kill"),
            FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));

    private final int number;

    Signal(int number) {
        this.number = number;
    }

    public void send(ProcessHandle process) throws IOException {
        int result;
        try {
            result = (int) SEND.invokeExact((int) process.pid(), number);
        } catch (Throwable e) {
            throw new IOException("Cannot call kill", e);
        }
        if (result != 0) {
            throw new IOException("Cannot send the signal " + this + " to process " + process.pid());
        }
    }

    /** Whether every thread has stopped. After {@link #STOP}, threads keep running until one of them has handled the signal. */
    public static boolean hasStopped(ProcessHandle process) throws IOException {
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/" + process.pid() + "/task"))) {
            for (Path thread : threads) {
                String stat = Files.readString(thread.resolve("stat"));
                if (stat.charAt(stat.lastIndexOf(')') + 2) != 'T') {
                    return false;
                }
            }
            return true;
        } catch (NoSuchFileException _) {
            return false;
        }
    }
}
