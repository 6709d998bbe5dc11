package io.canvass.kv.tasks;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Groups of this process's threads, as Linux sees them. On other systems, they are empty. */
public enum NativeThreads {
    /**
     * RocksDB's compaction threads, which start with the databases. They keep running while the JVM pauses for garbage
     * collection, and would stretch that pause beyond the election timeout. RocksDB itself offers only the lowest priority, with
     * which any other busy process could stop compactions, and then writes.
     */
    COMPACTIONS("rocksdb:low"),
    /** The optimizing JIT compiler, which also runs during a garbage collection. */
    OPTIMIZER("C2 Compiler"),
    /** The carriers of virtual threads. */
    CARRIERS("ForkJoinPool-");

    private static final Logger LOG = LoggerFactory.getLogger(NativeThreads.class);
    private static final int NICER_BY = 5;
    private static final Path PROCESS = Path.of("/proc/self");
    /** {@code PRIO_PROCESS}, which on Linux names one thread. */
    private static final int OF_THREAD = 0;

    private final String namePrefix;

    NativeThreads(String namePrefix) {
        this.namePrefix = namePrefix;
    }

    /** Whether one of the threads runs or waits for a processor right now. */
    public boolean isAnyRunnable() {
        return threads().stream().anyMatch(Stat::isRunnable);
    }

    /** Gives each thread a third of the usual share of a busy processor, until it ends. Only root could undo that. */
    @SuppressWarnings("restricted")
    public void lowerPriority() {
        try {
            int nice = Stat.of(PROCESS).nice() + NICER_BY;
            Linker linker = Linker.nativeLinker();
            MethodHandle setPriority = linker.downcallHandle(
                    linker.defaultLookup().findOrThrow("setpriority"),
                    FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
            for (Stat thread : threads()) {
                if ((int) setPriority.invokeExact(OF_THREAD, thread.id(), nice) != 0) {
                    LOG.debug("Linux refused to lower the priority of thread {}", thread.id());
                }
            }
        } catch (Throwable e) {
            LOG.debug("{} keep their priority", this, e);
        }
    }

    private List<Stat> threads() {
        List<Stat> found = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(PROCESS.resolve("task"))) {
            for (Path thread : all) {
                try {
                    found.add(Stat.of(thread));
                } catch (IOException _) {
                    // The thread has ended.
                }
            }
        } catch (IOException | DirectoryIteratorException _) {
            return List.of();
        }
        found.removeIf(thread -> !thread.hasName(namePrefix));
        return found;
    }

    /** The ID, the name in parentheses, and further fields. The name is cut to 15 characters, and may contain spaces. */
    private record Stat(String line) {
        static Stat of(Path thread) throws IOException {
            return new Stat(Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1));
        }

        int id() {
            return Integer.parseInt(line.substring(0, line.indexOf(' ')));
        }

        boolean hasName(String prefix) {
            return line.startsWith(prefix, line.indexOf('(') + 1);
        }

        boolean isRunnable() {
            return field(0).equals("R");
        }

        int nice() {
            return Integer.parseInt(field(16));
        }

        private String field(int afterName) {
            return line.substring(line.lastIndexOf(')') + 2).split(" ", -1)[afterName];
        }
    }
}
