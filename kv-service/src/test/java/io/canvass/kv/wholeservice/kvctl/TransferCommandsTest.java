package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.NodeOptions;
import io.canvass.kv.tools.keys.transfer.TransferInternals;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

import static org.assertj.core.api.Assertions.assertThat;

class TransferCommandsTest extends SecuredNode {
    private static final String CONSUL = """
            [
            \t{"key": "dir/", "flags": 0, "value": ""},
            \t{"key": "dir/grün", "flags": 18446744073709551615, "value": "YQ0KYg=="},
            \t{"key": "job/.lock", "flags": 3304740253564472344, "value": ""}
            ]
            """;

    @Test
    void anExportRestoresEveryByteButNoLeasedKey() throws IOException {
        run("import", file("source", lines("", 2500) + "{\"key64\":\"_w\",\"value64\":\"/wA=\"}"), "--prefix", "e/");
        List<String> values = column("value", "list", "e/");
        run("put", "e/lock", "holder", "--ttl", "10m");
        Path export = folder.resolve("export");
        assertThat(column("exported", "export", "e/", "-o", export)).containsExactly("2502");
        assertPrivate(export);
        run("del", "--prefix", "e/", "--include-leased");

        assertThat(run("import", export, "--dry-run")).startsWith("Would import 2501 keys");
        assertThat(run("list", "e/", "--count")).isEqualTo("0\n");
        assertThat(run("import", export)).contains("Imported 2501 keys", "Skipped 1 key with a lease");
        assertThat(column("value", "list", "e/")).isEqualTo(values);
        assertThat(out).contains("\"key64\":\"ZS__\",\"value64\":\"/wA=\"");
        run("import", export, "--include-leased");
        run("get", "e/lock");
    }

    @Test
    void anImportFreesNoLockOfShedLockUnlessItIsAskedTo() throws IOException {
        run("put", "s/shedlock/job", "2020-01-01T00:00:00Z");
        run("put", "s/shedlock/default-time", "5m");
        Path export = file("locks", run("export", "s/"));
        run("put", "s/shedlock/job", "2090-01-01T00:00:00Z");
        assertThat(run("import", export)).contains("Imported 1 key", "Skipped 1 key");
        assertThat(run("get", "s/shedlock/job")).startsWith("2090");
        run("import", export, "--include-leased");
        assertThat(run("get", "s/shedlock/job")).startsWith("2020");
    }

    @Test
    void anExportHasTheFormatOfTheRoute() {
        run("put", "r/grün", "a\n\"b\"", "--ttl", "10m");
        NodeOptions options = CommandLine.populateCommand(new NodeOptions(), "--context", folder.toString());
        try (ClusterClient node = options.client(Duration.ofMinutes(1))) {
            assertThat(run("export", "r/")).isEqualTo(node.get("/v1/export?prefix=r/").text());
        }
    }

    @Test
    void aFailedExportKeepsTheEarlierFile() throws IOException {
        Path earlier = file("earlier", "kept");
        exits(ExitStatus.REFUSED, "export", "--revision", 1L << 40, "-o", earlier);
        assertThat(earlier).hasContent("kept");
        assertThat(folder).isDirectoryNotContaining("glob:**.partial");
    }

