package io.canvass.test;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;

/**
 * Three files that shorten a node's start: Spring's generated bean definitions, RocksDB's unpacked library and the JVM's AOT cache. A
 * separate process builds them, because a short test run would end first.
 */
final class StartCache {
    private static final AtomicBoolean BUILD_STARTED = new AtomicBoolean();

    private final Installation installation;
    private final Path folder;
    private final Path beans;
    private final Path aotCache;
    private final Path log;

    StartCache(Installation installation) throws IOException {
        this.installation = installation;
        this.folder = installation.jdkFolder();
        this.beans = folder.resolve("beans.jar");
        this.aotCache = folder.resolve("node.aot");
        this.log = folder.resolve("build.log");
    }

    boolean isReady() {
        return Files.exists(aotCache);
    }

    /**
     * The command that starts a node, up to the main class.
     *
     * @param defaultSettings whether the generated bean definitions apply; other settings can add or remove beans
     */
    List<String> command(boolean defaultSettings) {
        return command(defaultSettings, "-XX:AOTCache=" + aotCache);
    }

    private List<String> command(boolean generatedBeans, String cacheOption) {
        return installation.java(
                cacheOption,
                // Machine code in the cache would crash an older processor, if the folder moves there (JDK-8388703).
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-AOTAdapterCaching",
                "-Djava.library.path=" + folder,
                "-Dspring.aot.enabled=" + generatedBeans,
                "-cp",
                installation.classPath() + File.pathSeparator + beans);
    }

    /** Starts the build, at most once in each JVM. */
    void buildInBackground() throws IOException {
        if (BUILD_STARTED.compareAndSet(false, true)) {
            startBuild();
        }
    }

    void buildAndWait() throws IOException, InterruptedException {
        if (startBuild().waitFor() != 0) {
            throw new IOException("The start cache was not built. See " + log + ", or set the system property canvass.test.aot=false.");
        }
    }

    private Process startBuild() throws IOException {
        System.getLogger(CanvassServer.class.getName()).log(System.Logger.Level.INFO, "Building a cache for faster starts. Log: " + log);
        List<String> command =
                installation.java("-cp", installation.classPath(), StartCache.class.getName(), installation.folder().toString());
        return NodeProcess.builder(command).directory(folder.toFile()).redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())).start();
    }

    /** @param args the installation's folder */
    public static void main(String[] args) throws IOException, InterruptedException, ReflectiveOperationException {
        StartCache cache = new StartCache(new Installation(Path.of(System.getProperty("java.home")).toRealPath(), Path.of(args[0])));
        try (FileChannel lock = FileChannel.open(cache.folder.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            if (!cache.isReady()) {
                Path scratch = cache.folder.resolve("scratch");
                NodeMain.delete(scratch.toFile());
                cache.generateBeans(scratch);
                cache.unpackRocksDb();
                cache.train(scratch);
                NodeMain.delete(scratch.toFile());
            }
        }
    }

    private void generateBeans(Path scratch) throws IOException, ReflectiveOperationException {
        Path sources = scratch.resolve("sources");
        String classes = scratch.resolve("classes").toString();
        List<String> generator = new ArrayList<>(List.of(NodeMain.APPLICATION, sources.toString(), classes, classes, "io.canvass", "node"));
        generator.addAll(NodeProcess.arguments());
        NodeMain.callMain("org.springframework.boot.SpringApplicationAotProcessor", generator.toArray(String[]::new));

        List<String> javac = new ArrayList<>(
                List.of("-proc:none", "-parameters", "-d", classes, "-cp", installation.classPath() + File.pathSeparator + classes));
        try (Stream<Path> files = Files.walk(sources)) {
            files.filter(Files::isRegularFile).forEach(file -> javac.add(file.toString()));
        }
        run("javac", javac.toArray(String[]::new));
        run("jar", "--create", "--file", beans.toString(), "-C", classes, ".");
    }

    /** If the jar has no library under the usual name for this platform, each node looks for another one itself. */
    private void unpackRocksDb() throws IOException, ReflectiveOperationException {
        Class<?> platform = Class.forName("org.rocksdb.util.Environment");
        String name = (String) platform.getMethod("getJniLibraryFileName", String.class).invoke(null, "rocksdb");
        try (InputStream library = platform.getResourceAsStream("/" + name)) {
            if (library != null) {
                Files.copy(library, folder.resolve(name), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private static void run(String name, String... arguments) throws IOException {
        ToolProvider tool = ToolProvider.findFirst(name)
                .orElseThrow(() -> new IOException(name + " is missing. Set the system property canvass.test.java-home to a JDK."));
        if (tool.run(System.out, System.err, arguments) != 0) {
            throw new IOException(name + " failed");
        }
    }

    private void train(Path scratch) throws IOException, InterruptedException {
        Path partial = scratch.resolve("node.aot");
        try (NodeProcess node = NodeProcess.start(command(true, "-XX:AOTCacheOutput=" + partial))) {
            try (CanvassClient client = CanvassClient.builder().nodes(node.url()).timeout(Duration.ofMinutes(1)).build()) {
                client.put("key", "value");
                client.get("key");
            }
            if (!node.exit() || !Files.exists(partial)) {
                throw new IOException("The JVM wrote no AOT cache");
            }
        }
        Files.move(partial, aotCache, StandardCopyOption.ATOMIC_MOVE);
    }
}
