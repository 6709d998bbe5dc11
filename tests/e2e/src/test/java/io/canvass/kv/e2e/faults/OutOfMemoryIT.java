package io.canvass.kv.e2e.faults;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;

import io.canvass.kv.e2e.harness.Repository;
import io.canvass.raft.transport.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** A node that runs out of memory exits, although a library catches the error. The JVM's flag is needed only if nothing logs it. */
@Tag("full")
class OutOfMemoryIT {
    private static final int OUT_OF_MEMORY = 3;

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({"heap, swallowed, Java heap space", "heap, logged, Java heap space", "direct, logged, direct buffer memory"})
    void theProcessExits(String memory, String error, String message) throws IOException, InterruptedException, URISyntaxException {
        Path tests = Path.of(Hog.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        Path hog = Path.of(Hog.class.getName().replace('.', '/') + ".class");
        Path classes = folder.resolve("classes");
        Files.createDirectories(classes.resolve(hog).getParent());
        Files.copy(tests.resolve(hog), classes.resolve(hog));
        Path log = folder.resolve("node.log");
        List<String> application = Repository.application();
        List<String> command = new ArrayList<>(List.of(Repository.java()));
        command.addAll(application.subList(0, application.indexOf("-jar")));
        boolean logged = error.equals("logged");
        if (logged) {
            command.addAll(List.of("-Dlogged=true", "-XX:-ExitOnOutOfMemoryError"));
        }
        // The jar comes first, so that its AOT cache still fits.
        command.addAll(List.of(
                "-Xmx128m", "-XX:MaxDirectMemorySize=64m", "-cp", application.getLast() + File.pathSeparator + classes, Hog.class.getName(),
                memory, "--server.port=" + Ports.next(), "--kv.peer.port=" + Ports.next()));
        Process node = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(node.waitFor(3, TimeUnit.MINUTES)).isTrue();
            assertThat(node.exitValue()).as(Files.readString(log)).isEqualTo(OUT_OF_MEMORY);
            assertThat(Files.readString(log)).containsPattern("(?s)The node has started.*Terminating due to .*" + message);
            assertThat(Files.readString(log).contains("start it with -XX:+ExitOnOutOfMemoryError")).isEqualTo(logged);
            assertThat(folder).isDirectoryNotContaining("glob:**.hprof");
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    /** Starts a node as {@code java -jar} does, and then uses up its memory. No request can do that. */
    public static final class Hog {
        private Hog() {}

        public static void main(String[] args) throws ReflectiveOperationException {
            Class.forName("io.canvass.kv.launch.Launcher").getMethod("main", String[].class)
                    .invoke(null, (Object) new String[] {args[1], args[2]});
            System.out.println("The node has started");
            boolean heap = args[0].equals("heap");
            Throwable caught = CompletableFuture.runAsync(() -> fill(heap)).handle((_, failure) -> failure).join();
            if (Boolean.getBoolean("logged")) {
                // Tomcat and gRPC report errors in this way.
                Logger.getLogger("library").log(Level.WARNING, "A request failed", caught);
            }
            Runtime.getRuntime().halt(0);
        }

        private static void fill(boolean heap) {
            List<ByteBuffer> held = new ArrayList<>();
            while (held.size() < 1000) {
                held.add(heap ? ByteBuffer.allocate(1 << 20) : ByteBuffer.allocateDirect(1 << 20));
            }
        }
    }
}
