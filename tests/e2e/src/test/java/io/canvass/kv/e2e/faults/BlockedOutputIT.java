package io.canvass.kv.e2e.faults;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Nothing reads the nodes' standard output, and writes to their JSON log file hang. */
@Timeout(600)
@Tag("full")
class BlockedOutputIT {
    /** The audit lines of this many writes are more than the 64 KiB of a pipe. */
    private static final int WRITES = 300;

    private static final String KEY = "/v1/kv/" + "k".repeat(200);

    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.notStarted(3, "--kv.security.audit-writes=true", "--logging.structured.format.file=ecs");

    private final List<Process> processes = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void kill() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void theClusterServesFailsOverAndStops() throws IOException, InterruptedException {
        Path file = folder.resolve("hung.log");
        assertThat(Shell.run(folder, Duration.ofMinutes(1), List.of("mkfifo", file.toString())).exitValue()).isZero();
        try (RandomAccessFile _ = new RandomAccessFile(file.toFile(), "rw")) {
            for (LocalNode node : cluster.nodes()) {
                start(node, file);
            }
            await().atMost(LocalNode.START_LIMIT).failFast(this::assertAllRun).until(() -> cluster.nodes().stream().allMatch(LocalNode::isReady));
            for (int i = 0; i < WRITES; i++) {
                cluster.nodes().forEach(BlockedOutputIT::write);
            }
            for (Process process : processes) {
                await("a full pipe").atMost(LocalNode.START_LIMIT).until(() -> process.getInputStream().available() > 56 << 10);
            }

            LocalNode leader = cluster.awaitLeaderOf(cluster.nodes());
            processes.get(cluster.nodes().indexOf(leader)).destroyForcibly().waitFor();
            cluster.awaitLeaderOf(cluster.others(leader).toList());
            cluster.others(leader).forEach(BlockedOutputIT::write);

            // Process.destroy would close the pipes.
            processes.forEach(process -> process.toHandle().destroy());
            for (Process process : processes) {
                assertThat(process.waitFor(2, TimeUnit.MINUTES)).as("the exit after SIGTERM").isTrue();
            }
        }
    }

    private void start(LocalNode node, Path file) throws IOException {
        Files.createDirectories(node.settings().dataDir());
        List<String> command = new ArrayList<>(List.of(Repository.java()));
        command.addAll(Repository.application());
        command.addAll(node.settings().arguments());
        command.add("--logging.file.name=" + file);
        processes.add(new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true).start());
    }

    private void assertAllRun() throws IOException {
        for (Process process : processes) {
            if (!process.isAlive()) {
                throw new AssertionError("A node exited: " + new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
            }
        }
    }

    private static void write(LocalNode node) {
        Http.Reply reply = node.http().put(node.url() + KEY, "1");
        assertThat(reply.isSuccess()).as("%s answered %s", node, reply).isTrue();
    }
}
