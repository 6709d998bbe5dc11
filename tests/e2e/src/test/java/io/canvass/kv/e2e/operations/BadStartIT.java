package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.NodeSettings;
import io.canvass.kv.e2e.harness.Repository;
import io.canvass.raft.storage.RocksLibrary;
import io.canvass.raft.transport.Ports;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.springframework.util.DigestUtils;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

/** A node that fails to start prints one sentence without a stack trace, and changes no data. */
@Timeout(600)
@Tag("full")
class BadStartIT {
    private static final Pattern STACK_FRAME = Pattern.compile("^\\s+at [\\w.$/]+\\(", Pattern.MULTILINE);

    @TempDir
    private Path folder;

    private NodeSettings settings;
    private NodeSettings.Voter self;

    @BeforeEach
    void settings() {
        self = new NodeSettings.Voter("kv-1", Ports.next(), Ports.next());
        settings = new NodeSettings("kv-1", self.httpPort(), folder.resolve("data"), List.of(self), null);
    }

    @Test
    @Tag("long")
    void aNodeIdThatIsListedTwiceIsRefused() {
        NodeSettings.Voter twin = new NodeSettings.Voter("kv-1", Ports.next(), Ports.next());
        refused(settings.withVoters(self, twin), "kv.cluster.voters", "kv-1", "twice");
        assertThat(settings.dataDir()).doesNotExist();
    }

    @Test
    void aJoiningNodeWithoutAnAddressIsRefused() {
        refused(settings.withId("kv-9").with(List.of("--kv.peer.port=0")), "kv.peer.port", "joins a cluster");
        assertThat(settings.dataDir()).doesNotExist();
    }

    @Test
    void anHttpPortInUseIsRefused() throws IOException {
        try (ServerSocket holder = new ServerSocket(self.httpPort(), 1, InetAddress.getLoopbackAddress())) {
            refused(settings, "server.port", Integer.toString(holder.getLocalPort()));
        }
    }

    @Test
    @Tag("long")
    void aPeerPortInUseIsRefused() throws IOException {
        try (ServerSocket holder = new ServerSocket(self.peerPort(), 1, InetAddress.getLoopbackAddress())) {
            refused(settings, "kv.peer.port", Integer.toString(holder.getLocalPort()));
        }
    }

    @Test
    void theDataOfAnotherNodeIsRefusedAndLeftAsItIs() {
        liveOnce(settings);
        NodeSettings.Voter other = new NodeSettings.Voter("kv-2", self.httpPort(), self.peerPort());
        refused(settings.withId("kv-2").withVoters(other), settings.dataDir().toString(), "kv-1", "kv-2");
        liveOnce(settings);
    }

    @Test
    @Tag("long")
    void theDataOfAnotherClusterIsRefusedAndLeftAsItIs() {
        UUID ours = UUID.randomUUID();
        UUID theirs = UUID.randomUUID();
        liveOnce(settings.withClusterId(ours));
        refused(settings.withClusterId(theirs), settings.dataDir().toString(), ours.toString(), theirs.toString());
        liveOnce(settings.withClusterId(ours));
    }

    @Test
    @Tag("long")
    void aDataDirectoryInUseIsRefusedAndItsNodeIsUnaffected() {
        try (LocalNode running = node(settings)) {
            running.start();
            running.awaitReady();
            NodeSettings.Voter second = new NodeSettings.Voter("kv-1", Ports.next(), Ports.next());
            refused(
                    settings.withHttpPort(second.httpPort()).withVoters(second),
                    settings.dataDir().toString(),
                    "locked");
            assertThat(running.http().put(running.url() + "/v1/kv/still/here", "yes").isSuccess()).isTrue();
        }
    }

    @Test
    @Tag("long")
    void aDataDirectoryThatCannotBeMadeIsRefused() throws IOException {
        Path file = Files.createFile(folder.resolve("file"));
        Path below = file.resolve("data");
        refused(settings.withDataDir(below), below.toString());
    }

