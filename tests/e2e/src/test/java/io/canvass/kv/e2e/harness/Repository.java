package io.canvass.kv.e2e.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.Shell;

import static org.assertj.core.api.Assertions.assertThat;

/** Locates the repository's files and build outputs. */
public final class Repository {
    private Repository() {}

    /** Works from the repository root and from the module's directory. */
    public static Path root() {
        Path here = Path.of("").toAbsolutePath();
        return Files.isDirectory(here.resolve("kv-service")) ? here : here.resolve("../..").normalize();
    }

    /** The packaged service. Override with {@code -Dcanvass.jar}. */
    public static Path jar() {
        String named = System.getProperty("canvass.jar", "");
        Path jar = named.isEmpty() ? root().resolve("kv-service/target/canvass-kv-service.jar") : Path.of(named);
        assertThat(jar).as("The service's jar; `mvn package` makes it").isRegularFile();
        return jar;
    }

    /** The flags that {@code bin/cluster} adds to the shared ones. With the same flags, both can share one startup cache. */
    public static List<String> jvmFlags() {
        return List.of("-Xms64m", "-Xmx256m", "-XX:+UseParallelGC", "-XX:ParallelGCThreads=2");
    }

    /** The argument with which a JVM reads the flags of every node. */
    public static String sharedFlags() {
        return "@" + root().resolve("distribution/jvm.options");
    }

    /** Saves CPU time in a node that runs for seconds. None of these flags affects the startup cache. */
    public static List<String> shortRunFlags() {
        return List.of(
                // Over half of the CPU time would go to the optimizing JIT.
                "-XX:TieredStopAtLevel=1", "-XX:C1MaxInlineSize=6", "-XX:C1MaxInlineLevel=2", "-XX:ReservedCodeCacheSize=240m",
                // Spring calls most methods once, so a method handle for each does not pay off.
                "-Djdk.reflect.useNativeAccessorOnly=true",
                // No core is free for it.
                "-Dspring.backgroundpreinitializer.ignore=true",
                // Spring encrypts each PEM key in memory, which is slow without the optimizing JIT.
                "-Dkeystore.pkcs12.keyPbeIterationCount=1");
    }

    private static List<String> quickFlags() {
        List<String> flags = new ArrayList<>(List.of(sharedFlags(), "-XX:-UseG1GC"));
        flags.addAll(jvmFlags());
        // Many test nodes share the cores, where a second collector thread would only spin.
        flags.replaceAll(flag -> flag.replace("UseParallelGC", "UseSerialGC"));
        flags.addAll(shortRunFlags());
        // Off by default. A leaked buffer must appear in the logs that the tests check.
        flags.add("-Dio.netty.leakDetection.level=simple");
        flags.add("-Dio.grpc.netty.shaded.io.netty.leakDetection.level=simple");
        // Fewer page faults. Only Linux knows the flag for huge pages.
        flags.addAll(List.of("-XX:ArchiveRelocationMode=0", "-XX:+IgnoreUnrecognizedVMOptions",
                "-XX:+UseTransparentHugePages", "-Xlog:pagesize=off"));
        return flags;
    }

    public static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    /** The flags and jar for a fast start, as in {@code bin/cluster}. */
    public static List<String> application() {
        return Prepared.APPLICATION;
    }

    /** The last release starts only a few times, so no cache is trained for it. */
    public static List<String> application(Path jar) {
        return prepare(jar, List.of("env", "CANVASS_TRAIN_SECONDS=off"));
    }

    /** The flags of the image, with the jar and the startup cache of {@link #application()}. */
    public static List<String> imageApplication() {
        return withImageFlags(sharedFlags(), application());
    }

    /** The baseline of a benchmark needs a cache like the current jar's, for the JVM flags in its own file. */
    public static List<String> imageApplication(Path jar, Path flags) {
        return withImageFlags("@" + flags, prepare(jar, List.of("env", "CANVASS_FLAGS_FILE=" + flags)));
    }

    private static List<String> withImageFlags(String flags, List<String> application) {
        Path jar = Path.of(application.getLast());
        return List.of(flags, "-Djava.library.path=" + jar.resolveSibling("native"),
                "-XX:AOTCache=" + jar.resolveSibling("canvass.aot"), "-jar", jar.toString());
    }

    /** The commit of the last release. */
    public static String lastRelease() {
        try {
            return Files.readAllLines(root().resolve("tests/releases.txt")).getLast();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The jar of the last release, built from the repository's history unless an earlier run has built it. */
    public static Path releasedJar() {
        List<String> command = List.of(root().resolve("bin/lib/released-jar").toString(), lastRelease());
        Shell.Result built = Shell.run(root(), Duration.ofMinutes(15), command);
        assertThat(built.exitValue()).as("%s", built).isZero();
        return Path.of(built.out().strip());
    }

    /** @param launcher the words before the command */
    private static List<String> prepare(Path jar, List<String> launcher) {
        List<String> command = new ArrayList<>(launcher);
        command.addAll(List.of("bin/lib/prepare-app", java(), jar.toString()));
        command.addAll(jvmFlags());
        Shell.Result prepared = Shell.run(root(), Duration.ofMinutes(5), command);
        assertThat(prepared.exitValue()).as("%s", prepared).isZero();
        String folder = prepared.out().strip().lines().reduce((_, last) -> last).orElseThrow();
        List<String> application = new ArrayList<>(quickFlags());
        // The JVM ignores a missing cache.
        application.addAll(List.of("-Xlog:aot=off", "-Djava.library.path=" + folder + "/native",
                "-XX:AOTCache=" + folder + "/canvass.aot", "-jar", folder + "/canvass.jar"));
        return List.copyOf(application);
    }

    /** Initialized once per test JVM. */
    private static final class Prepared {
        static final List<String> APPLICATION = prepare(jar(), List.of());
    }
}
