package io.canvass.kv.e2e.harness;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.canvass.kv.Shell;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** An {@code LD_PRELOAD} library that blocks reads of the state's SST files while a control file exists. */
public final class HangingReads implements LocalCluster.Surroundings {
    private static final String SOURCE = "/hanging-reads.c";

    @Override
    public Map<String, String> prepare(String id, Path folder) {
        Path library = folder.resolve("hanging-reads.so");
        Path source = folder.resolve("hanging-reads.c");
        try (InputStream text = requireNonNull(HangingReads.class.getResourceAsStream(SOURCE), SOURCE)) {
            Files.createDirectories(folder);
            Files.write(source, text.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Shell.Result compiled = Shell.run(
                folder,
                Duration.ofMinutes(1),
                List.of("cc", "-O1", "-Wall", "-Werror", "-shared", "-fPIC", "-o", library.toString(), source.toString(), "-ldl"));
        assertThat(compiled.exitValue()).as("%s", compiled).isZero();
        return Map.of(
                "LD_PRELOAD", library.toString(),
                "CANVASS_HANGING_READS", folder.resolve("hangs").toString());
    }

    public void begin(LocalNode node) throws IOException {
        Files.createFile(fault(node));
    }

    public void end(LocalNode node) throws IOException {
        Files.delete(fault(node));
    }

    private static Path fault(LocalNode node) {
        return node.settings().dataDir().resolveSibling("hangs");
    }
}