    @Test
    void aDataDirectoryThatIsNotWritableIsRefused() throws IOException {
        Path readOnly = Files.createDirectory(folder.resolve("read-only"));
        assumeThat(readOnly.toFile().setWritable(false) && !Files.isWritable(readOnly))
                .as("this user is bound by permissions (root is not)")
                .isTrue();
        try {
            Path below = readOnly.resolve("data");
            refused(settings.withDataDir(below), below.toString());
        } finally {
            assertThat(readOnly.toFile().setWritable(true)).isTrue();
        }
    }

    /** The file has the same bytes in every locale, unlike this JVM's arguments. */
    @ParameterizedTest
    @ValueSource(strings = {
        "kv.data-dir", "kv.security.admin-token-file", "kv.backup.destination", "logging.file.name",
        "spring.ssl.bundle.pem.http.keystore.private-key"})
    @EnabledOnOs(OS.LINUX)
    void aPathBeyondAsciiIsRefusedWithoutALocale(String setting) throws IOException {
        Files.writeString(folder.resolve("application.yaml"), setting + ": données");
        List<String> command = new ArrayList<>(List.of("env", "LC_ALL=C", Repository.java()));
        command.addAll(Repository.application());
        command.addAll(List.of("--server.port=0", "--kv.peer.port=0"));

        Shell.Result result = Shell.run(folder, LocalNode.START_LIMIT, command);

        assertThat(result.exitValue()).isNotZero();
        assertThat(result.out() + result.err())
                .containsPattern(setting + " is .*LC_ALL")
                .doesNotContainPattern(STACK_FRAME);
        assertThat(folder.toFile().list()).containsExactly("application.yaml");
    }

    /** The log opens before the state, and must stay as it is too. */
    @ParameterizedTest
    @ValueSource(longs = {0, 1000})
    void aStateInAnUnknownFormatIsRefusedBeforeAnyFileChanges(long format) throws Exception {
        Fixtures.unpack("release-83dda8c7", folder);
        setFormat(settings.dataDir().resolve("state/state-1").toString(), format);
        Map<Path, String> before = hashes(settings.dataDir());

        refused(settings, "has format " + format, "Nothing was changed");

        assertThat(hashes(settings.dataDir())).containsExactlyInAnyOrderEntriesOf(before);
    }

    private static void setFormat(String state, long format) throws RocksDBException {
        RocksLibrary.load();
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (Options options = new Options()) {
            List<byte[]> names = RocksDB.listColumnFamilies(options, state);
            int meta = names.stream().map(name -> new String(name, US_ASCII)).toList().indexOf("meta");
            try (RocksDB rocks = RocksDB.open(state, names.stream().map(ColumnFamilyDescriptor::new).toList(), handles);
                    FlushOptions flush = new FlushOptions()) {
                byte[] number = ByteBuffer.allocate(Long.BYTES).putLong(format).array();
                rocks.put(handles.get(meta), "format".getBytes(US_ASCII), number);
                rocks.flush(flush, handles.get(meta));
            }
        }
    }

    private static Map<Path, String> hashes(Path directory) throws IOException {
        Map<Path, String> hashes = new HashMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                hashes.put(directory.relativize(file), DigestUtils.md5DigestAsHex(Files.readAllBytes(file)));
            }
        }
        return hashes;
    }

    /** Starts a node and expects it to exit, with one log line that contains all the words. */
    private void refused(NodeSettings wrong, String... words) {
        try (LocalNode node = new LocalNode(wrong, folder.resolve("refused"))) {
            node.start();
            int exit = node.awaitExit();
            String log = node.log();
            assertThat(exit).as("exit status; the log:%n%s", log).isNotZero();
            assertThat(log).as("a stack trace").doesNotContainPattern(STACK_FRAME);
            assertThat(log.lines().filter(line -> Arrays.stream(words).allMatch(line::contains)))
                    .as("lines with all of %s in:%n%s", Arrays.toString(words), log)
                    .hasSize(1);
        }
    }

    /** Starts a node, writes a key and stops the node. */
    private void liveOnce(NodeSettings right) {
        try (LocalNode node = node(right)) {
            node.start();
            node.awaitReady();
            assertThat(node.http().put(node.url() + "/v1/kv/alive", "yes").isSuccess()).isTrue();
            node.stop();
        }
    }

    private LocalNode node(NodeSettings right) {
        return new LocalNode(right, folder.resolve("right"));
    }
}
