package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.canvass.kv.CanvassApplication;
import io.canvass.kv.api.HttpCertificates;
import io.canvass.kv.api.TestServer;
import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.service.Rights;
import io.canvass.kv.tools.Kvctl;
import io.canvass.kv.tools.cli.Context;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.raft.transport.TestAuthority;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs kvctl through a context, against the real API with TLS, tokens and the default limits. */
@Tag("full")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
public abstract class SecuredNode {
    protected TestServer server;
    protected Path folder;
    /** The output of the last command. */
    protected String out = "";
    protected String err = "";

    @BeforeAll
    protected void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        TestAuthority authority = new TestAuthority("ours");
        KvProperties defaults = new Binder(new MapConfigurationPropertySource()).bindOrCreate(KvProperties.PREFIX, KvProperties.class);
        server = TestServer.guarded(defaults, Capacity.of(defaults), new HttpCertificates(folder, authority, authority.issue("localhost")).settings());
        file("trusted.pem", authority.pem());
        file("first-token", Rights.ADMIN.substring(Rights.ADMIN.lastIndexOf(' ')));
        file(Context.FILE, new Context(List.of("https://localhost:" + server.port()), "trusted.pem", "", "", "first-token").text());
    }

    @AfterAll
    protected void stop() {
        server.stop();
    }

    protected Path file(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text);
    }

    /** @return the standard output */
    protected String run(Object... words) {
        exits(ExitStatus.DONE, words);
        return out;
    }

    /** @return the standard error */
    protected String exits(int status, Object... words) {
        StringWriter printed = new StringWriter();
        StringWriter reported = new StringWriter();
        int actual = Kvctl.run(new PrintWriter(printed, true), new PrintWriter(reported, true),
                Stream.concat(Stream.of("--context", folder), Stream.of(words)).map(String::valueOf).toArray(String[]::new));
        out = printed.toString();
        err = reported.toString();
        assertThat(actual).as("%s: %s", List.of(words), err).isEqualTo(status);
        assertThat(err).doesNotContain("\tat ", "CanvassClient");
        return err;
    }

    /** Runs the command with {@code --json}, and returns a field of each line. */
    protected List<String> column(String field, Object... words) {
        return run(Stream.concat(Stream.of("--json"), Stream.of(words)).toArray()).lines()
                .map(line -> JsonMapper.shared().readTree(line).path(field).asString(""))
                .toList();
    }

    protected static String lines(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> "{\"key\":\"%s%05d\",\"value\":\"v%d\"}\n".formatted(prefix, i, i)).collect(Collectors.joining());
    }

    /** Runs a bash script in the folder, with a small heap for kvctl. Returns its output. */
    protected String shell(String script) throws IOException, InterruptedException {
        Path printed = folder.resolve("printed");
        ProcessBuilder builder = new ProcessBuilder("bash", "-eo", "pipefail", "-c", """
                kvctl() { "$JAVA" -Xmx48m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC $FLAGS %s kvctl "$@"; }
                """.formatted(CanvassApplication.class.getName()) + script);
        builder.environment().keySet().removeIf(name -> name.startsWith("KVCTL_") || name.equals("JAVA_TOOL_OPTIONS"));
        builder.environment().putAll(Map.of(
                "JAVA", Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "FLAGS", "",
                "CLASSPATH", System.getProperty("java.class.path"),
                "KVCTL_HOME", folder.resolve("home").toString()));
        Process process = builder.directory(folder.toFile()).redirectErrorStream(true).redirectOutput(printed.toFile()).start();
        try {
            assertThat(process.waitFor()).as("%s", Files.readString(printed)).isZero();
            return Files.readString(printed);
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    protected static void assertPrivate(Path file) throws IOException {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file))).isEqualTo("rw-------");
    }
}
