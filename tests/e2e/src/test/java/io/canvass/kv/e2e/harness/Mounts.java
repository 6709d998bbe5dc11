package io.canvass.kv.e2e.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.canvass.kv.Shell;

import static org.assertj.core.api.Assertions.assertThat;

/** Gives each node a small tmpfs disk. Requires root. */
public final class Mounts implements LocalCluster.Surroundings {
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private final int megabytes;

    public Mounts(int megabytes) {
        this.megabytes = megabytes;
    }

    /** Returns why this machine cannot run the fixture, or empty if it can. */
    public static String missing() {
        try {
            Path probe = Files.createTempDirectory("canvass-mount");
            Shell.Result made = Shell.run(probe, LIMIT, List.of("mount", "-t", "tmpfs", "-o", "size=1m", "none", probe.toString()));
            if (made.exitValue() == 0) {
                run("umount", probe.toString());
            }
            Files.delete(probe);
            return made.exitValue() == 0 ? "" : "this user may not mount: " + made.err().strip();
        } catch (IOException | UncheckedIOException e) {
            return "mount cannot be run: " + e;
        }
    }

    @Override
    public Map<String, String> prepare(String id, Path folder) {
        Path data = folder.resolve("data");
        try {
            Files.createDirectories(data);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        run("mount", "-t", "tmpfs", "-o", "size=" + megabytes + "m", "none", data.toString());
        return Map.of();
    }

    @Override
    public void remove(Path folder) {
        // Unmount lazily, including nested mounts.
        run("umount", "-l", "-R", folder.resolve("data").toString());
    }

    /** Prevents creating files and opening them for writing. */
    public static void readOnly(Path data) {
        run("mount", "-o", "remount,ro", data.toString());
    }

    public static void writable(Path data) {
        run("mount", "-o", "remount,rw", data.toString());
    }

    /** Sets the number of inodes, of which a node uses about 40. */
    public static void limitInodes(Path data, int inodes) {
        run("mount", "-o", "remount,nr_inodes=" + inodes, data.toString());
    }

    /** Fills the disk until only {@code leftBytes} are free. */
    public static Path fill(Path data, long leftBytes) {
        Path filler = data.resolve("filler");
        long size = data.toFile().getUsableSpace() - leftBytes;
        run("fallocate", "-l", Long.toString(size), filler.toString());
        return filler;
    }

    private static void run(String... command) {
        Shell.Result result = Shell.run(Path.of("").toAbsolutePath(), LIMIT, List.of(command));
        assertThat(result.exitValue()).as("%s: %s", String.join(" ", command), result).isZero();
    }
}
