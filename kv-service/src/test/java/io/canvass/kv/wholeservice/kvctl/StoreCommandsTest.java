package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

import io.canvass.client.CanvassClient;
import io.canvass.kv.api.ApiTest;
import io.canvass.kv.tools.Kvctl;
import io.canvass.kv.tools.cli.ExitStatus;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The commands of kvctl that read and write keys, against the real API. */
@Timeout(120)
@Tag("gate")
class StoreCommandsTest extends ApiTest {
    private final String url = "http://localhost:" + server.port();
    private final String key = "kvctl/" + UUID.randomUUID();
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path folder;

    private int run(String... command) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        List<String> all = new ArrayList<>(List.of(command));
        all.addAll(1, List.of("--url", url));
        return Kvctl.run(new PrintWriter(out, true), new PrintWriter(err, true), all.toArray(String[]::new));
    }

    @Test
    void aKeyIsWrittenReadAndDeleted() {
        assertThat(run("get", key)).isEqualTo(ExitStatus.REFUSED);
        assertThat(err.toString()).contains("does not exist");
        assertThat(run("put", key, "a value")).as(err.toString()).isEqualTo(ExitStatus.DONE);
        assertThat(run("put", key, "another", "--if-absent")).isEqualTo(ExitStatus.REFUSED);
        assertThat(run("get", key)).isEqualTo(ExitStatus.DONE);
        assertThat(out.toString().strip()).isEqualTo("a value");
        assertThat(run("del", key)).isEqualTo(ExitStatus.DONE);
        assertThat(run("del", key)).isEqualTo(ExitStatus.REFUSED);
    }

    @Test
    void aKeyThatIsTooLongForAUrlIsRead() {
        String name = key + "k".repeat(32_768 - key.length());
        assertThat(http.json("/v1/txn", "{\"then\":[{\"put\":{\"key\":\"" + name + "\",\"value\":\"v\"}}]}").status()).isEqualTo(200);

        assertThat(run("get", name)).as(err.toString()).isEqualTo(ExitStatus.DONE);
        assertThat(out.toString().strip()).isEqualTo("v");
    }

    @Test
    void aFileIsStoredAndReadByteForByte() throws IOException {
        byte[] bytes = {0, (byte) 0xff, '\n', '\r', '\n'};
        Path file = Files.write(folder.resolve("in"), bytes);
        Path copy = folder.resolve("out");
        assertThat(run("put", key, "-f", file.toString())).as(err.toString()).isEqualTo(ExitStatus.DONE);
        assertThat(run("get", key, "-o", copy.toString())).isEqualTo(ExitStatus.DONE);
        assertThat(Files.readAllBytes(copy)).isEqualTo(bytes);
        assertThat(run("get", key)).as("a terminal gets no bytes that are not text").isEqualTo(ExitStatus.REFUSED);
        assertThat(err.toString()).contains("-o FILE");
    }

    @ParameterizedTest
    @ValueSource(strings = {"put k", "put k v -f x", "put k v --ttl 30", "put k v --if-absent --if-revision 3", "del --prefix", "lock n"})
    void anInvalidCommandLineIsAUsageError(String command) {
        assertThat(run(command.split(" "))).isEqualTo(ExitStatus.USAGE);
        assertThat(err.toString()).doesNotContain("\tat ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"@@secret", "", "-x", "--ttl", "--", "-h", "_NULL_", "${env:PATH}", "\"a b\"", " a,b=%n\n"})
    void anArgumentIsNotInterpreted(String argument) throws IOException {
        assertThat(run("put", key, "--", argument)).as(err.toString()).isEqualTo(ExitStatus.DONE);
        assertThat(store.contents()).containsEntry(key, argument);

        Path file = folder.resolve("arguments");
        assertThat(run("lock", key, "--", "sh", "-c", "printf '<%s>' \"$@\" > \"$0\"", file.toString(), argument, "@" + file)).isZero();
        assertThat(Files.readString(file)).isEqualTo("<" + argument + "><@" + file + ">");
    }

    @Test
    void aCommandDoesNotRunWithoutADoubleDashThatWasMeantForIt() {
        Path never = folder.resolve("never");
        assertThat(run("lock", key, "touch", "--", never.toString())).isEqualTo(ExitStatus.USAGE);
        assertThat(never).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"get k", "put k v", "del k", "watch --initial k", "get --help"})
    void aCommandFailsIfItsOutputCannotBeWritten(String command) {
        http.put("/v1/kv/k", "v");
        PrintWriter closed = new PrintWriter(new StringWriter());
        closed.close();
        assertThat(Kvctl.run(closed, new PrintWriter(err, true), (command + " --url " + url).split(" ", -1)))
                .isEqualTo(ExitStatus.UNKNOWN);
        assertThat(err.toString()).containsOnlyOnce("standard output");
    }

    @Test
    void whatCannotBeReadOrWrittenIsReportedInOneLine() {
        http.put("/v1/kv/k", "v");
        for (String command : List.of("get k -o " + folder, "put k -f /dev/zero")) {
            assertThat(run(command.split(" ", -1))).as(command).isIn(ExitStatus.REFUSED, ExitStatus.USAGE);
            assertThat(err.toString()).as(command).startsWith("kvctl: ").hasLineCount(1);
        }
    }

    @Test
    void aCommandRunsUnderItsLock() {
        assertThat(run("lock", key, "--", "sh", "-c", "test \"$CANVASS_FENCING_TOKEN\" -gt 0 && exit 7")).isEqualTo(7);
        try (CanvassClient other = CanvassClient.of(url)) {
            assertThat(other.lock(key).tryAcquire()).as("the lock is free again").isPresent();
            Path never = folder.resolve("never");
            assertThat(run("lock", key, "--", "touch", never.toString())).isEqualTo(ExitStatus.REFUSED);
            assertThat(never).doesNotExist();
        }
        assertThat(run("lock", key, "/no/such/command")).isEqualTo(ExitStatus.USAGE);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theChildrenOfACommandThatIsKilledEndUnderTheLock() throws IOException {
        Path child = Files.writeString(folder.resolve("child"), """
                trap 'curl -s -o "$0.told" "$1"; exit' TERM
                sleep 100 &
                kill -KILL $PPID
                wait
                """);
        String parent = "sh \"$0\" \"$1\" >/dev/null 2>&1 & wait";
        assertThat(run("lock", key, "--ttl", "10m", "--", "sh", "-c", parent, child.toString(), url + "/v1/locks/" + key)).isEqualTo(137);
        assertThat(folder.resolve("child.told")).content().contains("\"owner\"");
    }

    @Test
    void aLossSinceTheLastRenewalIsReported() {
        String script = "curl -s -o /dev/null -X DELETE -H \"If-Match: \\\"$CANVASS_FENCING_TOKEN\\\"\" \"$0\"";
        assertThat(run("lock", key, "--ttl", "10m", "--", "sh", "-c", script, url + "/v1/locks/" + key)).isEqualTo(ExitStatus.UNKNOWN);
        assertThat(err.toString()).contains("was lost");
    }

    @Test
    void losingTheLockEndsTheChildrenOfTheCommand() throws IOException {
        // The child releases the lock itself, after it has set its trap.
        Path child = Files.writeString(folder.resolve("child"), """
                trap 'touch "$0.ended"; exit' TERM
                sleep 100 &
                curl -s -o /dev/null -X DELETE -H "If-Match: \\"$CANVASS_FENCING_TOKEN\\"" "$1"
                wait
                """);
        String parent = "sh \"$0\" \"$1\" >/dev/null 2>&1 & wait";
        assertThat(run("lock", key, "--ttl", "6s", "--", "sh", "-c", parent, child.toString(), url + "/v1/locks/" + key))
                .isEqualTo(ExitStatus.UNKNOWN);
        assertThat(folder.resolve("child.ended")).exists();
    }
}
