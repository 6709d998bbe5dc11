package io.canvass.kv.e2e.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.canvass.kv.Shell;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Gives each node a file-backed ext4 disk that becomes read-only on an error. The kernel's fault trigger injects the
 * error. Requires root on Linux.
 */
public final class Ext4Disks implements LocalCluster.Surroundings {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String IMAGE = "disk.img";
    private static final String OPTIONS = "loop,errors=remount-ro";
    /** The fsck exit statuses for "clean" and "repaired". */
    private static final Set<Integer> FSCK_SUCCESS = Set.of(0, 1);

    private final int megabytes;

    public Ext4Disks(int megabytes) {
        this.megabytes = megabytes;
    }

    /** Returns why this machine cannot run the fixture, or empty if it can. */
    public static String missing() {
        try {
            Path probe = Files.createTempDirectory("canvass-ext4");
            Path data = probe.resolve("data");
            try {
                new Ext4Disks(16).prepare("probe", probe);
                try {
                    return Files.isWritable(trigger(data)) ? "" : "ext4 errors cannot be injected here";
                } finally {
                    run("umount", data.toString());
                }
            } catch (AssertionError e) {
                return "no ext4 can be mounted from a file: " + e.getMessage();
            } finally {
                Files.deleteIfExists(data);
                Files.deleteIfExists(probe.resolve(IMAGE));
                Files.delete(probe);
            }
        } catch (IOException | UncheckedIOException e) {
            return "mount cannot be run: " + e;
        }
    }

    @Override
    public Map<String, String> prepare(String id, Path folder) {
        Path image = folder.resolve(IMAGE);
        Path data = folder.resolve("data");
        try {
            Files.createDirectories(data);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        run("truncate", "-s", megabytes + "M", image.toString());
        run("mkfs.ext4", "-q", "-F", "-m", "0", image.toString());
        run("mount", "-o", OPTIONS, image.toString(), data.toString());
        return Map.of();
    }

    @Override
    public void remove(Path folder) {
        run("umount", "-l", folder.resolve("data").toString());
    }

    /** Triggers a file system error. All later writes fail, even to open files. */
    public static void fail(Path data) {
        try {
            Files.writeString(trigger(data), "a test", StandardCharsets.US_ASCII, StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Repairs the file system. The node must be stopped. */
    public static void repair(Path data) {
        Path image = data.resolveSibling(IMAGE);
        run("umount", data.toString());
        Shell.Result checked = shell("e2fsck", "-f", "-y", image.toString());
        assertThat(checked.exitValue()).as("%s", checked).isIn(FSCK_SUCCESS);
        run("mount", "-o", OPTIONS, image.toString(), data.toString());
    }

    private static Path trigger(Path data) {
        Shell.Result device = shell("findmnt", "-n", "-o", "SOURCE", data.toString());
        assertThat(device.exitValue()).as("%s", device).isZero();
        return Path.of("/sys/fs/ext4", Path.of(device.out().strip()).getFileName().toString(), "trigger_fs_error");
    }

    private static void run(String... command) {
        Shell.Result result = shell(command);
        assertThat(result.exitValue()).as("%s: %s", String.join(" ", command), result).isZero();
    }

    private static Shell.Result shell(String... command) {
        return Shell.run(Path.of("").toAbsolutePath(), LIMIT, List.of(command));
    }
}
