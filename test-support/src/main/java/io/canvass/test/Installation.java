package io.canvass.test;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLConnection;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** The unpacked server. It is installed once for each build of Canvass, and shared between test runs. */
final class Installation {
    private static final String SERVER = "canvass-kv-service.jar";
    /** The classes that child processes need. They must have no nested classes. */
    private static final List<String> CLASSES = List.of("NodeMain.class", "NodeProcess.class", "StartCache.class", "Installation.class");

    private final Path javaHome;
    private final Path folder;

    Installation(Path javaHome, Path folder) {
        this.javaHome = javaHome;
        this.folder = folder;
    }

    /** Unpacks the server unless an earlier run has done so. */
    static synchronized Installation get() throws IOException, InterruptedException {
        Path javaHome = JavaHome.find().toRealPath();
        Path cache = Path.of(System.getProperty("canvass.test.cache", System.getProperty("user.home") + "/.cache/canvass-test"));
        long build = checksum(SERVER);
        for (String name : CLASSES) {
            build = 31 * build + checksum(name);
        }
        Path folder = Files.createDirectories(cache.resolve(Long.toHexString(build))).toRealPath();
        try (FileChannel lock = FileChannel.open(folder.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            // Excludes other test JVMs until the channel is closed.
            lock.lock();
            Installation installation = new Installation(javaHome, folder);
            installation.unpack();
            return installation;
        }
    }

    Path folder() {
        return folder;
    }

    /** A folder for files that work only with this JDK. */
    Path jdkFolder() throws IOException {
        String jdk = javaHome + Files.readString(javaHome.resolve("release"));
        return Files.createDirectories(folder.resolve("jdk-" + Integer.toHexString(jdk.hashCode())));
    }

    private static URL resource(String name) {
        return Objects.requireNonNull(Installation.class.getResource(name), "canvass-test lacks " + name + ". Build it with mvn package.");
    }

    private static long checksum(String name) throws IOException {
        URLConnection connection = resource(name).openConnection();
        if (connection instanceof JarURLConnection jar) {
            return jar.getJarEntry().getCrc();
        }
        try (CheckedInputStream in = new CheckedInputStream(connection.getInputStream(), new CRC32())) {
            in.transferTo(OutputStream.nullOutputStream());
            return in.getChecksum().getValue();
        }
    }

    String classPath() {
        return folder.resolve("main.jar") + File.pathSeparator + folder.resolve("server").resolve(SERVER);
    }

    /** The command that runs Java with these arguments. */
    List<String> java(String... options) {
        List<String> command = new ArrayList<>(List.of(
                javaHome.resolve("bin/java").toString(),
                // The young generation is large enough for a start without a collection.
                "-Xms256m",
                "-Xmn160m",
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                // Otherwise each constructor that Spring calls generates classes for a method handle.
                "-Djdk.reflect.useNativeAccessorOnly=true",
                "--enable-native-access=ALL-UNNAMED"));
        command.addAll(List.of(options));
        return command;
    }

    /** Unpacks into plain jars, because an AOT cache supports neither nested jars nor class directories. */
    private void unpack() throws IOException, InterruptedException {
        Path complete = folder.resolve("complete");
        if (Files.exists(complete)) {
            return;
        }
        Path packed = folder.resolve(SERVER);
        try (InputStream in = resource(SERVER).openStream()) {
            Files.copy(in, packed, StandardCopyOption.REPLACE_EXISTING);
        }
        Process extract = NodeProcess.builder(java("-Djarmode=tools", "-jar", SERVER, "extract", "--force", "--destination", "server"))
                .directory(folder.toFile())
                .start();
        String output = new String(extract.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (extract.waitFor() != 0) {
            throw new IOException("Could not unpack " + packed + ": " + output);
        }
        Files.delete(packed);
        try (ZipOutputStream jar = new ZipOutputStream(Files.newOutputStream(folder.resolve("main.jar")))) {
            for (String name : CLASSES) {
                jar.putNextEntry(new ZipEntry("io/canvass/test/" + name));
                try (InputStream in = resource(name).openStream()) {
                    in.transferTo(jar);
                }
            }
        }
        Files.createFile(complete);
    }
}
