package io.canvass.kv.node.simulation;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import org.springframework.util.FileSystemUtils;

/** The real files of a run. */
final class Folders {
    private Folders() {}

    /** A new folder, in memory if the machine offers that, because syncs would take most of a run's time. */
    static Path create() {
        Path memory = Path.of("/dev/shm");
        try {
            boolean roomy = Files.isWritable(memory) && Files.getFileStore(memory).getUsableSpace() > 2L << 30;
            return Files.createTempDirectory(roomy ? memory : Path.of(System.getProperty("java.io.tmpdir")), "canvass-run");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void delete(Path folder) {
        try {
            FileSystemUtils.deleteRecursively(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void copy(Path from, Path to) {
        delete(to);
        try {
            FileSystemUtils.copyRecursively(from, to);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The sizes of all files below the folder, which may come and go meanwhile. */
    static LongStream sizes(File folder) {
        File[] inside = folder.listFiles();
        return inside == null ? LongStream.of(folder.length()) : Stream.of(inside).flatMapToLong(Folders::sizes);
    }
}
