package io.canvass.kv.node.support.tasks;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.lang.foreign.ValueLayout.JAVA_INT;

/** The threads that must yield to consensus and to the garbage collector when the processors are busy. Only on Linux. */
public enum LowPriority {
    /**
     * RocksDB's compactions keep running while the JVM pauses for garbage collection, and would stretch that pause beyond the election
     * timeout. RocksDB itself offers only the lowest priority, with which any other busy process could stop them, and then writes.
     */
    COMPACTIONS("rocksdb:low.*|state-compactor"),
    /**
     * The optimizing compiler, TLS handshakes, the etcd port and the carriers of virtual threads. If the carriers ranked lower, new
     * requests would arrive faster than they begin, and those in progress would not continue.
     */
    REQUESTS("C2 CompilerThre.*|kv-tls-.*|kv-etcd-io.*|ForkJoinPool-.*");

    private static final Logger LOG = LoggerFactory.getLogger(LowPriority.class);
    /** {@code PRIO_PROCESS}, which on Linux names one thread. */
    private static final int OF_THREAD = 0;
    /** Five steps leave a third of the usual share of a busy processor. */
    private static final int NICER_BY = 5;

    private final Pattern names;

    LowPriority(String names) {
        this.names = Pattern.compile(names);
    }

    /**
     * Leaves the heartbeats' thread enough time during bursts of requests. A process cannot undo this. So it is done only in one that
     * leads a session, as in a container or a service, where Linux does not give the time to other programs instead.
     */
    static void favorConsensus() {
        if (leadsSession()) {
            REQUESTS.lower();
        }
    }

    private static boolean leadsSession() {
        try {
            return (int) function("getsid", JAVA_INT).invokeExact(0) == pid();
        } catch (Throwable _) {
            return false;
        }
    }

    private static int pid() {
        return (int) ProcessHandle.current().pid();
    }

    /** Lowers the threads that exist now. Repeating it lowers them no further. */
    public void lower() {
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
            int nice = (int) function("getpriority", JAVA_INT, JAVA_INT).invokeExact(OF_THREAD, pid()) + NICER_BY;
            MethodHandle setPriority = function("setpriority", JAVA_INT, JAVA_INT, JAVA_INT);
            for (Path thread : threads) {
                if (includes(thread)) {
                    int _ = (int) setPriority.invokeExact(OF_THREAD, Integer.parseInt(thread.getFileName().toString()), nice);
                }
            }
        } catch (Throwable e) {
            LOG.debug("{} keep their priority", this, e);
        }
    }

    @SuppressWarnings("restricted")
    private static MethodHandle function(String name, MemoryLayout... arguments) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, arguments));
    }

    private boolean includes(Path thread) {
        try {
            return names.matcher(Files.readString(thread.resolve("comm")).strip()).matches();
        } catch (IOException _) {
            // The thread has ended.
            return false;
        }
    }
}
