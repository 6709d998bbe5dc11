package io.canvass.kv.tasks;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.lang.foreign.ValueLayout.JAVA_INT;

/**
 * RocksDB's compaction threads keep running while the JVM pauses for garbage collection, and would stretch that pause beyond the
 * election timeout. RocksDB itself offers only the lowest priority, with which any other busy process could stop compactions, and
 * then writes.
 */
public final class CompactionPriority {
    private static final Logger LOG = LoggerFactory.getLogger(CompactionPriority.class);
    private static final int NICER_BY = 5;
    /** {@code PRIO_PROCESS}, which on Linux names one thread. */
    private static final int OF_THREAD = 0;

    private CompactionPriority() {}

    /** Gives the threads a third of the usual share of a busy processor, on Linux. Call it after the databases are open. */
    public static void lower() {
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
            int nice = (int) function("getpriority", JAVA_INT, JAVA_INT).invokeExact(OF_THREAD, 0) + NICER_BY;
            MethodHandle setPriority = function("setpriority", JAVA_INT, JAVA_INT, JAVA_INT);
            for (Path thread : threads) {
                if (compacts(thread)) {
                    int _ = (int) setPriority.invokeExact(OF_THREAD, Integer.parseInt(thread.getFileName().toString()), nice);
                }
            }
        } catch (Throwable e) {
            LOG.debug("Compactions keep their priority", e);
        }
    }

    @SuppressWarnings("restricted")
    private static MethodHandle function(String name, MemoryLayout... arguments) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, arguments));
    }

    private static boolean compacts(Path thread) {
        try {
            return Files.readString(thread.resolve("comm")).startsWith("rocksdb:low");
        } catch (IOException _) {
            // The thread has ended.
            return false;
        }
    }
}
