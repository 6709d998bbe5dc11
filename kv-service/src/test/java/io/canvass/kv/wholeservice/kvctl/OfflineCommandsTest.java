package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.maintenance.backup.Copies;
import io.canvass.kv.tools.Kvctl;
import io.canvass.kv.tools.cli.ExitStatus;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The output of {@code kvctl snapshot verify}, {@code restore} and {@code recover}. */
class OfflineCommandsTest {
    @TempDir
    Path temporary;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private Path file = Path.of("");

    @BeforeEach
    void snapshot() throws Exception {
        file = Files.write(temporary.resolve("snapshot"), Copies.snapshot(temporary, 5));
    }

    private int run(Object... args) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        String[] words = new String[args.length];
        for (int i = 0; i < args.length; i++) {
            words[i] = args[i].toString();
        }
        return Kvctl.run(new PrintWriter(out, true), new PrintWriter(err, true), words);
    }

    @Test
    void verifyDescribesAValidSnapshot() {
        assertThat(run("snapshot", "verify", file)).isEqualTo(ExitStatus.DONE);
        assertThat(out.toString())
                .contains("is valid", "revision 5, 5 keys, log up to"
                        + " 5@3", Copies.CLUSTER.toString(), Copies.NOW.toString());
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void aBrokenOrMissingSnapshotIsReportedAndCreatesNothing() throws Exception {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 1] ^= 1;
        Files.write(file, bytes);
        Path dataDir = temporary.resolve("data");
        assertThat(run("snapshot", "verify", file)).isEqualTo(ExitStatus.REFUSED);
        assertThat(err.toString()).startsWith("kvctl: The snapshot is invalid: ").doesNotContain("Exception");
        assertThat(run("restore", file, "--data-dir", dataDir, "--node-id", "n1")).isEqualTo(ExitStatus.REFUSED);
        assertThat(err.toString()).contains("snapshot is invalid");
        assertThat(dataDir).doesNotExist();
        assertThat(run("snapshot", "verify", temporary.resolve("none"))).isEqualTo(ExitStatus.REFUSED);
        assertThat(err.toString()).contains("There is no file");
    }

    @Test
    void saveRequiresAValidNodeUrl() {
        Path saved = temporary.resolve("saved");
        assertThat(run("snapshot", "save", saved, "--url", "localhost:8080")).isEqualTo(ExitStatus.USAGE);
        assertThat(err.toString()).contains("'localhost:8080' is not the URL of a node").doesNotContain("Exception");
        assertThat(saved).doesNotExist();
    }

    @Test
    void restoreReportsItsResultAndRefusesToRunTwice() {
        Path dataDir = temporary.resolve("data");
        Object[] restore = {
            "restore", file, "--data-dir", dataDir, "--node-id", "n1", "--voters", "n1@127.0.0.1:7001,n2@127.0.0.1:7002"
        };
        assertThat(run(restore)).isEqualTo(ExitStatus.DONE);
        assertThat(out.toString()).contains("revision 5, 5 keys", "(new)", "revision    about ", "Restored into");
        assertThat(run(restore)).isEqualTo(ExitStatus.REFUSED);
        assertThat(err.toString()).contains("is not empty (raft, state)");
        assertThat(run("restore", file, "--data-dir", dataDir)).isEqualTo(ExitStatus.USAGE);
        assertThat(run("restore", file, "--data-dir", temporary.resolve("other"), "--node-id", "n1", "--voters", "n1"))
                .isEqualTo(ExitStatus.REFUSED);
        assertThat(err.toString()).contains("id@host:peerPort");
    }

    /** The later backup is of a cluster that protocol 15 has restored from the earlier one. */
    @Test
    void aLaterBackupInTheSameFolderKeepsARestoreOnNewDisksFromFalling() throws IOException {
        Path backups = Files.createDirectory(temporary.resolve("backups"));
        Path earlier = Files.copy(file, backups.resolve("canvass-20260102T030405Z-r5-000000000007-n1.snapshot"));
        String later = "canvass-20270102T030405Z-r1798859045000007-000000000008-n1.snapshot";
        Files.createFile(backups.resolve(later));
        Files.createFile(backups.resolve(later + ".sha256"));
        Path dataDir = temporary.resolve("data");

        assertThat(run("restore", earlier, "--data-dir", dataDir, "--node-id", "n1")).isEqualTo(ExitStatus.REFUSED);
        assertThat(err.toString()).contains(later + " has reached revision", "--bump 1798861000000000.");
        assertThat(dataDir).doesNotExist();
        assertThat(run("restore", earlier, "--data-dir", dataDir, "--node-id", "n1", "--bump", 1798861000000000L))
                .isEqualTo(ExitStatus.DONE);
    }

    private Path node(String settings) throws IOException {
        Path folder = Files.createDirectories(temporary.resolve("node, 1"));
        Files.writeString(folder.resolve("application.yaml"), """
                kv.node.id: n1
                kv.cluster.voters: [n2@127.0.0.1:7002=http://127.0.0.1:8002, n1@127.0.0.1:7001]
                """ + settings);
        return folder;
    }

    private String clusterLine() {
        return out.toString().lines().filter(line -> line.startsWith("cluster ")).findFirst().orElseThrow();
    }

    @Test
    void aNodesSettingsStandForTheFlags() throws IOException {
        run("restore", file, "--data-dir", temporary.resolve("other"), "--node-id", "n2", "--voters",
                "n1@127.0.0.1:7001,n2@127.0.0.1:7002");
        String cluster = clusterLine();
        Path node = node("kv.data-dir: own");
        assertThat(run("restore", file, "--node", node)).as("%s", err).isEqualTo(ExitStatus.DONE);
        assertThat(clusterLine()).isEqualTo(cluster);
        assertThat(node.resolve("own/raft")).isDirectory();
        assertThat(run("recover", "--node", node)).isEqualTo(ExitStatus.DONE);
        assertThat(run("heal", "--dry-run", "--node", node)).isEqualTo(ExitStatus.DONE);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            kv.cluster.id: 0c2f7a52-6f0e-4d3e-9a55-2f1d8f0f6a01 | --bump=2000000000 | Remove that setting on every node
            kv.data-dir: data                                   | --data-dir=other  | Leave out --data-dir
            kv.data-dir: data                                   | --node-id=n2      | This node is n1
            kv.data-dir: data                                   | --owner=nobody-x  | There is no user nobody-x
            kv.no-such: 1                                       | --replace         | There is no setting kv.no-such
            """)
    void aRestoreThatTheNodeCouldNotUseIsRefused(String setting, String option, String words) throws IOException {
        Path node = node(setting);
        assertThat(run("restore", file, "--node", node, option)).isNotEqualTo(ExitStatus.DONE);
        assertThat(err.toString()).contains(words).doesNotContain("\tat ");
        assertThat(node.toFile().list()).containsExactly("application.yaml");
    }

    @Test
    void everyS3OptionOfARestoreIsNamedAfterItsSetting() {
        List<String> settings = Stream.of(KvProperties.S3.class.getRecordComponents())
                .map(setting -> "--s3-" + DataObjectPropertyName.toDashedForm(setting.getName()))
                .toList();
        assertThat(requireNonNull(Kvctl.commands().getSubcommands().get("restore")).getCommandSpec().optionsMap().keySet())
                .filteredOn(option -> option.startsWith("--s3-"))
                .isNotEmpty()
                .isSubsetOf(settings);
    }

    @Test
    void recoverIsADryRunUntilDataLossIsAccepted() {
        Path dataDir = temporary.resolve("data");
        String voters = "n1@127.0.0.1:7001,n2@127.0.0.1:7002";
        run("restore", file, "--data-dir", dataDir, "--node-id", "n1", "--voters", voters);

        assertThat(run("recover", "--data-dir", dataDir)).isEqualTo(ExitStatus.DONE);
        assertThat(out.toString()).contains(
                "log         ends at index 6 in epoch 4",
                "applied     index 5 in epoch 3, as stored: revision 5, 5 keys",
                "WARNING",
                "Lost: every write after index 6 of epoch 4",
                "Committed: entries 6 to 6",
                "Abandoned: n2@127.0.0.1:7002",
                "Nothing was changed");
        String shown = out.toString();
        run("recover", "--data-dir", dataDir);
        assertThat(out.toString()).as("the second dry run").isEqualTo(shown);

        assertThat(run("recover", "--data-dir", dataDir, "--i-accept-data-loss")).isEqualTo(ExitStatus.DONE);
        assertThat(out.toString()).contains("Done: n1 is the only voter of the new cluster", "in epoch 5");
        run("recover", "--data-dir", dataDir);
        assertThat(out.toString()).contains("voters      n1@127.0.0.1:7001\n").doesNotContain("Abandoned");
    }

    @Test
    void aDirectoryWithoutANodeIsReported() {
        assertThat(run("recover", "--data-dir", temporary.resolve("none"))).isEqualTo(ExitStatus.REFUSED);
        assertThat(err.toString()).contains("no Raft store").doesNotContain("Exception");
    }
}
