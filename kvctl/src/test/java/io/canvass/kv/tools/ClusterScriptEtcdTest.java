package io.canvass.kv.tools;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code bin/cluster} refuses an etcd port that cannot work before it starts a node. */
class ClusterScriptEtcdTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({
        "'', up --etcd-port 9082, 2, etcd ports 9082 to 9083 and peer ports 9081 to 9082 overlap",
        "'', up --etcd-port 0, 2, --etcd-port takes a number",
        "'', start 1 --etcd-port 2379, 1, 'with --etcd-port off, not 2379'",
        "ETCD_PORT=8079, add, 1, 'with kv-3, etcd ports 8079 to 8081 and HTTP ports 8081 to 8083 overlap'"
    })
    void aConflictIsNamed(String saved, String arguments, int status, String words) throws IOException, InterruptedException {
        String shape = "NODES=2\n" + saved + "\n";
        Path file = Files.writeString(folder.resolve("cluster.conf"), shape);
        List<String> command = new ArrayList<>(List.of("../bin/cluster", "--dir", folder.toString()));
        command.addAll(List.of(arguments.split(" ")));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("CANVASS_JAR", folder.resolve("absent.jar").toString());
        Process process = builder.start();
        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)).contains(words);
        assertThat(process.waitFor()).isEqualTo(status);
        assertThat(file).hasContent(shape);
    }
}
