package io.canvass.kv.node.support.disk;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

/**
 * The inodes of a file system. Each file needs one, so a disk without them is full whatever its free space. Java
 * reports only bytes, so this calls POSIX's {@code statvfs}, on 64-bit Linux.
 */
public record Inodes(long free, long total) {
    /** For other systems, and for file systems without a limit. */
    static final Inodes UNKNOWN = new Inodes(Long.MAX_VALUE, Long.MAX_VALUE);

    /** The places of {@code f_files} and {@code f_favail} among the longs of {@code struct statvfs}, which has 14. */
    private static final int FILES = 5;
    private static final int AVAILABLE = 7;
    private static final int MAX_LONGS = 32;

    private static final Optional<MethodHandle> STATVFS = find();

    @SuppressWarnings("restricted")
    private static Optional<MethodHandle> find() {
        if (!"Linux".equals(System.getProperty("os.name")) || ADDRESS.byteSize() != Long.BYTES) {
            return Optional.empty();
        }
        try {
            Linker linker = Linker.nativeLinker();
            FunctionDescriptor signature = FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS);
            return linker.defaultLookup().find("statvfs").map(function -> linker.downcallHandle(function, signature));
        } catch (IllegalCallerException | UnsupportedOperationException _) {
            return Optional.empty();
        }
    }

    /** May block. */
    static Inodes of(Path directory) {
        Inodes found = STATVFS.map(function -> call(function, directory)).orElse(UNKNOWN);
        // Some network file systems report no free inodes, although they have no limit.
        return found.total <= 0 || found.free < 0 || (found.free == 0 && canCreateFile(directory)) ? UNKNOWN : found;
    }

    private static Inodes call(MethodHandle statvfs, Path directory) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment result = arena.allocate(JAVA_LONG, MAX_LONGS);
            return (int) statvfs.invokeExact(arena.allocateFrom(directory.toString()), result) == 0
                    ? new Inodes(result.getAtIndex(JAVA_LONG, AVAILABLE), result.getAtIndex(JAVA_LONG, FILES))
                    : UNKNOWN;
        } catch (Error e) {
            throw e;
        } catch (Throwable _) {
            return UNKNOWN;
        }
    }

    private static boolean canCreateFile(Path directory) {
        try {
            Files.delete(Files.write(directory.resolve("inode-probe"), new byte[0]));
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
