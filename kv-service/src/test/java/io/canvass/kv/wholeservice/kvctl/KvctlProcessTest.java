package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.CanvassApplication;
import io.canvass.kv.api.ApiTest;
import io.canvass.kv.tools.cli.ExitStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs {@code kvctl} from shell scripts, without a locale, as cron does. */
@Tag("full")
@EnabledOnOs(OS.LINUX)
class KvctlProcessTest extends ApiTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    /** {@code kvctl} runs the checkout's launcher, whose {@code java} takes the class path in place of the jar. */
    private static final String KVCTL = """
            mkdir -p jdk/bin && echo 'JAVA_VERSION="25"' > jdk/release
            cat > jdk/bin/java <<'END'
            #!/bin/sh
            for word; do shift; case $word in -jar) ;; jdk/release) set -- "$@" %1$s ;; *) set -- "$@" "$word" ;; esac; done
            exec "$JAVA" "$@"
            END
            chmod +x jdk/bin/java
            kvctl() { exec env JAVA_HOME="$PWD/jdk" CANVASS_JAR=jdk/release '%2$s' "$@"; }
            jar() { "$JAVA" -XX:TieredStopAtLevel=1 %1$s kvctl "$@"; }
            """.formatted(CanvassApplication.class.getName(), Path.of("../bin/kvctl").toAbsolutePath());
    /** A command with a child whose parent has exited. On SIGTERM, the child records whether the lock is still held. */
    private static final String ORPHAN = """
            cat > child <<'END'
            trap 'curl -s "$KVCTL_URL/v1/locks/job" > part; mv part told; exit' TERM
            sleep 30 &
            touch started
            wait
            END
            kvctl lock job --ttl 10m -- sh -c '(sh child &); sleep 30'
            """;

    @TempDir
    private Path folder;

    private final List<Process> started = new ArrayList<>();

    @AfterEach
    void stop() {
        for (Process process : started) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    @Test
    void keysAndValuesKeepTheirBytes() throws Exception {
        run("""
                export LC_ALL=C
                key=$(printf 'gr\\303\\274n')
                printf '\\303\\274\\377' > "$key"
                (kvctl put "$key" -f "$key") && (kvctl get --raw "$key") | (kvctl put copy -f -)
                """);
        assertThat(http.get("/v1/kv/gr%C3%BCn").body().array()).containsExactly(0xc3, 0xbc, 0xff);
        assertThat(http.get("/v1/kv/copy").body().array()).containsExactly(0xc3, 0xbc, 0xff);
    }

    @Test
    void anArgumentThatTheJvmHasChangedIsRefused() throws Exception {
        run("""
                (kvctl put k "$(printf '\\377')"); test $? = 2 || exit 1
                jar put k "$(printf '\\303\\274')"; test $? = 2
                """);
        assertThat(folder.resolve("log")).content().hasLineCount(2).contains("cannot be read as UTF-8", "LC_ALL=C.UTF-8");
        assertThat(http.get("/v1/kv/k").status()).isEqualTo(404);
    }

    @ParameterizedTest
    @ValueSource(strings = {"LANG=C", "LC_ALL=POSIX"})
    void theCommandOfALockGetsItsArgumentsAndTheCallersEnvironment(String locale) throws Exception {
        run("export " + locale + "\n" + """
                odd=$(printf '%s\\303\\274 $x "\\\\c\\n\\n.' -); odd=${odd%.}
                export binary="$(printf '\\377')"
                printf '<%s>' "${LC_ALL-unset}" "$binary" "$odd" '' '$HOME *' > expected
                kvctl lock "/$(printf '\\303\\274')" -- sh -c 'printf "<%s>" "${LC_ALL-unset}" "$binary" "$@"' sh "$odd" '' '$HOME *' > actual
                """);
        assertThat(folder.resolve("actual")).hasSameBinaryContentAs(folder.resolve("expected"));
    }

    @Test
    void aWatchPrintsUtf8AndEndsWithItsReader() throws Exception {
        http.put("/v1/kv/k", "gr\u00fcn");
        run("{ (kvctl watch --initial k); echo $? > status; } | head -1 > line");
        assertThat(folder.resolve("line")).content(StandardCharsets.UTF_8).contains("\"value\":\"gr\u00fcn\"");
        assertThat(folder.resolve("status")).hasContent(Integer.toString(ExitStatus.UNKNOWN));
    }

    @Test
    void onSigtermAllChildrenEndBeforeTheLockIsReleased() throws Exception {
        Process kvctl = start(ORPHAN);
        awaitFile("started");
        kvctl.destroy();
        assertThat(kvctl.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(folder.resolve("told")).content().contains("\"owner\"");
        assertThat(http.get("/v1/locks/job").status()).isEqualTo(404);
    }

    @Test
    void onSigkillAllChildrenAreToldBeforeTheLockExpires() throws Exception {
        Process kvctl = start(ORPHAN);
        awaitFile("started");
        kvctl.destroyForcibly();
        awaitFile("told");
        assertThat(folder.resolve("told")).content().contains("\"owner\"");
    }

    @Test
    void theLaunchScriptKeepsTheVariablesOfItsCaller() throws Exception {
        run("""
                mkdir bin && echo 'JAVA_VERSION="25"' > release
                printf '#!/bin/sh\\necho "$ROOT $JAR $JAVA"' > bin/java && chmod +x bin/java
                ROOT=a JAR=b JAVA=c JAVA_HOME=$PWD CANVASS_JAR=release '%s' status > seen
                """.formatted(Path.of("../bin/kvctl").toAbsolutePath()));
        assertThat(folder.resolve("seen")).hasContent("a b c");
    }

    private void awaitFile(String name) {
        await().atMost(LIMIT).until(() -> Files.exists(folder.resolve(name)));
    }

    private void run(String script) throws IOException, InterruptedException {
        Process process = start(script);
        assertThat(process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).as("the script has ended").isTrue();
        assertThat(process.exitValue()).as(Files.readString(folder.resolve("log"), StandardCharsets.ISO_8859_1)).isZero();
    }

    private Process start(String script) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", KVCTL + script)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile());
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().putAll(Map.of(
                "JAVA", Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "CLASSPATH", System.getProperty("java.class.path"),
                "KVCTL_URL", "http://localhost:" + server.port()));
        started.add(builder.start());
        return started.getLast();
    }
}
