package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.canvass.kv.tools.FakeCluster;
import io.canvass.kv.tools.Kvctl;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Session;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

import static org.assertj.core.api.Assertions.assertThat;

class ConnectingTest extends SecuredNode {
    @Test
    void aSavedContextServesLaterCommandsInAnyFolderAndGetLoadsLittle() throws Exception {
        run("put", "k", "the value");
        assertThat(shell("""
                kvctl context save prod --url https://localhost:%d --ca trusted.pem --token-file first-token
                cd home
                FLAGS=-Xlog:class+load:file=classes kvctl get k
                kvctl context list
                """.formatted(server.port()))).contains("the value\n").containsPattern("\\* +prod +https://localhost");
        assertThat(Files.readAllLines(folder.resolve("home/classes")))
                .filteredOn(line -> line.matches(".* (ch\\.qos\\S+|\\S+JsonMapper|io\\.canvass\\S+(Get|List|Status)Command) source.*"))
                .singleElement().asString().contains("GetCommand");
    }

    @Test
    void sharedOptionsStandAnywhereButValuesStayValues() {
        run("--timeout=20", "role", "--json", "list");
        run("--timeout", 20, "put", "--", "--url", "list");
        assertThat(run("get", "--", "--url")).isEqualTo("list\n");
        assertThat(exits(ExitStatus.USAGE, "statu")).contains("kvctl status");
        exits(ExitStatus.USAGE, "--url");
        assertThat(Kvctl.isCommand("--url=http://localhost", "get", "k")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"get k", "put k v", "watch k", "lock k true", "list", "status", "token list"})
    void plainHttpOnATlsPortNamesTheRemedy(String command) {
        assertThat(exits(ExitStatus.REFUSED, (Object[]) ("--url http://localhost:" + server.port() + " " + command).split(" ", -1)))
                .contains("must begin with https://");
    }

    @Test
    void aFileWithoutPemIsNeitherIgnoredNorTakenForALocation() throws IOException {
        for (String text : List.of("", "\ufeff\r\n", folder.resolve("trusted.pem").toString())) {
            Path file = file("no.pem", text);
            assertThat(exits(ExitStatus.USAGE, "status", "--ca", file)).contains("--ca " + file);
            assertThat(exits(ExitStatus.USAGE, "get", "k", "--cert", file, "--key", file)).contains("--cert " + file);
            assertThat(exits(ExitStatus.USAGE, "list", "--cert", folder.resolve("trusted.pem"), "--key", file)).contains("--key " + file);
        }
    }

    @Test
    void statusWaitsForALeaderAndAllVoters() throws IOException {
        String status = "{\"leader\":%s,\"quorum\":{\"voters\":3,\"reachable\":%d}}";
        try (FakeCluster node = new FakeCluster().answersInTurn(status.formatted("null", 3), status.formatted("{}", 2), status.formatted("{}", 3))) {
            assertThat(run("status", "--json", "--wait", "2m", "--url", node.url())).isEqualTo(status.formatted("{}", 3));
            exits(ExitStatus.REFUSED, "status", "--wait", "1ms", "--url", node.answers(200, status.formatted("{}", 2)).url());
            node.answers(200, status.formatted("{},\"members\":[{\"fault\":\"kv-1 is not ready\"}]", 3));
            exits(ExitStatus.REFUSED, "status", "--wait", "1ms", "--url", node.url());
            exits(ExitStatus.UNAVAILABLE, "status", "--wait", "1ms", "--url", node.answers(503, "{}").url());
        }
    }

    @Test
    void aLoginPageIsNotAnEmptyStore() throws IOException {
        try (FakeCluster proxy = new FakeCluster().answers(200, "<html>")) {
            assertThat(exits(ExitStatus.REFUSED, "export", "--url", proxy.url())).contains("not a Canvass response");
        }
    }

    @Test
    void aListingContinuesOnAnotherNode() throws IOException {
        try (FakeCluster first = new FakeCluster().answers(200, "{\"more\":true,\"next\":\"N\"}");
                FakeCluster second = new FakeCluster().answers(200, "{\"more\":false}");
                Session session = CommandLine.populateCommand(new ClusterOptions(), "--url", first.url() + "," + second.url()).session()) {
            session.pages("/v1/kv?limit=1").forEach(_ -> first.hangsUp());
            assertThat(second.asked()).containsExactly("GET /v1/kv?limit=1&cursor=N");
        }
    }

    @Test
    void bashCompletesCommandsAndOptions() throws Exception {
        StringWriter script = new StringWriter();
        assertThat(Kvctl.run(new PrintWriter(script), new PrintWriter(script), "completion", "bash")).isZero();
        file("completion", script.toString());
        assertThat(shell("""
                set +e
                . ./completion
                compopt() { :; } # It works only in a terminal.
                try() { COMP_WORDS=(kvctl "$@"); COMP_CWORD=$#; COMP_LINE="kvctl $*"; _complete_kvctl; echo "${COMPREPLY[*]}"; }
                try hist; try token cr; try --context prod token create app --adm
                """)).isEqualTo("history\ncreate\n--admin\n");
    }
}
