package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.Repository;
import io.canvass.kv.node.security.TestIssuer;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.raft.transport.Ports;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The last release sets up a secured node with scheduled backups, and the current code continues with all its files.
 * The same files of older builds come from {@link OldFiles}.
 */
@Tag("full")
@Timeout(1200)
class ReleasedFilesIT {
    private static final Duration PATIENCE = LocalNode.START_LIMIT;
    private static final String TOKEN_ORIGIN = "https://tokens.invalid";
    private static final String ACCESS = """
            roles:
              - {name: app, rights: [{right: read, prefix: app/}, {right: write, prefix: app/}]}
              - {name: observer, rights: [{right: monitor}]}
            tokens:
              - {name: web, roles: [app], tokenFile: web.token, expiresAt: 2100-01-01T00:00:00Z}
            certificates:
              - {name: batch, roles: [app], certificate: "dns:batch.example.net"}
            """;

    private final List<String> current = Repository.application();
    private final List<Process> nodes = new ArrayList<>();
    private final List<String> settings = new ArrayList<>();
    private final int port = Ports.next();

    @TempDir
    private Path folder;

    @AfterEach
    void stopNodes() {
        nodes.forEach(node -> node.destroyForcibly().onExit().join());
    }

    @Test
    void theFilesAndTheKvctlOfTheLastReleaseWorkWithACurrentNode() throws IOException {
        List<String> released = Repository.application(Repository.releasedJar());
        String recipient = init(released);
        String backup;
        try (TestIssuer issuer = new TestIssuer()) {
            issuer.announce(TOKEN_ORIGIN + "/token");
            settings.addAll(List.of(issuer.settings("--kv.security.issuers.company.sign-in=true")));
            // The release does not know this setting, which is a step of the upgrade.
            settings.removeIf(setting -> setting.contains(".single-tenant="));
            startWithData(released, recipient);
            backup = awaitBackup();
            interruptAPull(released);
            requireANamedFileWaitsForTheUpgrade(released);
            signIn(released, issuer);
            // The node may have read the issuer during the sign-in, which needs an endpoint that answers.
            issuer.announce(TOKEN_ORIGIN + "/token");
            await().atMost(PATIENCE).untilAsserted(
                    () -> assertThat(folder.resolve("data/issuers/company")).content().contains(TOKEN_ORIGIN));
        }
        stopNodes();

        settings.add("--kv.security.issuers.company.single-tenant=true");
        continueAfterASignIn(recipient, backup);
        requireMarksPassToANamedFile(released);
        requireClientWorks(released);
        requireConsoleAllows(port, TOKEN_ORIGIN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"3022bded", "83dda8c7"})
    void aSavedTokenEndpointKeepsWorking(String build) throws Exception {
        continueAfterAnOldSignIn(build);
        requireConsoleAllows(OldFiles.PORT, OldFiles.TOKEN_ORIGIN);
    }

    @Test
    void aLoginAndSavedKeysWithoutATokenEndpointKeepWorking() throws Exception {
        continueAfterAnOldSignIn("10536fd5");
    }

    @Test
    void foldersContextsAccessFilesAndBackupsKeepWorking() throws Exception {
        String recipient = OldFiles.unpack("7f2bcf3d", folder);

        continueWithCurrent(recipient, awaitBackup());
    }

    @Test
    void aChangeOfTheCaAPulledFolderAndTheAlarmOfAnEmptyStartAlsoContinue() throws Exception {
        String recipient = OldFiles.unpack("89f52ec7", folder);
        assertThat(folder.resolve("pulled/lost")).exists();
        assertThat(folder.resolve("pulled/.kvctl/1")).exists();
        assertThat(folder.resolve("marked/.kvctl/inside")).exists();

        kvctl(current, "init", "--new-ca", "switch", "--unchecked");
        kvctl(current, "init", "--new-ca", "retire", "--unchecked");
        continueWithCurrent(recipient, awaitBackup());
        assertThat(run(current, "alarms").out()).contains("STARTED_EMPTY");
        // A pull replaces and deletes only the files that it knows from an earlier pull.
        kvctl(current, "put", "app/color", "blue");
        kvctl(current, "pull", "app", "pulled");
        assertThat(folder.resolve("pulled/color")).hasContent("blue");
        assertThat(folder.resolve("pulled/lost")).doesNotExist();
        assertThat(folder.resolve("pulled/.kvctl/current/color")).hasContent("blue")
                .startsWith(folder.resolve("pulled"));
        assertThat(folder.resolve("pulled/.kvctl/1")).doesNotExist();
        kvctl(current, "pull", "app", "marked");
        assertThat(folder.resolve("marked/.kvctl/current/color")).hasContent("blue")
                .startsWith(folder.resolve("marked"));
    }

    /** Writes {@code team.yaml}, with these first lines and tokens. */
    private String teamFile(String head, String... tokens) throws IOException {
        StringBuilder text = new StringBuilder(head + "\ntokens:\n");
        for (String token : tokens) {
            Files.writeString(folder.resolve(token + ".token"), token + "-0123456789abcdef0123456789abcdef");
            text.append("  - {name: %1$s, roles: [observer], tokenFile: %1$s.token}\n".formatted(token));
        }
        return Files.writeString(folder.resolve("team.yaml"), text).toString();
    }