    @Test
    void consulsExportIsReadInUtf8AndUtf16() throws IOException {
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16)) {
            Path file = Files.writeString(folder.resolve("consul"), CONSUL.replace("\n", "\r\n"), charset);
            assertThat(run("import", file)).contains("Imported 2 keys", "Skipped 1 key", "flags of 1 key");
            assertThat(run("get", "dir/grün")).isEqualTo("a\r\nb\n");
            assertThat(run("del", "--prefix", "dir/")).isEqualTo("deleted 2\n");
        }
    }

    @Test
    void theOtherFormsOfConsulAreRead() throws IOException {
        run("import", file("api", """
                [{"LockIndex":0,"Key":"c/1","Flags":0,"Value":null,"CreateIndex":7,"ModifyIndex":7},
                 {"LockIndex":1,"Key":"c/2","Flags":0,"Value":"eA==","Session":"adf4238a","CreateIndex":8,"ModifyIndex":8}]"""));
        run("import", "--consul", file("typed", "[{\"key\":\"c/3\",\"value\":\"eQ==\"}]"));
        assertThat(column("value", "list", "c/")).containsExactly("", "y");
        assertThat(run("import", file("none", "[]"))).isEqualTo("Imported 0 keys.\n");
    }

    /** {@code @} stands for more valid lines than one request takes. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ' '                                                    | it is empty
            {"export":1}@                                          | its last line is missing
            {"export":2}@                                          | line 1 names a format
            {"export":1}@{"end":true,"count":3}                    | line 3001 has a count
            {"export":1}@{"end":true,"count":3000}{}               | follows the end
            @{"end":true,"count":3000}                             | wrong place
            @{"key":"k","value":"secret                            | line 3001 is not valid JSON
            @{"key":"k","value":secret}                            | line 3001 is not valid JSON
            @{"key":"k"}                                           | must have one value
            @{"key":"k","value":1.10}                              | must have one value
            @{"key":"k","value":"a","value64":"YQ=="}              | must have one value
            @{"key":"k","value":{}}                                | object or array
            @{"key":"","value":""}                                 | empty key
            @{"key":"k","key":"l","value":""}                      | repeated field
            @{"key":"k","value":"\\ud800"}                         | surrogate
            @{"key":"k","flags":0,"value":"YQ=="}                  | unknown field
            [{"key":"k","value":"true"}]                           | add --consul
            [{"key":"k","flags":0,"value":"secret!"}]              | not valid base64
            [{"key":"k","flags":0,"value":""}                      | cut short
            [{"key":"k","flags":0,"value":""},{"flags":0,"namespace":"b"}] | another namespace
            """)
    void anInvalidFileChangesNothing(String text, String reason) throws IOException {
        Path file = file("invalid", text.replace("@", lines("", 3000)));
        assertThat(exits(ExitStatus.REFUSED, "import", file, "--prefix", "bad/")).contains(reason, "Nothing was written").doesNotContain("secret");
        assertThat(run("list", "bad/", "--count")).isEqualTo("0\n");
    }

    @Test
    void theLongestKeyAndValuePassAndLongerOnesChangeNothing() throws IOException {
        String key = "max/" + "k".repeat(32_764);
        String value = "v".repeat(1536 << 10);
        assertThat(exits(ExitStatus.REFUSED, "import", among(key + "k", ""))).contains("line 3001", "32768");
        assertThat(exits(ExitStatus.REFUSED, "import", among(key, value + "v"))).contains("line 3001", "1572864");
        assertThat(exits(ExitStatus.REFUSED, "import", among(key, "v".repeat(TransferInternals.MAX_VALUE_BYTES * 2)))).contains("line 3001");
        assertThat(run("list", "max/", "--count")).isEqualTo("0\n");

        run("import", among(key, value));
        assertThat(run("export", "max/").contains(key + "\",\"value\":\"" + value + "\"")).isTrue();
    }

    private Path among(String key, String value) throws IOException {
        return file("among", lines("max/", 3000) + "{\"key\":\"" + key + "\",\"value\":\"" + value + "\"}\n" + lines("max/z", 1));
    }

    @Test
    void aForbiddenKeyIsFoundFirstOrReportedWithWhatWasWritten() throws IOException {
        Path token = file("writer", run("token", "create", "writer", "--write", "p/a", "--write", "p/c"));
        exits(ExitStatus.REFUSED, "--token-file", token, "import", file("outside", lines("p/a", 3000) + lines("p/d", 1)));
        assertThat(run("list", "p/", "--count")).isEqualTo("0\n");

        Path between = file("between", lines("p/a", 2048) + lines("p/b", 1) + lines("p/c", 1));
        assertThat(exits(ExitStatus.UNKNOWN, "--token-file", token, "import", between))
                .contains("line 2049", "known to be written: 2048").doesNotContain("No earlier");
    }

    @Test
    @Tag("full")
    void moreDataThanTheHeapHoldsPassesThroughAPipe() throws Exception {
        String value = "v".repeat(32 << 10);
        Files.write(folder.resolve("large"), IntStream.range(0, 2000).mapToObj(i -> "{\"key\":\"big/" + i + "\",\"value\":\"" + value + "\"}").toList());
        run("import", folder.resolve("large"));
        assertThat(shell("""
                export KVCTL_CONTEXT=. TMPDIR=$PWD
                kvctl export big/ | kvctl import - --prefix copy/
                kvctl list copy/ | wc -l
                """)).contains("Imported 2000 keys", "2001");
        assertThat(folder).isDirectoryNotContaining("glob:**/kvctl-import*");
    }
}
