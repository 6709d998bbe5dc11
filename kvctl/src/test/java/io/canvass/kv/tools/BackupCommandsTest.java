package io.canvass.kv.tools;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

import com.sun.net.httpserver.HttpServer;
import io.canvass.kv.node.maintenance.backup.Backups;
import io.canvass.kv.node.maintenance.backup.Copies;
import io.canvass.kv.node.maintenance.backup.SnapshotFormat;
import io.canvass.kv.node.maintenance.backup.archive.Archive;
import io.canvass.kv.node.maintenance.backup.archive.FolderDestination;
import io.canvass.kv.store.KvStore;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Output;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

class BackupCommandsTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path root;

    private int run(Object... args) {
        out.reset();
        err.getBuffer().setLength(0);
        return Kvctl.run(new Output(new PrintStream(out)), new PrintWriter(err, true), Stream.of(args).map(Object::toString).toArray(String[]::new));
    }

    private Path encryptedBackup(Path folder, Path key) throws Exception {
        assertThat(run("snapshot", "keygen", key)).isZero();
        try (KvStore store = KvStore.open(root.resolve("store"))) {
            Copies.fill(store, 5);
            try (Backups.Backup backup = Copies.backups(store, root).begin()) {
                Archive archive = new Archive(new FolderDestination(Files.createDirectory(folder), 0));
                return folder.resolve(archive.save(backup, List.of(out.toString(UTF_8).strip())).name());
            }
        }
    }

    @Test
    void anEncryptedBackupIsListedVerifiedConvertedAndRestored() throws Exception {
        Path folder = root.resolve("backups");
        Path key = root.resolve("key");
        Path file = encryptedBackup(folder, key);
        assertThat(run("snapshot", "keygen", key)).as("a key is never overwritten").isEqualTo(ExitStatus.REFUSED);
        assertThat(mode(key)).isEqualTo("rw-------");
        assertThat(file).hasDigest("SHA-256", Files.readString(Path.of(file + ".sha256")).substring(0, 64));

        assertThat(run("snapshot", "list", folder, "--json")).isZero();
        assertThat(out.toString(UTF_8)).contains("\"revision\":5", "\"encrypted\":true", file.getFileName().toString());
        assertThat(run("snapshot", "verify", folder, "--identity", key)).isZero();
        assertThat(out.toString(UTF_8)).contains(file + " is valid", "5 keys");
        assertThat(run("snapshot", "to-etcd", file, root.resolve("etcd.db"), "--identity", key)).isZero();
        assertThat(run("restore", folder, "--identity", key, "--data-dir", root.resolve("data"), "--node-id", "n1")).isZero();
        assertThat(List.of("data", "data/raft", "data/state")).map(name -> mode(root.resolve(name))).containsOnly("rwx------");
    }

    @Test
    void aWrongKeyOrACutBackupChangesNothing() throws Exception {
        Path key = root.resolve("key");
        Path file = encryptedBackup(root.resolve("backups"), key);
        Path data = root.resolve("data");
        assertThat(run("restore", file, "--identity", key, "--data-dir", data, "--node-id", "n1")).isZero();
        run("snapshot", "keygen", root.resolve("other"));
        Path publicKey = Files.write(root.resolve("public"), out.toByteArray());
        Path cut = Files.write(root.resolve("cut"), Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) - 1));

        assertRefused(data, file, "", "is encrypted");
        assertRefused(data, file, root.resolve("other"), "No key in the identity file");
        assertRefused(data, file, publicKey, "AGE-SECRET-KEY-1");
        assertRefused(data, cut, key, "cut short");
        assertRefused(data, root, key, "has no scheduled backup");
    }

    private void assertRefused(Path data, Path source, Object key, String reason) throws IOException {
        List<String> before = files();
        for (Path target : List.of(data, root.resolve("new"))) {
            assertThat(run("restore", source, "--identity", key, "--replace", "--data-dir", target, "--node-id", "n1")).isEqualTo(ExitStatus.REFUSED);
            assertThat(err.toString()).contains(reason).doesNotContain("Exception");
        }
        assertThat(files()).isEqualTo(before);
    }

    private List<String> files() throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.sorted().map(path -> path + " " + (Files.isDirectory(path) ? 0 : path.toFile().length())).toList();
        }
    }

    @Test
    @Timeout(120)
    void saveWritesAPrivateFileOrAPipeAndGivesUpOnASilentNode() throws Exception {
        byte[] snapshot = Copies.snapshot(root, 5);
        HttpServer node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", exchange -> {
            boolean silent = exchange.getRequestURI().toString().endsWith("local");
            exchange.sendResponseHeaders(200, snapshot.length + (silent ? 1L : 0L));
            exchange.getResponseBody().write(snapshot);
            exchange.getResponseBody().flush();
            if (!silent) {
                exchange.close();
            }
        });
        node.start();
        try {
            String url = "--url=http://127.0.0.1:" + node.getAddress().getPort();
            assertThat(run("snapshot", "save", root.resolve("saved"), url)).isZero();
            assertThat(mode(root.resolve("saved"))).isEqualTo("rw-------");
            assertThat(run("snapshot", "save", "-", url)).isZero();
            assertThat(out.toByteArray()).isEqualTo(snapshot);
            assertThat(err.toString()).contains(snapshot.length + " bytes");
            assertThat(run("snapshot", "save", "-", url, "--consistency=local", "--timeout=1")).isEqualTo(ExitStatus.UNAVAILABLE);
            assertThat(err.toString()).contains("Discard the output");
        } finally {
            node.stop(0);
        }
    }

    @Test
    @Timeout(120)
    void saveDeclinesTheDigestInTheHeadersAndStillRefusesADamagedDownload() throws Exception {
        byte[] snapshot = Copies.snapshot(root, 5);
        byte[] damaged = snapshot.clone();
        damaged[damaged.length / 2] ^= 1;
        Path saved = root.resolve("saved");

        for (byte[] body : List.of(damaged, Arrays.copyOf(snapshot, snapshot.length - 1), new byte[0])) {
            assertThat(save(saved, body)).isEqualTo(ExitStatus.REFUSED);
            assertThat(err.toString()).contains("does not match the digest at its end");
        }
        assertThat(root).isDirectoryNotContaining("glob:**/saved*");

        assertThat(save(saved, snapshot)).as("%s", err).isZero();
        assertThat(saved).hasBinaryContent(snapshot);
        assertThat(out.toString(UTF_8)).contains(HexFormat.of().formatHex(SnapshotFormat.sha256().digest(snapshot)));
    }

    /** The response has no length, as from a proxy, so only its content can reveal a cut. */
    private int save(Path file, byte[] body) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        HttpServer node = HttpServer.create(address, 0, "/", exchange -> {
            try (exchange) {
                boolean declined = "sha-256=0".equals(exchange.getRequestHeaders().getFirst("Want-Repr-Digest"));
                exchange.sendResponseHeaders(declined ? 200 : 504, 0);
                exchange.getResponseBody().write(body);
            }
        });
        node.start();
        try {
            return run("snapshot", "save", file, "--url=http://127.0.0.1:" + node.getAddress().getPort());
        } finally {
            node.stop(0);
        }
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
