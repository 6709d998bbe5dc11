package io.canvass.packaging;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Removes RocksDB's builds for unsupported processors from the server's jar. RocksDB publishes no smaller jar that has
 * arm64. The zip file system copies the other entries without compressing them again.
 */
public final class NativeLibraries {
    private static final Pattern SUPPORTED = Pattern.compile("librocksdbjni-(linux64|linux-aarch64|osx-|win64)");

    private NativeLibraries() {}

    /** Argument: the jar. The result depends on the JVM's time zone. */
    public static void main(String[] arguments) throws IOException {
        Path jar = Path.of(arguments[0]);
        Path copy = Path.of(jar + ".rocksdb");
        // Spring Boot's loader needs nested jars without compression.
        try (FileSystem server = FileSystems.newFileSystem(jar, Map.of("compressionMethod", "STORED"))) {
            List<Path> found = list(server.getPath("BOOT-INF/lib"), "rocksdbjni-*.jar");
            if (found.size() != 1) {
                throw new IllegalStateException(jar + " should have one jar of RocksDB, but has " + found);
            }
            Path nested = found.get(0);
            FileTime time = Files.getLastModifiedTime(nested);
            Files.write(copy, Files.readAllBytes(nested));
            if (removeUnsupported(copy)) {
                Files.write(nested, Files.readAllBytes(copy));
                Files.getFileAttributeView(nested, BasicFileAttributeView.class).setTimes(time, time, time);
            }
        } finally {
            Files.deleteIfExists(copy);
        }
    }

    private static boolean removeUnsupported(Path rocksDb) throws IOException {
        try (FileSystem files = FileSystems.newFileSystem(rocksDb)) {
            List<Path> builds = list(files.getPath("/"), "librocksdbjni-*");
            builds.removeIf(build -> SUPPORTED.matcher(build.toString()).find());
            for (Path build : builds) {
                Files.delete(build);
            }
            return !builds.isEmpty();
        }
    }

    private static List<Path> list(Path folder, String glob) throws IOException {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, glob)) {
            files.forEach(found::add);
        }
        return found;
    }
}
