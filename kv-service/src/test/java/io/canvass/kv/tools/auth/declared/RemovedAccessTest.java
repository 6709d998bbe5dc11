package io.canvass.kv.tools.auth.declared;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.Commands;
import io.canvass.kv.tools.SecuredNode;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.proto.kv.v1.AuthEdit;
import io.canvass.proto.kv.v1.Command;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** What happens to the entries that leave a file of declared access. */
class RemovedAccessTest extends SecuredNode {
    private static final String FILE = "a/access.yaml";
    private static final String OTHER = "b/access.yaml";

    @BeforeEach
    void reset() {
        server.store().reset();
        server.store().speak(Commands.NEWEST_VERSION);
    }

    /** Writes a file with the role {@code app} and these tokens. */
    private Path declaring(String path, String... tokens) throws IOException {
        Files.createDirectories(folder.resolve(path).getParent());
        StringBuilder list = new StringBuilder();
        for (String name : tokens) {
            Path secret = file(name + ".token", name + "-0123456789abcdef0123456789abcdef");
            list.append("{name: %s, roles: [app], tokenFile: '%s'},".formatted(name, secret));
        }
        return file(path, "roles: [{name: app, rights: [{right: monitor}]}]\ntokens: [" + list + "]\n");
    }

    private String apply(Path file, String... options) {
        return run(Stream.concat(Stream.of("access", "apply", file), Stream.of(options)).toArray());
    }

    private AuthState auth() {
        return server.store().store().auth();
    }

    private Set<String> principals() {
        return auth().principals().keySet();
    }

    @Test
    void everyKindIsDeletedAndWhatWasMadeByHandStays() throws IOException {
        Path file = declaring(FILE, "web", "former");
        Files.writeString(file, Files.readString(file).replace("roles: [{", """
                certificates: [{name: batch, roles: [gone], certificate: 'dns:batch'}]
                identities: [{name: team, roles: [gone], issuer: company, claims: {groups: shop}}]
                roles: [{name: gone, rights: [{right: backup}]}, {name: used, rights: [{right: backup}]}, {"""));
        apply(file);
        run("token", "create", "by-hand", "--monitor");
        server.store().apply(Command.newBuilder()
                .setAuthEdit(AuthEdit.newBuilder().setAddUser(AuthEdit.User.newBuilder().setName("pg").addRole("used")))
                .build());
        long revision = auth().revision();

        String preview = apply(declaring(FILE, "web"), "--dry-run");
        assertThat(preview).containsPattern("delete +token +former").containsPattern("keep +role +used");
        assertThat(auth().revision()).isEqualTo(revision);

        assertThat(apply(file)).isEqualTo(preview.replace("Dry run: nothing was changed.", "Made 4 changes."));
        assertThat(principals()).containsOnly("web", "by-hand", "pg");
        assertThat(auth().roles()).containsOnlyKeys("app", "by-hand", "used");
        exits(ExitStatus.REFUSED, "--token-file", folder.resolve("former.token"), "whoami");
    }

    @Test
    void aRotationOrAChangeByHandKeepsTheMark() throws IOException {
        Path file = declaring(FILE, "web", "former");
        apply(file);
        file("web.token", "another-secret-0123456789abcdef0123");
        apply(file);
        run("token", "rotate", "former");
        run("role", "set", "app", "--backup");
        apply(file(FILE, "{}"));
        assertThat(principals()).isEmpty();
        assertThat(auth().roles()).isEmpty();
    }

    @Test
    void twoFilesOfTheSameNameKeepEachOthersEntries() throws IOException {
        apply(declaring(FILE, "a1", "a2"));
        apply(declaring(OTHER, "b1"));
        apply(declaring(FILE, "a1"));
        assertThat(principals()).containsOnly("a1", "b1");

        apply(declaring(OTHER, "a1", "b1"));
        assertThat(apply(declaring(FILE))).containsPattern("keep +token +a1 +declared by \\S+/b/access.yaml");
        assertThat(principals()).containsOnly("a1", "b1");
        apply(declaring(OTHER, "b1"));
        assertThat(principals()).containsOnly("b1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"https://git.example.net/shop/config", "git@git.example.net:shop/config.git",
        "https://ci-token:hunter2@git.example.net/shop/config.git/", "ssh://git@git.example.net:22/shop/config.git"})
    void aFileIsRecognizedInAnotherCheckoutOfItsRepository(String url) throws IOException {
        checkout("run1", "https://git.example.net/shop/config.git");
        checkout("run2", url);
        checkout("billing", "https://git.example.net/billing/config.git");
        apply(declaring("run1/kv/access.yaml", "web", "former"));
        apply(declaring("billing/kv/access.yaml", "bills"));
        apply(declaring("run2/kv/access.yaml", "web", "next"));
        assertThat(principals()).containsOnly("web", "next", "bills");
        assertThat(column("declaredBy", "access", "apply", folder.resolve("run2/kv/access.yaml")))
                .containsExactly("git.example.net/shop/config/kv/access.yaml");

        Path worktree = declaring("linked/kv/access.yaml", "web");
        Files.createDirectories(folder.resolve("run2/.git/worktrees/a"));
        file("run2/.git/worktrees/a/commondir", "../..\n");
        file("linked/.git", "gitdir: ../run2/.git/worktrees/a\n");
        apply(worktree);
        assertThat(principals()).containsOnly("web", "bills");
    }

