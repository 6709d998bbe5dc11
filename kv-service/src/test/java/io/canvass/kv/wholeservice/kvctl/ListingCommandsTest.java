package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.util.Collections;
import java.util.List;

import io.canvass.kv.node.service.Rights;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.proto.kv.v1.Authority;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LeaseGrant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class ListingCommandsTest extends SecuredNode {
    @Test
    void aListingHasEveryKeyOfEveryPageOnce() throws IOException {
        String revision = column("revision", "import", file("many", lines("many/", 10_001))).getFirst();
        assertThat(column("key", "list", "many/")).hasSize(10_001).isSorted().doesNotHaveDuplicates();
        assertThat(run("list", "many/")).hasLineCount(10_002);
        assertThat(run("list", "many/", "--keys-only", "--limit", 1001)).hasLineCount(1001).endsWith("many/01000\n");
        assertThat(err).contains("more rows");
        run("list", "many/0000", "--limit", 10);
        assertThat(err).isEmpty();

        assertThat(exits(ExitStatus.REFUSED, "del", "--prefix", "many/")).contains("--in-steps");
        assertThat(column("deleted", "del", "--prefix", "many/", "--in-steps")).containsExactly("10001");
        assertThat(run("list", "many/", "--count")).isEqualTo("0\n");
        assertThat(run("list", "many/", "--keys-only", "--revision", revision)).hasLineCount(10_001);
    }

    @Test
    void foldersStandInOrderAmongTheKeys() {
        List.of("f/a", "f/b/1", "f/b/2", "f/c").forEach(key -> run("put", key, "v"));
        assertThat(run("list", "f/", "--separator", "/", "--keys-only", "--consistency", "local")).isEqualTo("f/a\nf/b/\nf/c\n");
        assertThat(column("folder", "list", "f/", "--separator", "/")).containsExactly("", "f/b/", "");
    }

    @Test
    void storedTextCannotControlTheTerminal() throws IOException {
        String odd = "\033[2J\n\u009b" + Character.toString(0x202e);
        run("put", "t/" + odd, odd);
        run("put", "t/space ", "x".repeat(61));
        run("import", file("binary", "{\"key64\":\"dC__\",\"value64\":\"/w==\"}"));

        assertThat(run("list", "t/")).hasLineCount(4).matches("[ -~\n]*").contains("\"t/space \"", "... (61 bytes)", "\"t/\\xff\"", "(binary, 1 bytes)");
        assertThat(column("value", "list", "t/")).startsWith(odd);
        assertThat(out).matches("[ -~\n]*");
        assertThat(exits(ExitStatus.REFUSED, "get", odd)).matches("[ -~\n]*");
    }

    @Test
    void usageListsTheLargestFoldersAsText() throws IOException {
        run("put", "u/large/deep/a", "x".repeat(1 << 20));
        run("put", "u/\033[2J\n/a", "x".repeat(2000));
        run("import", file("binary-folder", "{\"key64\":\"dS__L2E\",\"value\":\"x\"}"));

        assertThat(run("usage", "u/", "--depth", 2).replaceAll("\\d+ B +", "some B   ")).isEqualTo("""
                SIZE     KEYS  FOLDER
                1.0 MiB  1     u/large/
                1.0 MiB  1     u/large/deep/
                2.0 KiB  1     "u/\\u001b[2J\\n/"
                some B   1     "u/\\xff/"
                Total: 3 keys in about 1.0 MiB, history included.
                """);
        assertThat(err).isEmpty();
        assertThat(column("more", "usage", "u/", "--limit", 2, "--consistency", "local")).containsExactly("true");
        assertThat(out).matches("[ -~]*\n");
        assertThat(err).contains("more folders than --limit 2");
        assertThat(exits(ExitStatus.REFUSED, "usage", "--separator", "")).contains("'separator' is 0 bytes long");
        assertThat(run("usage", "--depth", 2)).contains(" u/large/\n");
        assertThat(run("usage", "none/")).isEqualTo("Total: 0 keys in about 0 B, history included.\n");
    }

    @Test
    void usageSaysWhenItsSearchWasCut() throws IOException {
        run("import", file("folders", lines("cut/", 10_001).replace("\",\"value", "/a\",\"value")));

        assertThat(run("usage", "cut/", "--limit", 1000)).hasLineCount(1002).contains("Total: 10001 keys");
        assertThat(err).contains("may be missing");
    }

    @Test
    void historyShowsVersionsAndDeletionsAcrossPages() throws IOException {
        String first = column("revision", "put", "/h//..", "first").getFirst();
        run("del", "/h//..");
        run("put", "/h//..", "a".repeat(1 << 20));
        run("put", "/h//..", "b".repeat(1 << 20));

        assertThat(run("history", "/h//..")).hasLineCount(5).containsSubsequence("bbb", "aaa", "(deleted)", "first");
        assertThat(column("version", "history", "/h//..", "--limit", 2)).containsExactly("2", "1");
        assertThat(column("value", "get", "/h//..", "--revision", first)).containsExactly("first");
        exits(ExitStatus.REFUSED, "history", "never");
        run("get", "/h//..", "-o", folder.resolve("value"));
        assertPrivate(folder.resolve("value"));
    }

    @Test
    void aLeaseIsGrantedUsedAndRevoked() {
        String id = run("lease", "grant", "10m").strip();
        run("put", "leased", "v", "--lease", id);
        assertThat(run("lease", "list")).containsPattern(id + " +10m +\\w+ +1");
        assertThat(column("attached", "lease", "show", id)).containsExactly("1");
        assertThat(run("lease", "keys", id)).isEqualTo("leased\n");
        assertThat(run("lease", "renew", id)).contains("10m");
        run("lease", "revoke", id);
        exits(ExitStatus.REFUSED, "get", "leased");
        exits(ExitStatus.REFUSED, "lease", "renew", id);
    }

    @Test
    void theLeasesOfOneOwnerAreFoundAndRevokedOverSeveralPages() {
        new Rights(server.store()).token("careless", Rights.grant(Right.WRITE, "c/"));
        Authority.Builder careless = Authority.newBuilder()
                .setPrincipal("careless").setAuthRevision(server.store().store().auth().revision());
        Command grant = Command.newBuilder()
                .setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(600_000)).setAuthority(careless).build();
        String kept = run("lease", "grant", "10m").strip();
        server.store().applyTogether(Collections.nCopies(1100, grant));

        assertThat(run("usage", "--holders", "--limit", 1))
                .matches("NODE +BUDGET +HELD +LIMIT +HOLDER\nall +leases +\\d+ +\\d+ +careless\n");
        assertThat(run("lease", "list")).containsPattern("OWNER\n").containsPattern(" 0 +careless\n");
        assertThat(column("revoked", "lease", "revoke", "--owner", "careless")).containsExactly("1100");
        assertThat(exits(ExitStatus.REFUSED, "lease", "revoke", "--owner", "careless")).contains("usage --holders");
        run("lease", "revoke", kept);
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "lease revoke", "lease revoke 1 --owner a", "lease revoke --owner=", "usage --holders a/",
        "list --limit 0", "list --count --limit 1", "lease show ../x", "put k v --lease 1 --ttl 1s", "get k --json --raw", "del k --in-steps",
        "get k --revision 0", "get k --timeout 999999", "list --url http://localhost:99999",
        "usage --depth 0", "usage --depth 11", "usage --limit 1001"
    })
    void invalidOptionsAreAUsageError(String command) {
        exits(ExitStatus.USAGE, (Object[]) command.split(" ", -1));
    }
}
