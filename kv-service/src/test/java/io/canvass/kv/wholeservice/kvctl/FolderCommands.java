package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.canvass.kv.CanvassApplication;
import io.canvass.kv.api.TestServer;
import io.canvass.kv.node.service.LocalStore;
import io.canvass.kv.store.model.FolderKeys;
import io.canvass.kv.tools.Kvctl;
import io.canvass.kv.tools.keys.folder.FolderInternals;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.assertj.core.api.Assertions.assertThat;

/** Runs kvctl against the real API, with the default limits and a prefix that needs conditions. */
abstract class FolderCommands {
    static final String RESERVED = FolderKeys.of("app/");
    static TestServer server;

    /** Holds {@link #folder}, and what lies outside it. */
    @TempDir
    Path top;

    Path folder;
    LocalStore store;
    Runnable afterPreview = () -> {};
    volatile StringWriter output = new StringWriter();

    @BeforeAll
    static void start() {
        server = TestServer.start(TestServer.settings("value.max-size=1536KB", "require-precondition-prefixes=app/"));
    }

    @AfterAll
    static void stop() {
        server.stop();
    }

    @BeforeEach
    void reset() throws IOException {
        store = server.store();
        store.reset();
        folder = Files.createDirectory(top.resolve("config"));
    }

    final void put(String value, String... keys) {
        Stream.of(keys).forEach(key -> store.seed(Bytes.ofUtf8(key), Bytes.ofUtf8(value).array()));
    }

    final Path write(String name, String text) throws IOException {
        return write(name, Bytes.ofUtf8(text).array());
    }

    final Path write(String name, byte[] content) throws IOException {
        Path file = FolderInternals.resolve(folder, name);
        Files.createDirectories(file.getParent());
        return Files.write(file, content);
    }

    /** The regular files that are not hidden. */
    final Map<String, String> files() throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (Stream<Path> entries = Files.walk(folder)) {
            for (Path file : entries.filter(entry -> Files.isRegularFile(entry, NOFOLLOW_LINKS)).toList()) {
                String name = FolderInternals.nameOf(folder, file);
                if (!FolderInternals.isHidden(name)) {
                    files.put(name, Files.readString(file));
                }
            }
        }
        return files;
    }

    /** The store's keys, except the records of pushes. */
    final Map<String, String> withoutKept() {
        Map<String, String> contents = new TreeMap<>(store.contents());
        contents.keySet().removeIf(key -> key.startsWith(RESERVED));
        return contents;
    }

    final String push(int status, String... options) {
        return kvctl(status, Stream.concat(Stream.of("push", folder.toString(), "app"), Stream.of(options)));
    }

    final String pull(int status, String... options) {
        return kvctl(status, Stream.concat(Stream.of("pull", "app", folder.toString()), Stream.of(options)));
    }

    final String kvctl(int status, Stream<String> arguments) {
        assertThat(run(arguments)).as("%s", output).isEqualTo(status);
        assertThat(output.toString()).doesNotContain("\tat ", "\033");
        return output.toString();
    }

    final int run(Stream<String> arguments) {
        output = new StringWriter();
        PrintWriter out = new PrintWriter(output) {
            @Override
            public void println(String line) {
                super.println(line);
                if (line.startsWith("Compared with")) {
                    afterPreview.run();
                }
            }
        };
        Stream<String> url = Stream.of("--url=http://127.0.0.1:" + server.port());
        return Kvctl.run(out, out, Stream.concat(url, arguments).toArray(String[]::new));
    }

    /** Runs push without a locale. Its home is {@code home}, and its only programs are those in {@code bin}. */
    final String pushInNewProcess(Map<String, String> variables, String... options)
            throws IOException {
        ProcessBuilder builder = new ProcessBuilder(Stream.concat(Stream.of(
                System.getProperty("java.home") + "/bin/java", "-XX:TieredStopAtLevel=1",
                "-Duser.home=" + top + "/home",
                "-cp", System.getProperty("java.class.path"), CanvassApplication.class.getName(),
                "push", folder.toString(), "app", "--url=http://127.0.0.1:" + server.port()),
                Stream.of(options)).toList());
        builder.environment().clear();
        builder.environment().putAll(Map.of("HOME", top + "/home", "PATH", top + "/bin"));
        builder.environment().putAll(variables);
        return new String(builder.redirectErrorStream(true).start().getInputStream().readAllBytes(),
                StandardCharsets.UTF_8);
    }

    /** Commits everything in this folder below {@link #top}, which becomes a checkout if it is none. */
    final void commit(String checkout) throws IOException, InterruptedException {
        git("-C", checkout, "init", "-q");
        git("-C", checkout, "add", "-A");
        git("-C", checkout, "-c", "user.name=a", "-c", "user.email=a@example.net", "commit", "-qm", "change");
    }

    final String git(String... arguments) throws IOException, InterruptedException {
        Process git = new ProcessBuilder(Stream.concat(Stream.of("git"), Stream.of(arguments)).toList())
                .directory(top.toFile()).redirectErrorStream(true).start();
        String text = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(git.waitFor()).as(text).isZero();
        return text;
    }
}