    private void requireANamedFileWaitsForTheUpgrade(List<String> released) throws IOException {
        kvctl(released, "access", "apply", teamFile("", "team-a", "team-b", "team-c", "team-d"));
        Shell.Result early = run(current, "access", "apply", teamFile("name: team", "team-a"));
        assertThat(early.exitValue()).as("%s", early).isEqualTo(ExitStatus.UNAVAILABLE);
        assertThat(early.err()).contains("when it is upgraded");
    }

    /** The release has marked the entries of two files with their paths. Its kvctl works with and without a name. */
    private void requireMarksPassToANamedFile(List<String> released) throws IOException {
        assertThat(kvctl(released, "access", "apply", teamFile("", "team-a", "team-b", "team-c")))
                .containsPattern("delete +token +team-d");
        String refusal = run(current, "access", "apply", teamFile("name: team", "team-a", "team-b")).err();
        String path = Pattern.compile("'[^']+/team.yaml'").matcher(refusal).results().findAny()
                .orElseThrow(() -> new AssertionError(refusal)).group();
        String named = "name: team\nformerly: [" + path + "]";
        assertThat(kvctl(current, "access", "apply", teamFile(named, "team-a", "team-b")))
                .containsPattern("delete +token +team-c");
        kvctl(released, "access", "apply", teamFile(named, "team-a"));
        assertThat(kvctl(current, "token", "list")).contains("web", "team-a").doesNotContainPattern("team-[bcd]");
    }

    private void continueAfterAnOldSignIn(String build) throws Exception {
        String recipient = OldFiles.unpack(build, folder);
        settings.addAll(OldFiles.issuerSettings(folder));
        assertThat(folder.resolve("pulled/.kvctl/undo")).exists();
        continueAfterASignIn(recipient, awaitBackup());
    }

    private void continueAfterASignIn(String recipient, String backup) throws IOException {
        kvctl(current, "init", "--renew");
        start(current, recipient);

        // The issuer is down, so this needs the saved login, the saved keys and the stored identity.
        assertThat(kvctl(current, "whoami")).contains("company/alice");
        kvctl(current, "logout");
        requireData(backup);
        requirePullContinues();
    }

    /** Only the release's saved file names this origin. */
    private void requireConsoleAllows(int nodePort, String origin) {
        String ca = folder.resolve("cluster/admin/ca.crt").toString();
        Shell.Result console = Shell.run(folder, PATIENCE, List.of(
                "curl", "-sSi", "--noproxy", "*", "--cacert", ca, "https://127.0.0.1:" + nodePort + "/ui/"));
        assertThat(console.out()).as("%s", console).containsPattern("connect-src [^;]* " + origin + "[ ;]");
    }

    /** The command kills the pull, which leaves its record for the undo. */
    private void interruptAPull(List<String> released) throws IOException {
        kvctl(released, "put", "app/size", "small");
        Files.createDirectory(folder.resolve("copies"));
        kvctl(released, "pull", "app", "pulled", "--copies", "copies");
        kvctl(released, "put", "app/size", "large");
        run(released, "pull", "app", "pulled", "--", "sh", "-c", "kill -KILL $PPID");
        assertThat(folder.resolve("pulled/.kvctl/undo")).exists();
        assertThat(folder.resolve("pulled/size")).hasContent("large");
    }

    private void requirePullContinues() throws IOException {
        Path copy = folder.resolve("pulled/.kvctl/current");
        Path copies = copy.toRealPath().resolve("..").normalize();
        // The command refuses the new content, and only the release's record has the previous one.
        Shell.Result refused = run(current, "pull", "app", "pulled", "--", "grep", "small", "pulled/size");
        assertThat(folder.resolve("pulled/size")).as("%s", refused).hasContent("small");
        kvctl(current, "pull", "app", "pulled");
        assertThat(copy.resolve("size")).hasContent("large").startsWith(copies);
    }

    private void signIn(List<String> released, TestIssuer issuer) throws IOException {
        issuer.routes.put("/.well-known/openid-configuration", _ -> """
                {"issuer":"%1$s","jwks_uri":"%1$s/keys","token_endpoint":"%1$s/token",
                 "device_authorization_endpoint":"%1$s/device"}""".formatted(issuer.url()));
        issuer.routes.put("/device", _ -> """
                {"device_code":"a","user_code":"b","interval":1,"verification_uri":"%s"}""".formatted(issuer.url()));
        issuer.routes.put("/token", _ -> "{\"id_token\":\"" + issuer.token("alice") + "\"}");
        Files.writeString(folder.resolve("access.yaml"), ACCESS + """
                identities:
                  - {name: shop, roles: [observer], issuer: company, claims: {groups: shop}}
                """);
        kvctl(released, "access", "apply", "access.yaml");
        kvctl(released, "login", "--issuer-ca", issuer.ca().toString());
    }

