package io.canvass.kv.tools;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.HexFormat;

import io.canvass.client.CanvassException;
import io.canvass.client.InternalCalls.Body;
import io.canvass.client.InternalCalls.Message;
import io.canvass.client.InternalCalls.Response;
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
    private final Progress progress;

    /** @param node its timeout limits the whole download */
    SnapshotDownload(ClusterClient node, String consistency, Progress progress) {
        this.node = node;
        this.consistency = consistency;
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
        try {
            // For a digest in the headers, the node would be silent until it has read the whole state.
            Response<Body> response = node.stream(Message.get("/v1/snapshot?consistency=" + consistency).header("Want-Repr-Digest", "sha-256=0"));
            try (Body body = response.body()) {
                if (response.status() != 200) {
                    throw refusal(response.status(), body);
                }
                return receive(response, sink, outcome);
            }
        } catch (IOException | CanvassException e) {
            throw new ToolException(ExitStatus.UNAVAILABLE, "Cannot download a snapshot from " + node.url() + " ("
                    + (e instanceof CanvassException ? e.getCause() : e) + "). " + outcome + " Try another node, or try again later.");
        }
    }

    private Saved receive(Response<Body> response, Sink sink, String outcome) throws IOException {
        long totalBytes = response.headers().firstValueAsLong("Content-Length").orElse(0);
        SnapshotDigest digest = new SnapshotDigest();
        byte[] chunk = new byte[CHUNK_BYTES];
        long bytes = 0;
        for (int read; (read = response.body().read(chunk, 0, chunk.length)) > 0; ) {
            digest.update(chunk, read);
            sink.write(read == chunk.length ? chunk : Arrays.copyOf(chunk, read));
            bytes += read;
            progress.report("Downloading", bytes, totalBytes);
        }
        byte[] found = digest.finish().orElseThrow(() -> Offline.refused(
                "The download does not match the digest at its end. " + outcome + " Try again."));
        return new Saved(header(response, "Kv-Revision"), bytes, hex(found), header(response, "Kv-Served-By"));
    }

    private static ToolException refusal(int status, Body body) throws IOException {
        byte[] problem = new byte[MAX_PROBLEM_BYTES];
        String why = ClusterClient.failure(ClusterClient.Answer.of(status, Arrays.copyOf(problem, body.read(problem, 0, problem.length)))).getMessage();
        return new ToolException(status >= 500 ? ExitStatus.UNAVAILABLE : ExitStatus.REFUSED, "The node answered with status " + status + ": " + why);
    }

    private static String header(Response<?> response, String name) {
        return response.headers().firstValue(name).orElse("none");
    }

    static String hex(byte[] digest) {
        return HexFormat.of().formatHex(digest);
    }
}
