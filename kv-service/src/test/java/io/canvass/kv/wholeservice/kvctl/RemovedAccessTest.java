package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.Commands;
import io.canvass.kv.store.model.Principal;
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
    private static final String PATH = "access.yaml";
    private static final String FILE = "name: shop";
    private static final String OTHER = "name: billing";
    private static final String GIT = "git.example.net/shop/config/access.yaml";
    private static final String HOST = "runner-1:/builds/access.yaml";

    @BeforeEach
    void reset() {
        server.store().reset();
        server.store().speak(Commands.NEWEST_VERSION);
    }

    /** Writes a file with these first lines, the role {@code app} and these tokens. All files have the same path. */
    private Path declaring(String head, String... tokens) throws IOException {
        StringBuilder list = new StringBuilder();
        for (String name : tokens) {
            Path secret = file(name + ".token", name + "-0123456789abcdef0123456789abcdef");
            list.append("{name: %s, roles: [app], tokenFile: '%s'},".formatted(name, secret));
        }
        return file(PATH, head + "\nroles: [{name: app, rights: [{right: monitor}]}]\ntokens: [" + list + "]\n");
    }

    private String apply(Path file, String... options) {
        return run(Stream.concat(Stream.of("access", "apply", file), Stream.of(options)).toArray());
    }

    /** Returns the message. */
    private String refused(Path file, String... options) {
        long revision = auth().revision();
        exits(ExitStatus.REFUSED, Stream.concat(Stream.of("access", "apply", file), Stream.of(options)).toArray());
        assertThat(auth().revision()).isEqualTo(revision);
        return err;
    }

    /** Leaves the marks that 238c4bf9 gave a file in this place. {@code ReleasedFilesIT} has the real ones. */
    private void markedBy(String place, String... tokens) throws IOException {
        apply(declaring("formerly: []", tokens), "--name", place);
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
        apply(file(PATH, FILE));
        assertThat(principals()).isEmpty();
        assertThat(auth().roles()).isEmpty();
    }

    @Test
    void twoFilesKeepEachOthersEntries() throws IOException {
        apply(declaring(FILE, "a1", "a2"));
        apply(declaring(OTHER, "b1"));
        apply(declaring(FILE, "a1"));
        assertThat(principals()).containsOnly("a1", "b1");

        apply(declaring(OTHER, "a1", "b1"));
        assertThat(apply(declaring(FILE))).containsPattern("keep +token +a1 +declared by billing");
        assertThat(principals()).containsOnly("a1", "b1");
        apply(declaring(OTHER, "b1"));
        assertThat(principals()).containsOnly("b1");
    }

    @Test
    void aFileWithoutANameChangesNothing() throws IOException {
        assertThat(refused(declaring("", "web"))).contains("has no name", "'name: shop'");
        assertThat(refused(declaring("formerly: []", "web"), "--prune")).contains("has no name");
        assertThat(refused(declaring("name: ''", "web"))).contains("must be 1 to 63");
        assertThat(refused(declaring("name: a/b", "web"))).contains("must be 1 to 63");
        assertThat(refused(declaring("name: " + "a".repeat(64), "web"))).contains("must be 1 to 63");
        assertThat(refused(declaring(FILE, "web"), "--name", "other")).contains("differs from --name");
        assertThat(refused(declaring(FILE + "\nformerly: ['a b']", "web"))).contains("formerly[0]", "without spaces");
        assertThat(refused(declaring(FILE + "\nformerly: ['']", "web"))).contains("formerly[0]", "is empty");
        exits(ExitStatus.USAGE, "access", "apply", declaring(""), "--name", "two words");
        apply(declaring("name: " + "a".repeat(63), "web"));
    }

    @Test
    void aFileIsKnownByItsNameInEveryPlace() throws IOException {
        apply(declaring(FILE, "former"));
        Path moved = Files.createDirectories(folder.resolve("run-2")).resolve("generated.yaml");
        apply(Files.move(declaring(FILE, "successor"), moved));
        assertThat(principals()).containsOnly("successor");
        apply(declaring("", "third"), "--name", "shop");
        assertThat(principals()).containsOnly("third");
    }

    @Test
    void twoTeamsThatShareAPathAndATokenKeepTheirOwn() throws IOException {
        apply(declaring(FILE, "web", "monitoring"));
        apply(declaring(OTHER, "bills", "monitoring"));
        assertThat(principals()).containsOnly("web", "bills", "monitoring");
    }

    @Test
    void aRenamedFileTakesOverWhatItStates() throws IOException {
        apply(declaring(FILE, "web", "former", "shared"));
        apply(declaring(OTHER, "shared"));
        apply(declaring("name: store\nformerly: [shop]", "web"));
        assertThat(principals()).containsOnly("web", "shared");
        apply(declaring("name: store"));
        assertThat(principals()).containsOnly("shared");
    }

    @Test
    void aFileMayStateAThousandFormerNames() throws IOException {
        markedBy("host:/999", "former");
        String names = IntStream.range(0, 1000).mapToObj(i -> "'host:/" + i + "'").collect(Collectors.joining(","));
        assertThat(refused(declaring(FILE + "\nformerly: [" + names + ", more]"))).contains("limit of 1000");
        apply(declaring(FILE + "\nformerly: [" + names + "]"));
        assertThat(principals()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {GIT, HOST, "host:C:/it's/%20/access.yaml"})
    void theEntriesOfAPathPassToTheFileThatStatesIt(String path) throws IOException {
        markedBy(path, "web", "former");
        long since = auth().principal("web").orElseThrow().since();
        refused(file(PATH, FILE));
        refused(declaring(FILE + "\nformerly: [misspelt/access.yaml]", "web"));
        String paths = refused(declaring(FILE, "web")).replaceFirst("(?s).*?the paths (\\[.*?]).*", "$1");

        assertThat(apply(declaring(FILE + "\nformerly: " + paths, "web"))).containsPattern("adopt +token +web");
        assertThat(principals()).containsOnly("web");
        assertThat(auth().principal("web").orElseThrow().since()).as("it is not replaced").isEqualTo(since);
        apply(declaring(FILE));
        assertThat(principals()).isEmpty();
    }

    @Test
    void anotherFileLeavesThemAlone() throws IOException {
        markedBy(GIT, "web", "shared");
        apply(declaring(OTHER + "\nformerly: []", "bills", "shared"));
        apply(declaring(OTHER, "shared"));
        assertThat(refused(declaring(OTHER))).as("only the path would keep the token").contains(GIT);
        apply(declaring(OTHER + "\nformerly: []"));
        assertThat(principals()).containsOnly("web", "shared");
    }

    @Test
    void aRefusalShowsTwentyPathsAndCountsTheOthers() throws IOException {
        for (int i = 0; i < 23; i++) {
            markedBy("runner-" + i + ":/access.yaml");
        }
        assertThat(refused(declaring(FILE))).contains("'runner-0:/access.yaml', ", "] and 3 more");
    }

    @Test
    void theChartTakesOverItsEntriesFromEveryNamespaceAndNoOthers() throws IOException {
        markedBy("helm:stores:kv", "web", "leaked");
        markedBy("helm:recovered:kv.2", "web");
        assertThat(principals()).containsOnly("web");
        markedBy(GIT, "web", "team");
        markedBy("helm", "by-name");
        markedBy("helm:stores:kv", "former");
        apply(declaring("formerly: ['helm:elsewhere:kv']", "next"), "--name", "helm:chart");
        assertThat(principals()).containsOnly("web", "team", "by-name", "next");
    }

    @ParameterizedTest
    @ValueSource(strings = {GIT, "helm:stores:kv"})
    void entriesKeepTheirReleasedMarkWhileARollbackIsPossible(String place) throws IOException {
        server.store().speak(15);
        markedBy(place, "web", "former");
        Path file = declaring(FILE + "\nformerly: ['" + place + "']", "web", "next");
        apply(file);
        assertThat(principals()).containsOnly("web", "next");
        assertThat(auth().principals().values()).extracting(Principal::declaredBy).containsOnly(place);

        server.store().speak(16);
        apply(file);
        assertThat(auth().principals().values()).extracting(Principal::declaredBy).containsOnly("shop");
    }

    @Test
    void theCallersTokenStaysUntilAnotherAdminAppliesTheFile() throws IOException {
        Path file = declaring(FILE, "ops");
        Files.writeString(file, Files.readString(file).replace("monitor", "admin"));
        apply(file);
        apply(file(PATH, FILE), "--token-file", folder.resolve("ops.token").toString());
        assertThat(out).containsPattern("keep +token +ops");
        apply(file);
        assertThat(principals()).isEmpty();
    }

    @Test
    void pruningAlsoDeletesTheEntriesOfOtherFiles() throws IOException {
        markedBy(GIT, "web", "former");
        apply(declaring(OTHER, "web"), "--prune");
        apply(declaring(OTHER));
        assertThat(principals()).isEmpty();

        apply(declaring(FILE, "former"));
        apply(declaring(OTHER), "--prune");
        assertThat(principals()).isEmpty();
    }
}
