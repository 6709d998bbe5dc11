package io.canvass.kv.tools;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code bin/cluster} still works after the first admin's token file is removed. */
class ClusterScriptTokenTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"KV_SECURITY_ADMINTOKENFILE", "KV_SECURITY_ADMIN_TOKEN_FILE"})
    void aMissingAdminTokenFileIsNotAnError(String variable) throws IOException, InterruptedException {
        Files.writeString(folder.resolve("cluster.conf"), "NODES=1\n");
        ProcessBuilder builder = new ProcessBuilder("../bin/cluster", "down", "--dir", folder.toString()).redirectErrorStream(true);
        builder.environment().put(variable, folder.resolve("removed").toString());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
