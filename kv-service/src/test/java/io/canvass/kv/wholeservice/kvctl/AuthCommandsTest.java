package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.canvass.kv.node.security.AuditLog;
import io.canvass.kv.node.service.Rights;
import io.canvass.kv.store.model.Commands;
import io.canvass.kv.tools.cli.ExitStatus;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class AuthCommandsTest extends SecuredNode {
    @Test
    void oneCommandMakesAnApplicationsToken() throws IOException {
        Path token = folder.resolve("app.token");
        run("token", "create", "app", "--prefix", "app/", "-o", token, "--json");
        assertPrivate(token);
        assertThat(out + err).doesNotContain("cvt_");

        run("--token-file", token, "put", "app/x", "1");
        assertThat(run("--token-file", token, "get", "app/x")).isEqualTo("1\n");
        assertThat(run("--token-file", token, "whoami")).contains("read app/*, write app/*, lock app/*");
        exits(ExitStatus.REFUSED, "--token-file", token, "put", "other", "1");
        exits(ExitStatus.REFUSED, "--token-file", token, "token", "list");

        run("token", "revoke", "app");
        assertThat(exits(ExitStatus.REFUSED, "--token-file", token, "get", "app/x")).contains("--token-file");
        run("token", "create", "app", "--prefix", "app/");
    }

    @Test
    void aSecretInPlaceOfANameIsNotSentInAPathAndItsTokenIsNamed() throws IOException {
        server.store().speak(Commands.NEWEST_VERSION);
        String issued = run("token", "create", "issued", "--monitor").strip();
        String declared = "0123456789abcdef".repeat(2);
        file("declared.token", declared);
        run("access", "apply",
                file("own.yaml", "name: own\ntokens: [{name: own, roles: [issued], tokenFile: declared.token}]"));
        long audited = auditedDeletes();

        for (String command : List.of("token revoke", "token show", "token rotate", "role delete", "identity delete")) {
            String[] words = command.split(" ", -1);
            Map.of("issued", issued, "own", declared).forEach((name, secret) ->
                    assertThat(exits(ExitStatus.USAGE, words[0], words[1], secret))
                            .contains("kvctl token revoke " + name)
                            .doesNotContain(secret));
        }
        assertThat(exits(ExitStatus.USAGE, "token", "revoke", Files.readString(folder.resolve("first-token")).strip()))
                .contains("replace its file");
        assertThat(auditedDeletes()).isEqualTo(audited);
        assertThat(exits(ExitStatus.REFUSED, "token", "revoke", declared + "0")).doesNotContain(declared);

        String longName = "billing-service-in-production-europe-west";
        run("token", "create", longName, "--role", "issued");
        run("token", "show", longName);
        run("token", "revoke", longName);
    }

    private long auditedDeletes() {
        return server.bean(AuditLog.class).page(0, 1000).entries().stream()
                .filter(entry -> entry.method().equals("DELETE"))
                .count();
    }

    @Test
    void oneCommandMakesAnAdminsToken() throws IOException {
        Path token = file("alice", run("token", "create", "alice", "--admin"));
        assertThat(run("--token-file", token, "token", "list")).containsPattern("alice +alice +\\S+ +never");
    }

    @Test
    void aRefusedTokenChangesNothing() throws IOException {
        run("role", "set", "shared", "--read", "", "--monitor");
        run("token", "create", "taken", "--role", "shared");
        String before = run("role", "list") + run("token", "list");

        assertThat(exits(ExitStatus.REFUSED, "token", "create", "shared", "--admin")).contains("read *, monitor");
        assertThat(exits(ExitStatus.REFUSED, "token", "create", "taken", "--admin")).contains("rotate");
        exits(ExitStatus.REFUSED, "token", "create", "root", "--monitor");
        exits(ExitStatus.REFUSED, "token", "create", "new", "--admin", "-o", file("kept", "old"));
        exits(ExitStatus.REFUSED, "token", "create", "new", "--admin", "-o", folder.resolve("missing/file"));
        exits(ExitStatus.REFUSED, "token", "create", "new", "--admin", "--role", "missing", "-o", folder.resolve("unused"));
        exits(ExitStatus.USAGE, "token", "create", "new");
        exits(ExitStatus.USAGE, "token", "revoke", "../roles/shared");
        exits(ExitStatus.USAGE, "role", "set", "shared");
        exits(ExitStatus.REFUSED, "role", "delete", "shared");

        assertThat(run("role", "list") + run("token", "list")).isEqualTo(before);
        assertThat(folder.resolve("kept")).hasContent("old");
        assertThat(folder.resolve("unused")).doesNotExist();
    }

    @Test
    void aTokenRotatesItsOwnFileAndLosesItsExpiryOnlyOnRequest() throws IOException {
        Path token = file("ops", run("token", "create", "ops", "--admin", "--ttl", "90d"));
        Path old = file("old", out);
        exits(ExitStatus.USAGE, "token", "rotate", "ops", "-o", token);
        assertThat(token).hasSameTextualContentAs(old);

        run("--token-file", token, "token", "rotate", "ops", "--no-expiry", "--overlap", "0s", "-o", token);
        assertPrivate(token);
        assertThat(run("--token-file", token, "token", "show", "ops")).contains("never");
        exits(ExitStatus.REFUSED, "--token-file", old, "whoami");
    }

    @Test
    void aRoleIsCreatedReplacedAndDeleted() {
        assertThat(run("role", "set", "team", "--read", "a,b", "--read", "c/")).isEqualTo("Created the role team: read a,b*, read c/*\n");
        assertThat(run("role", "set", "team", "--backup")).startsWith("Replaced");
        assertThat(run("role", "show", "team")).isEqualTo("NAME  RIGHTS\nteam  backup\n");
        run("role", "delete", "team");
        exits(ExitStatus.REFUSED, "role", "show", "team");
    }

    @Test
    void tokensAreListedAcrossPagesAndExpiredOnesAreMarked() {
        Rights rights = new Rights(server.store());
        run("role", "set", "old", "--monitor");
        IntStream.range(0, 1001).forEach(i -> rights.token("old-" + i, List.of("old"), 1));
        assertThat(run("token", "list").lines().filter(line -> line.endsWith("(expired)"))).hasSize(1001).doesNotHaveDuplicates();
    }
}
