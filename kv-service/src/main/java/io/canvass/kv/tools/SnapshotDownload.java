package io.canvass.kv.tools;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.http.HttpResponse;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;

import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.raft.storage.Directories;

/** Downloads a snapshot to a file atomically. */
final class SnapshotDownload {
    private static final String UNFINISHED = ".part";
    private static final int MAX_PROBLEM_BYTES = 64 << 10;
    private static final int CHUNK_BYTES = 256 << 10;

    private final ClusterClient node;
    private final String consistency;
    private final Duration timeout;

    /** @param timeout the limit for the whole download */
    SnapshotDownload(ClusterClient node, String consistency, Duration timeout) {
        this.node = node;
        this.consistency = consistency;
        this.timeout = timeout;
    }

    /** @param sha256 in hexadecimal, as {@code sha256sum} prints it */
    record Saved(String revision, long bytes, String sha256, String node) {}

    /** @throws ToolException if the download fails or its digest does not match; no file is left behind */
    Saved to(Path file) throws IOException, InterruptedException {
        if (Files.exists(file)) {
            throw Offline.refused("The file " + file + " already exists. Nothing was saved. Choose another name.");
        }
        Path part = file.resolveSibling(file.getFileName() + UNFINISHED);
        boolean done = false;
        try {
            HttpResponse<InputStream> response =
                    node.exchange(node.request("/v1/snapshot?consistency=" + consistency), HttpResponse.BodyHandlers.ofInputStream());
            try (InputStream body = response.body()) {
                if (response.statusCode() != 200) {
                    throw refusal(response.statusCode(), body);
                }
                Saved saved = receive(response, body, part);
                Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
                Directories.syncParentOf(file);
                done = true;
                return saved;
            }
        } catch (FileAlreadyExistsException e) {
            done = true;
            throw Offline.refused("The file " + part + " exists: another save is in progress or was interrupted."
                    + " Nothing was saved. If no save is running, delete the file.");
        } catch (IOException e) {
            throw new ToolException(ExitStatus.UNAVAILABLE, "Cannot download a snapshot from " + node.url() + " (" + e
                    + "). No file was left. Try another node, or try again later.");
        } finally {
            if (!done) {
                Files.deleteIfExists(part);
            }
        }
    }

    private Saved receive(HttpResponse<InputStream> response, InputStream body, Path part) throws IOException {
        MessageDigest digest = sha256();
        long bytes = 0;
        long deadline = System.nanoTime() + timeout.toNanos();
        try (FileChannel channel =
                        FileChannel.open(part, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
                OutputStream out =
                        new DigestOutputStream(Channels.newOutputStream(channel), digest)) {
            byte[] chunk = new byte[CHUNK_BYTES];
            for (int read = body.read(chunk); read >= 0; read = body.read(chunk)) {
                out.write(chunk, 0, read);
                bytes += read;
                if (System.nanoTime() - deadline > 0) {
                    throw new IOException("it took longer than " + timeout.toSeconds() + " s");
                }
            }
            channel.force(true);
        }
        byte[] found = digest.digest();
        String announced = header(response, "Repr-Digest");
        if (!announced.equals("sha-256=:" + Base64.getEncoder().encodeToString(found) + ":")) {
            throw Offline.refused("The download has the SHA-256 " + hex(found) + ", but the node announced "
                    + announced + ". No file was left. Try again.");
        }
        return new Saved(header(response, "Kv-Revision"), bytes, hex(found), header(response, "Kv-Served-By"));
    }

    private static ToolException refusal(int status, InputStream body) throws IOException {
        String problem = new String(body.readNBytes(MAX_PROBLEM_BYTES), StandardCharsets.UTF_8).strip();
        int exit = status >= 500 ? ExitStatus.UNAVAILABLE : ExitStatus.REFUSED;
        return new ToolException(exit, "The node answered with status " + status + ": " + problem);
    }

    private static String header(HttpResponse<?> response, String name) {
        return response.headers().firstValue(name).orElse("none");
    }

    static String hex(byte[] digest) {
        return HexFormat.of().formatHex(digest);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("SHA-256 is not available", e);
        }
    }
}