    private void checkout(String name, String url) throws IOException {
        Files.createDirectories(folder.resolve(name + "/.git"));
        file(name + "/.git/config", """
                [remote "fork"]
                \turl = https://git.example.net/%s
                [remote "origin"]
                \turl = %s
                """.formatted(name, url));
    }

    @Test
    void aNamedFileIsRecognizedAnywhereAndKeepsWhatItHadWithoutAName() throws IOException {
        apply(declaring(FILE, "web", "first", "second"));
        apply(declaring(FILE, "web", "second"), "--name", "shop");
        assertThat(principals()).containsOnly("web", "second");
        apply(declaring("c/other.yaml", "new"), "--name", "shop");
        assertThat(principals()).containsOnly("new");
        exits(ExitStatus.USAGE, "access", "apply", folder.resolve(FILE), "--name", "two words");
    }

    @Test
    void aFileThatHasOnlyMovedIsRecognized() throws IOException {
        apply(declaring(FILE, "web", "former"));
        apply(declaring(OTHER, "web", "former"));
        apply(declaring(OTHER, "web"));
        assertThat(principals()).containsOnly("web");
    }

    @Test
    void aCopyOfAnotherFileCannotDeleteThatFilesEntries() throws IOException {
        apply(declaring(FILE, "web"));
        assertThat(exits(ExitStatus.REFUSED, "access", "apply", declaring(OTHER, "web", "team"))).contains("--name");
        apply(declaring(OTHER, "web"), "--name", "team");
        apply(declaring(OTHER, "team"), "--name", "team");
        assertThat(principals()).containsOnly("web", "team");
    }

    @Test
    void aFileThatMayBeAnotherChangesNothingUntilItHasAName() throws IOException {
        apply(declaring(FILE, "web", "former"));
        long revision = auth().revision();
        for (Path file : List.of(declaring(OTHER, "web", "new"), declaring("c/access.yaml"),
                declaring(FILE, "of-another-team"))) {
            assertThat(exits(ExitStatus.REFUSED, "access", "apply", file)).containsPattern("--name \\S+/" + FILE);
        }
        assertThat(auth().revision()).isEqualTo(revision);

        String name = err.replaceFirst("(?s).*?--name (\\S+),.*", "$1");
        apply(folder.resolve(FILE), "--name", "its-own");
        assertThat(principals()).containsOnly("web", "former", "of-another-team");
        apply(folder.resolve(OTHER), "--name", name);
        assertThat(principals()).containsOnly("web", "new", "of-another-team");
    }

    @Test
    void aClusterInItsUpgradeAcceptsTheFileAndAdoptsItsEntriesAfterwards() throws IOException {
        server.store().speak(Commands.FLOOR);
        apply(declaring(FILE, "web", "former", "earlier"), "--name", "chart");
        assertThat(err).contains("after the upgrade");
        Set<Long> since = auth().principals().values().stream().map(one -> one.since()).collect(Collectors.toSet());

        server.store().speak(Commands.NEWEST_VERSION);
        assertThat(apply(declaring(FILE, "web", "former"), "--name", "chart")).containsPattern("adopt +token +former");
        assertThat(err).isEmpty();
        assertThat(auth().principals().values()).as("none is replaced").allMatch(one -> since.contains(one.since()));
        apply(declaring(FILE, "web"), "--name", "chart");
        assertThat(principals()).containsOnly("web", "earlier");
    }

    @Test
    void theCallersTokenStaysUntilAnotherAdminAppliesTheFile() throws IOException {
        Path file = declaring(FILE, "ops");
        Files.writeString(file, Files.readString(file).replace("monitor", "admin"));
        apply(file);
        apply(file(FILE, "{}"), "--token-file", folder.resolve("ops.token").toString());
        assertThat(out).containsPattern("keep +token +ops");
        apply(file);
        assertThat(principals()).isEmpty();
    }

    @Test
    void pruningAlsoDeletesTheEntriesOfOtherFiles() throws IOException {
        apply(declaring(FILE, "web", "former"));
        apply(declaring(OTHER, "web"), "--prune");
        apply(declaring(OTHER));
        assertThat(principals()).isEmpty();
    }
}
