package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.canvass.kv.CanvassApplication;
import io.canvass.kv.node.config.DataPaths;
import io.canvass.kv.node.maintenance.backup.Copies;
import io.canvass.kv.tools.Kvctl;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Signals a real kvctl that waits for the rest of a snapshot. The JVM treats Ctrl-C like SIGTERM. */
@Tag("full")
@Timeout(300)
class InterruptionTest {
    @TempDir
    private Path root;

    @TempDir
    private Path work;

    @BeforeEach
    void snapshot() throws Exception {
        Files.write(root.resolve("snapshot"), Copies.snapshot(root, 5));
    }

    private void restore(String... more) {
        StringWriter said = new StringWriter();
        List<String> words = new ArrayList<>(List.of(
                "restore", root.resolve("snapshot").toString(), "--data-dir=" + work.resolve("data"), "--node-id=n1"));
        words.addAll(List.of(more));
        assertThat(Kvctl.run(new PrintWriter(said), new PrintWriter(said), words.toArray(String[]::new)))
                .as("%s", said).isZero();
    }

    private List<String> files() throws IOException {
        try (Stream<Path> all = Files.walk(work)) {
            return all.sorted().map(path -> path + " " + (Files.isDirectory(path) ? 0 : path.toFile().length()))
                    .toList();
        }
    }

    private long tables() throws IOException {
        return files().stream().filter(file -> file.contains(".sst ")).count();
    }

    /** Returns what the command printed. */
    private String signal(String command, Consumer<ProcessHandle> signal) throws Exception {
        long before = tables();
        List<String> words = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"),
                CanvassApplication.class.getName()));
        words.addAll(List.of(command.split(" ", -1)));
        Process kvctl = new ProcessBuilder(words).directory(work.toFile()).redirectErrorStream(true)
                .redirectOutput(root.resolve("said").toFile()).start();
        try {
            byte[] snapshot = Files.readAllBytes(root.resolve("snapshot"));
            kvctl.getOutputStream().write(snapshot, 0, snapshot.length - 1);
            kvctl.getOutputStream().flush();
            await().atMost(Duration.ofMinutes(2)).until(() -> tables() > before);
            // Process.destroy would also close the pipe.
            signal.accept(kvctl.toHandle());
            assertThat(kvctl.waitFor()).isGreaterThan(128);
        } finally {
            kvctl.destroyForcibly();
        }
        return Files.readString(root.resolve("said"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"restore - --data-dir=new --node-id=n1", "restore - --data-dir=data --node-id=n1 --replace",
        "snapshot verify - --scratch=.", "snapshot to-etcd - db"})
    void anInterruptedCommandChangesNothing(String command) throws Exception {
        restore();
        List<String> before = files();
        assertThat(signal(command, ProcessHandle::destroy)).endsWith("kvctl: Interrupted. Nothing was changed.\n");
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void aKilledRestoreKeepsTheNodeFromStartingEmptyAndCanBeRepeated() throws Exception {
        Path data = work.resolve("data");
        signal("restore - --data-dir=data --node-id=n1", ProcessHandle::destroyForcibly);
        assertThatThrownBy(() -> DataPaths.requireNoUnfinishedRestore(data.toString()))
                .hasMessageContaining("was not finished");
        restore();
        assertThat(data.toFile().list()).containsExactlyInAnyOrder("raft", "state");

        List<String> before = files();
        signal("restore - --data-dir=data --node-id=n1 --replace", ProcessHandle::destroyForcibly);
        assertThat(files().stream().filter(file -> !file.contains("replacement")).toList()).isEqualTo(before);
        restore("--replace");
        assertThat(data.toFile().list()).containsExactlyInAnyOrder("before-restore-1", "raft", "state");
    }
}
