package io.canvass.kv.e2e.harness;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import io.canvass.kv.Shell;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * An {@code LD_PRELOAD} library that makes fsync and fdatasync fail, hang or slow down, controlled by a file. It is
 * compiled on first use.
 */
public final class FaultySync implements LocalCluster.Surroundings {
    private static final String SOURCE = "/faulty-sync.c";
    private static final Duration LIMIT = Duration.ofMinutes(1);

    /** The faults, named as in the control file. */
    public enum Kind {
        FAIL,
        HANG
    }

    /** Returns why this machine cannot run the fixture, or empty if it can. */
    public static String missing() {
        if (!System.getProperty("os.name", "").equals("Linux")) {
            return "LD_PRELOAD requires Linux";
        }
        try {
            return Shell.run(Path.of("").toAbsolutePath(), LIMIT, List.of("cc", "--version")).exitValue() == 0
                    ? ""
                    : "cc does not work";
        } catch (UncheckedIOException e) {
            return "there is no cc: " + e.getMessage();
        }
    }

    @Override
    public Map<String, String> prepare(String id, Path folder) {
        Path library = folder.resolve("faulty-sync.so");
        Path source = folder.resolve("faulty-sync.c");
        try (InputStream text = requireNonNull(FaultySync.class.getResourceAsStream(SOURCE), SOURCE)) {
            Files.createDirectories(folder);
            Files.write(source, text.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Shell.Result compiled = Shell.run(
                folder,
                LIMIT,
                List.of("cc", "-O1", "-Wall", "-Werror", "-shared", "-fPIC", "-o", library.toString(), source.toString(), "-ldl"));
        assertThat(compiled.exitValue()).as("%s", compiled).isZero();
        return Map.of(
                "LD_PRELOAD", library.toString(),
                "CANVASS_FAULTY_SYNC", folder.resolve("fault").toString());
    }

    public void begin(LocalNode node, Kind kind) {
        write(node, kind.name().toLowerCase(Locale.ROOT));
    }

    /** Each sync takes this much longer. */
    public void delay(LocalNode node, Duration delay) {
        write(node, "delay " + delay.toMillis());
    }

    public void end(LocalNode node) {
        try {
            Files.delete(fault(node));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void write(LocalNode node, String fault) {
        Path whole = fault(node).resolveSibling("fault.tmp");
        try {
            Files.writeString(whole, fault, StandardCharsets.US_ASCII);
            Files.move(whole, fault(node));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path fault(LocalNode node) {
        return node.settings().dataDir().resolveSibling("fault");
    }
}