    /** The release's kvctl contains the release's Java client. */
    private void requireClientWorks(List<String> released) throws IOException {
        Path events = folder.resolve("events");
        Process watch = new ProcessBuilder(kvctlCommand(released, "watch", "app/", "--initial"))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(events.toFile())
                .start();
        try {
            await().atMost(PATIENCE).untilAsserted(() -> assertThat(events).content().contains("\"green\""));
            kvctl(released, "put", "app/color", "red");
            await().atMost(PATIENCE).untilAsserted(() -> assertThat(events).content().containsOnlyOnce("\"red\""));
        } finally {
            watch.destroyForcibly().onExit().join();
        }
        assertThat(kvctl(released, "get", "app/color").strip()).isEqualTo("red");
        assertThat(kvctl(released, "lock", "app/job", "--ttl", "2m", "--", "echo", "held")).contains("held");
        assertThat(kvctl(released, "status")).containsPattern("(?i)kv-1 .*leader");
    }

    /** Returns the recipient of the backups. */
    private String init(List<String> released) throws IOException {
        kvctl(released, "init", "127.0.0.1", "--port", "" + port, "--peer-port", "" + Ports.next());
        kvctl(released, "context", "use", "cluster/admin");
        Files.writeString(folder.resolve("access.yaml"), ACCESS);
        Files.writeString(folder.resolve("web.token"), "a-declared-token-of-more-than-32-characters");
        return Pattern.compile("age1\\w+").matcher(kvctl(released, "snapshot", "keygen", "backup.key"))
                .results().findFirst().orElseThrow().group();
    }

    private void startWithData(List<String> released, String recipient) throws IOException {
        start(released, recipient);
        kvctl(released, "access", "apply", "access.yaml");
        kvctl(released, "put", "app/color", "green", "--token-file", "web.token");
    }

    private String awaitBackup() {
        return await("a backup with the key").atMost(PATIENCE)
                .until(() -> goodBackups().stream().filter(name -> name.contains("-r1-")).findAny().orElse(""),
                        name -> !name.isEmpty());
    }

    private void continueWithCurrent(String recipient, String backup) throws IOException {
        kvctl(current, "init", "--renew");
        kvctl(current, "init", "--add", "kv-2=127.0.0.2");
        start(current, recipient);
        requireData(backup);
    }

    private void requireData(String backup) throws IOException {
        assertThat(kvctl(current, "get", "app/color", "--token-file", "web.token").strip()).isEqualTo("green");
        assertThat(kvctl(current, "access", "apply", "access.yaml", "--name=shop", "--prune", "--dry-run"))
                .as("only the tokens of team.yaml differ")
                .containsPattern("adopt +token +web")
                .doesNotContainPattern("(?m)^(create|update|delete(?! +token +team-))");
        assertThat(kvctl(current, "snapshot", "list", "backups")).contains(backup);
        kvctl(current, "restore", "backups/" + backup, "--identity", "backup.key", "--data-dir", "restored",
                "--node-id", "restored");
    }

    private List<String> goodBackups() throws IOException {
        try (Stream<Path> files = Files.list(Files.createDirectories(folder.resolve("backups")))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".sha256"))
                    .map(name -> name.replace(".sha256", ""))
                    .toList();
        }
    }

    private void start(List<String> release, String recipient) throws IOException {
        List<String> command = command(release, "--kv.backup.destination=" + folder.resolve("backups"),
                "--kv.data-dir=" + folder.resolve("data"),
                "--kv.backup.schedule=1s", "--kv.backup.keep=0", "--kv.backup.recipients=" + recipient);
        command.addAll(settings);
        nodes.add(new ProcessBuilder(command)
                .directory(folder.resolve("cluster/kv-1").toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("node.log").toFile())
                .start());
        await("the node's start").atMost(PATIENCE).until(() -> log().contains(" is up") || !nodes.getLast().isAlive());
        assertThat(log()).contains(" is up");
        kvctl(release, "status", "--wait", "2m");
    }

    private String log() throws IOException {
        return Files.readString(folder.resolve("node.log"));
    }

    private String kvctl(List<String> release, String... arguments) throws IOException {
        Shell.Result result = run(release, arguments);
        assertThat(result.exitValue())
                .as("%s: %s%nNodes: %s%n%s", List.of(arguments), result, nodes, nodes.isEmpty() ? "" : log())
                .isZero();
        return result.out();
    }

    private Shell.Result run(List<String> release, String... arguments) {
        return Shell.run(folder, PATIENCE, kvctlCommand(release, arguments));
    }

    private List<String> kvctlCommand(List<String> release, String... arguments) {
        List<String> command = command(release, "kvctl");
        command.addAll(0, List.of("env", "KVCTL_HOME=" + folder.resolve("contexts")));
        command.addAll(List.of(arguments));
        return command;
    }

    private static List<String> command(List<String> release, String... arguments) {
        List<String> command = new ArrayList<>(List.of(Repository.java()));
        command.addAll(release);
        command.addAll(List.of(arguments));
        return command;
    }
}
