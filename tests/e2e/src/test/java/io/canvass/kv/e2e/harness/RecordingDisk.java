package io.canvass.kv.e2e.harness;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

import io.canvass.kv.Shell;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Gives one node an ext4 disk with default mount options, and records every write and flush below the file system. The disk can
 * then be rebuilt as a power cut at any moment would have left it. Requires root on Linux, FUSE and cc.
 */
public final class RecordingDisk implements LocalCluster.Surroundings {
    private static final String SOURCE = "recording-disk.c";
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int PAGE_BYTES = 4096;
    private static final long FLUSH = -1;
    private static final Pattern EXTENT = Pattern.compile("(?m)^ *\\d+: *\\d+\\.\\. *\\d+: *(\\d+)\\.\\. *(\\d+)");

    private Path folder = Path.of("");
    private @Nullable Process recorder;

    @SuppressWarnings("ArrayRecordComponent")
    public record Page(long offset, byte[] content) {}

    /**
     * The moment just before a flush.
     *
     * @param position comparable with {@link #position()}
     * @param unflushed the writes since the previous flush, of which a power cut may keep any
     */
    public record Moment(long position, List<Page> unflushed) {}

    /** Returns why this machine cannot run the fixture, or empty if it can. */
    public static String missing() {
        return Files.isWritable(Path.of("/dev/fuse")) ? FaultySync.missing() + Ext4Disks.missing() : "FUSE is not available";
    }

    @Override
    public Map<String, String> prepare(String id, Path nodeFolder) {
        folder = nodeFolder;
        try (InputStream source = requireNonNull(RecordingDisk.class.getResourceAsStream("/" + SOURCE), SOURCE)) {
            Files.createDirectories(folder.resolve("data"));
            Files.copy(source, folder.resolve(SOURCE));
            Files.createFile(folder.resolve("disk"));
            run("cc", "-O1", "-Wall", "-Werror", "-o", "recording-disk", SOURCE);
            run("truncate", "-s", "1G", "flushed.img");
            run("mkfs.ext4", "-q", "-F", "-b", "4096", "-N", "4096", "-J", "size=4", "-E", "lazy_itable_init=0", "flushed.img");
            run("cp", "--sparse=always", "flushed.img", "live.img");
            recorder = new ProcessBuilder(folder.resolve("recording-disk").toString(), "live.img", "disk", "recording")
                    .directory(folder.toFile())
                    .redirectErrorStream(true)
                    .start();
            assertThat(recorder.inputReader().readLine()).as("the recorder's output").isEmpty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        run("mount", "-o", "loop", "disk", "data");
        return Map.of();
    }

    /** How far the recording has come. */
    public long position() {
        return folder.resolve("recording").toFile().length();
    }

    /** The disk offsets of a file's pages. */
    public Set<Long> pagesOf(Path file) {
        Set<Long> offsets = new HashSet<>();
        EXTENT.matcher(run("filefrag", "-v", file.toString())).results()
                .flatMapToLong(extent -> LongStream.rangeClosed(Long.parseLong(extent.group(1)), Long.parseLong(extent.group(2))))
                .forEach(page -> offsets.add(page * PAGE_BYTES));
        return offsets;
    }

    /** Ends the recording and visits its moments in order. The node must be stopped. */
    public void replay(Consumer<Moment> visitor) throws IOException {
        run("umount", "data");
        long end = position();
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(folder.resolve("recording"))))) {
            List<Page> unflushed = new ArrayList<>();
            for (long position = 0; position < end; position += Long.BYTES) {
                long offset = in.readLong();
                if (offset != FLUSH) {
                    unflushed.add(new Page(offset, in.readNBytes(PAGE_BYTES)));
                    position += PAGE_BYTES;
                } else if (!unflushed.isEmpty()) {
                    visitor.accept(new Moment(position, List.copyOf(unflushed)));
                    write("flushed.img", unflushed);
                    unflushed.clear();
                }
            }
        }
    }

    /** During {@link #replay}: runs the check with the flushed writes and the {@code kept} ones as the node's data directory. */
    public void afterPowerCut(List<Page> kept, Runnable check) {
        run("cp", "--remove-destination", "--sparse=always", "flushed.img", "cut.img");
        write("cut.img", kept);
        // The copy is discarded, so its own syncs need not reach the host's disk.
        run("mount", "-o", "loop,nobarrier", "cut.img", "data");
        check.run();
        run("umount", "data");
    }

    private void write(String image, List<Page> pages) {
        try (RandomAccessFile file = new RandomAccessFile(folder.resolve(image).toFile(), "rw")) {
            for (Page page : pages) {
                file.seek(page.offset());
                file.write(page.content());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void remove(Path nodeFolder) {
        // The data directory is still mounted only after a failure.
        Shell.run(folder, LIMIT, List.of("umount", "-l", "data", "disk"));
        if (recorder != null) {
            recorder.destroy();
        }
    }

    private String run(String... command) {
        Shell.Result result = Shell.run(folder, LIMIT, List.of(command));
        assertThat(result.exitValue()).as("%s: %s", String.join(" ", command), result).isZero();
        return result.out();
    }
}
