package io.canvass.kv.tools;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code bin/cluster kill leader}, with a shell in place of the node's process. */
class ClusterScriptLeaderTest {
    @TempDir
    private Path folder;

    @Test
    void onlyALeaderIsKilled() throws IOException, InterruptedException {
        Path home = Files.createDirectory(folder.toRealPath().resolve("kv-1"));
        Process node = new ProcessBuilder("sh", "-c", "read line", "-Dcanvass.local-node=" + home).start();
        try (FakeCluster health = new FakeCluster()) {
            Files.writeString(home.resolve("pid"), Long.toString(node.pid()));
            Files.writeString(folder.resolve("cluster.conf"), "NODES=1\nHTTP_PORT=" + URI.create(health.url()).getPort() + "\n");

            health.answers(503, "{\"details\":{\"role\":\"PROSPECTIVE\"}}");
            assertThat(killLeader()).contains("no node currently leads");
            assertThat(node.isAlive()).isTrue();

            health.answers(200, "{\"details\":{\"role\":\"LEADER\"}}");
            assertThat(killLeader()).contains("kv-1 is killed");
            assertThat(node.waitFor()).as("the status after SIGKILL").isEqualTo(137);
        } finally {
            node.destroyForcibly();
        }
    }

    private String killLeader() throws IOException {
        Process script = new ProcessBuilder("../bin/cluster", "kill", "leader", "--dir", folder.toString()).redirectErrorStream(true).start();
        return new String(script.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
