package io.canvass.kv.tools;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.node.maintenance.backup.SnapshotDigest;
import io.canvass.kv.node.support.files.PrivateFiles;
import io.canvass.kv.node.support.files.TextFile;
import io.canvass.kv.node.support.tasks.Progress;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.raft.storage.Directories;

/** Downloads a snapshot to a file, atomically, or to a pipe. */
final class SnapshotDownload {
    private static final String UNFINISHED = ".part";
    private static final int MAX_PROBLEM_BYTES = 64 << 10;
    private static final int CHUNK_BYTES = 256 << 10;

    private final ClusterClient node;
    private final String consistency;
    private final Duration timeout;
    private final Progress progress;

    /** @param timeout the limit for the whole download */
    SnapshotDownload(ClusterClient node, String consistency, Duration timeout, Progress progress) {
        this.node = node;
        this.consistency = consistency;
        this.timeout = timeout;
        this.progress = progress;
    }

    /** @param sha256 in hexadecimal, as {@code sha256sum} prints it */
    record Saved(String revision, long bytes, String sha256, String node) {}

    /** @throws ToolException if the download fails or its digest does not match; no file is left behind */
    Saved to(Path file) throws IOException, InterruptedException {
        if (Files.exists(file)) {
            throw Offline.refused("The file " + file + " already exists. Nothing was saved. Choose another name.");
        }
        Path part = file.resolveSibling(file.getFileName() + UNFINISHED);
        FileChannel channel;
        try {
            channel = PrivateFiles.open(part);
        } catch (FileAlreadyExistsException _) {
            throw Offline.refused("The file " + part + " exists: another save is in progress or was interrupted."
                    + " Nothing was saved. If no save is running, delete the file.");
        } catch (IOException e) {
            throw Offline.refused("Cannot create " + file + ": " + TextFile.reason(e) + ". Nothing was saved.");
        }
        // Also after Ctrl-C, because the file would block the next attempt.
        part.toFile().deleteOnExit();
        try (channel) {
            OutputStream out = Channels.newOutputStream(channel);
            Saved saved = download(out::write, "No file was left.");
            channel.force(true);
            Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
            Directories.syncParentOf(file);
            return saved;
        } finally {
            Files.deleteIfExists(part);
        }
    }

    /** @throws ToolException if the download fails, its digest does not match, or the pipe closes */
    Saved to(Output pipe) throws InterruptedException {
        return download(chunk -> {
            pipe.writeBytes(chunk);
            if (pipe.checkError()) {
                throw Output.failure();
            }
        }, "Discard the output.");
    }

    private interface Sink {
        void write(byte[] chunk) throws IOException;
    }

    /** @param outcome a sentence about what a failure leaves */
    private Saved download(Sink sink, String outcome) throws InterruptedException {
        CompletableFuture<Boolean> late = new CompletableFuture<Boolean>().completeOnTimeout(true, timeout.toMillis(), TimeUnit.MILLISECONDS);
        try {
            // For a digest in the headers, the node would be silent until it has read the whole state.
            HttpResponse<InputStream> response = node.exchange(
                    node.request("/v1/snapshot?consistency=" + consistency).header("Want-Repr-Digest", "sha-256=0"),
                    HttpResponse.BodyHandlers.ofInputStream());
            try (InputStream body = response.body()) {
                // The request's timeout ends with the headers. Only closing the body ends a read from a silent node.
                var _ = late.thenRun(() -> close(body));
                if (response.statusCode() != 200) {
                    throw refusal(response.statusCode(), body);
                }
                return receive(response, sink, outcome);
            }
        } catch (IOException e) {
            throw new ToolException(ExitStatus.UNAVAILABLE, "Cannot download a snapshot from " + node.url() + " ("
                    + (late.isDone() ? "it took longer than " + timeout.toSeconds() + " s" : e) + "). " + outcome
                    + " Try another node, or try again later.");
        } finally {
            late.cancel(false);
        }
    }

    private static void close(InputStream body) {
        try {
            body.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Saved receive(HttpResponse<InputStream> response, Sink sink, String outcome) throws IOException {
        long totalBytes = response.headers().firstValueAsLong("Content-Length").orElse(0);
        SnapshotDigest digest = new SnapshotDigest();
        InputStream body = response.body();
        byte[] chunk = new byte[CHUNK_BYTES];
        long bytes = 0;
        for (int read; (read = body.readNBytes(chunk, 0, chunk.length)) > 0; ) {
            digest.update(chunk, read);
            sink.write(read == chunk.length ? chunk : Arrays.copyOf(chunk, read));
            bytes += read;
            progress.report("Downloading", bytes, totalBytes);
        }
        byte[] found = digest.finish().orElseThrow(() -> Offline.refused(
                "The download does not match the digest at its end. " + outcome + " Try again."));
        return new Saved(header(response, "Kv-Revision"), bytes, hex(found), header(response, "Kv-Served-By"));
    }

    private static ToolException refusal(int status, InputStream body) throws IOException {
        String why = ClusterClient.failure(ClusterClient.Answer.of(status, body.readNBytes(MAX_PROBLEM_BYTES))).getMessage();
        return new ToolException(status >= 500 ? ExitStatus.UNAVAILABLE : ExitStatus.REFUSED, "The node answered with status " + status + ": " + why);
    }

    private static String header(HttpResponse<?> response, String name) {
        return response.headers().firstValue(name).orElse("none");
    }

    static String hex(byte[] digest) {
        return HexFormat.of().formatHex(digest);
    }
}
