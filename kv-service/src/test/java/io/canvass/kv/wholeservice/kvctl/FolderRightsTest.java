package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.client.DeniedException;
import io.canvass.client.KeyRange;
import io.canvass.client.Lease;
import io.canvass.client.WriteOption;
import io.canvass.kv.node.replication.ReplicationException;
import io.canvass.kv.node.replication.ReplicationException.Reason;
import io.canvass.kv.store.model.FolderKeys;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.proto.kv.v1.Command;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

import static io.canvass.kv.tools.cli.ExitStatus.REFUSED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The rights to the reserved prefix follow the rights to the files. */
class FolderRightsTest extends SecuredNode {
    private static final String AREA = FolderKeys.of("app/config/");
    private static final Duration TTL = Duration.ofMinutes(10);
    private static final Map<String, String> ROLES = Map.of(
            "shop", "--report app/config/shop.",
            "billing", "--report app/config/",
            "reader", "--read app/config/",
            "review", "--propose app/config/",
            "deploy", "--prefix app/config/",
            "partial", "--read app/config/ --write app/config/shop.",
            "neighbour", "--prefix app/configs/",
            "dots", "--prefix .",
            "everything", "--prefix=");

    @BeforeAll
    void createTokens() {
        ROLES.forEach((name, rights) -> run(Stream.concat(
                Stream.of("token", "create", name, "-o", folder.resolve(name)), Stream.of(rights.split(" ", -1)))
                .toArray()));
    }

    private CanvassClient client(String name) {
        return CommandLine.populateCommand(new ClusterOptions(), "--context=" + folder,
                "--token-file=" + folder.resolve(name)).keyClient();
    }

    private List<String> allowed(Consumer<CanvassClient> request) {
        return ROLES.keySet().stream().filter(name -> {
            try (CanvassClient client = client(name)) {
                request.accept(client);
                return true;
            } catch (DeniedException _) {
                return false;
            }
        }).toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            kept/x                | billing reader review deploy partial everything      | deploy everything
            pushes/x              | billing reader review deploy partial everything      | deploy everything
            proposal              | shop billing reader review deploy partial everything | review deploy everything
            proposed/shop.yml     | shop billing reader review deploy partial everything | review deploy everything
            proposed/billing.yml  | billing reader review deploy partial everything      | review deploy everything
            instances/shop/x      | shop billing reader review deploy partial everything | shop
            instances/reader/x    | billing reader review deploy partial everything      | ''
            instances/review/x    | billing reader review deploy partial everything      | ''
            instances/deploy/x    | billing reader review deploy partial everything      | deploy
            instances/neighbour/x | billing reader review deploy partial everything      | ''
            of-a-user             | dots everything                                      | dots everything
            """)
    void eachKeyHasItsReadersAndWriters(String name, String readers, String writers) {
        String key = AREA + name;
        assertThat(allowed(client -> client.get(key))).containsExactlyInAnyOrder(readers.split(" ", -1));
        assertThat(String.join(" ", allowed(client -> {
            try (Lease lease = client.lease(TTL)) {
                client.put(key, "", WriteOption.lease(lease));
            }
        })).split(" ", -1)).containsExactlyInAnyOrder(writers.split(" ", -1));
        assertThat(server.store().contents()).as("after the end of the leases").doesNotContainKey(key);
    }

    @Test
    void aRangeShowsNoFileThatItsReaderMayNotRead() {
        Map.of(AREA + "proposed/shop.", "shop billing reader review deploy partial everything",
                AREA + "proposed/", "billing reader review deploy partial everything",
                AREA, "billing reader review deploy partial everything",
                FolderKeys.PREFIX + "app", "everything",
                ".", "everything",
                ".other/", "dots everything").forEach((prefix, readers) ->
                        assertThat(allowed(client -> client.count(KeyRange.prefix(prefix)))).as(prefix)
                                .containsExactlyInAnyOrder(readers.split(" ", -1)));
        assertThat(allowed(client -> client.deletePrefix(AREA + "instances/")))
                .containsExactlyInAnyOrder("deploy", "everything");
        assertThat(allowed(client -> client.put("app/config/shop.yml", "")))
                .containsExactlyInAnyOrder("deploy", "partial", "everything");
    }

    @Test
    void aReportAndARecordHaveLimitsAndACopyMustEnd() {
        try (CanvassClient client = client("deploy")) {
            Map.of("instances/deploy/y", 256 << 10, "pushes/y", 16 << 10).forEach((name, limit) -> {
                client.put(AREA + name, new byte[limit], WriteOption.ttl(TTL));
                assertThatThrownBy(() -> client.put(AREA + name, new byte[limit + 1], WriteOption.ttl(TTL)))
                        .hasMessageContaining("can have " + limit + " bytes");
                client.delete(AREA + name);
            });
            assertThatThrownBy(() -> client.put(AREA + "kept/y", "")).hasMessageContaining("needs a lease");
        }
    }

    @Test
    void aPushThatMayNotBeRecordedChangesNothingUnlessAnUpgradeHasNotEnded() throws IOException {
        Path files = Files.createDirectories(folder.resolve("config"));
        Files.writeString(files.resolve("shop.yml"), "by: deploy");
        Object[] push = {"--token-file", folder.resolve("deploy"), "push", files, "app/config/"};
        run(push);
        long revision = server.store().revision();
        // With 511 new files, the record does not fit into the transaction.
        for (int size : new int[] {1, 511}) {
            Path more = Files.createDirectories(folder.resolve("more"));
            for (int i = 0; i < size; i++) {
                Files.writeString(more.resolve("shop." + i), "");
            }
            assertThat(exits(REFUSED, "--token-file", folder.resolve("partial"), "push", more, "app/config/"))
                    .contains("records the whole folder", "'write' on all keys with the prefix 'app/config/'");
            assertThat(server.store().revision()).isEqualTo(revision);
        }
        Files.writeString(files.resolve("shop.yml"), "by: upgrade");
        server.store().answerWritesBy(() -> {
            Command command = server.store().commands().getLast();
            return command.getAuthority().getFollowsFolders()
                    ? CompletableFuture.failedFuture(new ReplicationException(Reason.UNSUPPORTED, "A member is older."))
                    : CompletableFuture.completedFuture(server.store().apply(command));
        });
        try {
            assertThat(exits(ExitStatus.DONE, push)).contains("not all nodes are upgraded");
        } finally {
            server.store().answerWritesBy(
                    () -> CompletableFuture.completedFuture(server.store().apply(server.store().commands().getLast())));
        }
        assertThat(run("get", "app/config/shop.yml")).isEqualTo("by: upgrade\n");
        assertThat(column("by", "--token-file", folder.resolve("reader"), "pushes", "app/config/"))
                .containsExactly("deploy");
        Files.writeString(files.resolve("shop.yml"), "by: reader");
        assertThat(exits(ExitStatus.REFUSED, "--token-file", folder.resolve("reader"), "push", files, "app/config/",
                "--ask", "--dry-run")).contains("lacks the right");
    }

    @Test
    void settingARoleNamesTheRightsThatItRemoves() {
        assertThat(run("role", "set", "team", "--prefix", "team/")).doesNotContain("Removed");
        assertThat(run("role", "set", "team", "--read", "team/", "--report", "app/"))
                .contains("Removed from every token with this role: write team/*, lock team/*\n");
    }
}
