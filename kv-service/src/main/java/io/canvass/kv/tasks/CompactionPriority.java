package io.canvass.kv.tasks;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives RocksDB's compaction threads a third of the usual share of a busy processor, on Linux. They keep running while the JVM
 * pauses for garbage collection, and would stretch that pause beyond the election timeout. RocksDB itself offers only the lowest
 * priority, with which any other busy process could stop compactions, and then writes.
 */
public final class CompactionPriority {
    private static final Logger LOG = LoggerFactory.getLogger(CompactionPriority.class);
    private static final int NICER_BY = 5;
    private static final Path THREADS = Path.of("/proc/self/task");
    private static final String THREAD_NAME = "rocksdb:low";
    /** {@code PRIO_PROCESS}, which on Linux names one thread. */
    private static final int OF_THREAD = 0;

    private CompactionPriority() {}

    /** Call this after the databases are open, because that starts the threads. */
    @SuppressWarnings("restricted")
    public static void lower() {
        if (!Files.isDirectory(THREADS)) {
            return;
        }
        try {
            Linker linker = Linker.nativeLinker();
            MethodHandle setPriority = linker.downcallHandle(
                    linker.defaultLookup().findOrThrow("setpriority"),
                    FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
            int nice = niceOf(Path.of("/proc/self")) + NICER_BY;
            for (Path thread : threads()) {
                if ((int) setPriority.invokeExact(OF_THREAD, Integer.parseInt(thread.getFileName().toString()), nice) != 0) {
                    LOG.debug("Linux refused to lower the priority of {}", thread);
                }
            }
        } catch (Throwable e) {
            LOG.debug("Compactions keep their priority", e);
        }
    }

    private static List<Path> threads() throws IOException {
        List<Path> compacting = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(THREADS)) {
            for (Path thread : all) {
                try {
                    if (Files.readString(thread.resolve("comm")).strip().equals(THREAD_NAME)) {
                        compacting.add(thread);
                    }
                } catch (IOException _) {
                    // The thread has ended.
                }
            }
        }
        return compacting;
    }

    /** The nice value is the 17th field after the name, which may contain spaces. */
    private static int niceOf(Path thread) throws IOException {
        String stat = Files.readString(thread.resolve("stat"));
        return Integer.parseInt(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[16]);
    }
}
