package io.canvass.kv.e2e.operations;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarFile;

import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.Repository;
import io.canvass.raft.transport.Ports;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs {@code java -jar} in an empty folder. Most other tests run the unpacked jar. */
@Timeout(600)
class PlainJarIT {
    /** Major version of the class file format. */
    private static final int JAVA_17 = 61;

    @TempDir
    private Path folder;

    /** The first class must load on Java 17, like Spring Boot's loader, so that it can report the required version. */
    @Test
    void theFirstClassRunsOnJava17() throws IOException {
        try (JarFile jar = new JarFile(Repository.jar().toFile())) {
            String first = jar.getManifest().getMainAttributes().getValue("Start-Class").replace('.', '/');
            try (DataInputStream bytes =
                    new DataInputStream(jar.getInputStream(jar.getEntry("BOOT-INF/classes/" + first + ".class")))) {
                bytes.skipBytes(Integer.BYTES + Short.BYTES);
                assertThat(bytes.readUnsignedShort()).isEqualTo(JAVA_17);
            }
        }
    }

    @Test
    void theJarStartsASingleNodeClusterInAnEmptyFolder() throws IOException, InterruptedException {
        int port = Ports.next();
        List<String> command = new ArrayList<>(List.of(Repository.java()));
        // No native access flag is needed, because the jar's manifest enables it.
        command.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of(
                "-jar", Repository.jar().toString(), "--server.port=" + port, "--kv.peer.port=" + Ports.next()));
        Path log = folder.resolveSibling("plain.log");
        Process node = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try (Http http = new Http(Duration.ofSeconds(30))) {
            String url = "http://127.0.0.1:" + port;
            await("readiness").atMost(LocalNode.START_LIMIT).until(() -> {
                assertThat(node.isAlive()).as(Files.readString(log)).isTrue();
                return http.get(url + "/readyz").status() == 200;
            });
            assertThat(http.put(url + "/v1/kv/app/color", "green").isSuccess()).isTrue();
            assertThat(http.get(url + "/v1/kv/app/color").body()).isEqualTo("green");
            assertThat(folder.resolve("data")).isDirectory();
            JsonNode info = JsonMapper.shared().readTree(http.get(url + "/actuator/info").body());
            assertThat(info.path("version").asString("")).matches("\\d+\\.\\d+\\.\\d+.*");
            assertThat(info.path("commit").asString("")).as("the commit, or unknown without git").matches("[0-9a-f]{40}|unknown");
            assertThat(info.at("/protocol/max").asInt(-1)).isPositive();
            assertThat(Files.readString(log)).as("a normal first start").doesNotContain("WARN", "ERROR");
            node.destroy();
            assertThat(node.waitFor(1, TimeUnit.MINUTES)).as("SIGTERM ends it").isTrue();
        } finally {
            node.destroyForcibly();
            Files.deleteIfExists(log);
        }
    }
}
