package io.canvass.kv.e2e.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.Repository;
import io.canvass.kv.e2e.harness.SharedCluster;
import io.canvass.kv.e2e.harness.Shell;
import io.canvass.raft.transport.Ports;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Follows docs/operate/secure-cluster.md, with local names, ports and folders. */
@Timeout(900)
@Tag("promise")
class SecuredClusterIT {
    private static final Duration LIMIT = LocalNode.START_LIMIT;
    private static final int NODES = 3;
    /** 128 plus the signal number. */
    private static final int AFTER_SIGHUP = 129;

    private final List<Integer> httpPorts = new ArrayList<>();
    private final List<Integer> peerPorts = new ArrayList<>();
    private final List<Process> processes = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void end() {
        processes.forEach(Process::destroyForcibly);
    }

    @Test
    void theExampleClusterRequiresAuthenticationAndExitsAsSystemdExpects() throws Exception {
        String page = Files.readString(Repository.root().resolve("docs/operate/secure-cluster.md"));
        for (int n = 0; n < NODES; n++) {
            httpPorts.add(Ports.next());
            peerPorts.add(Ports.next());
        }
        run(block(page, "bash").replace("$id.example.net", "localhost"));
        for (int n = 1; n <= NODES; n++) {
            install(n, block(page, "yaml"));
            processes.add(start(n, block(page, "ini")));
        }
        for (int n = 1; n <= NODES; n++) {
            awaitReady(n);
        }
        List<String> commands = block(page, "console").lines().map(line -> local(1, line.substring("$ ".length()))).toList();
        assertThat(run(commands.get(0))).isEqualTo("{\"status\":\"UP\"}");
        assertThat(run(commands.get(1))).contains("\"key\":\"app/color\"");
        assertThat(run(commands.get(2))).isEqualTo("green");
        assertThat(run(commands.get(3).replaceFirst("^java ", Repository.java() + " -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "))).contains("kv-1", "kv-2", "kv-3", "https://localhost:");
        String anonymous = commands.get(2).replaceFirst("-H \"[^\"]*\"", "-w '%{http_code}'");
        assertThat(run(anonymous)).endsWith("401");

        Matcher status = Pattern.compile("(?m)^SuccessExitStatus=(\\d+)$").matcher(page);
        assertThat(status.find()).isTrue();
        assertThat(exitAfter("TERM", processes.get(0))).isEqualTo(Integer.parseInt(status.group(1)));
        assertThat(exitAfter("HUP", processes.get(1))).isEqualTo(AFTER_SIGHUP);
        assertThat(page).contains("with " + AFTER_SIGHUP, "\nRestart=always\n");
    }

    private static String block(String page, String language) {
        Matcher block = Pattern.compile("(?s)\n```" + language + "\n(.*?)\n```\n").matcher(page);
        assertThat(block.find()).as("a block of %s", language).isTrue();
        String text = block.group(1);
        assertThat(block.find()).as("a second block of %s", language).isFalse();
        return text;
    }

    /** @param n the number of the node that the text is for */
    private String local(int n, String text) {
        String local = text.replace("/etc/canvass", folder.resolve("kv-" + n).resolve("etc").toString())
                .replace("/var/lib/canvass", folder.resolve("kv-" + n).toString())
                .replace("/opt/canvass/canvass-kv-service.jar", Repository.jar().toString())
                .replace("0.0.0.0", "127.0.0.1")
                .replace("port: 8443", "port: " + httpPorts.get(n - 1));
        for (int other = 1; other <= NODES; other++) {
            String name = "kv-" + other + ".example.net";
            local = local.replace(name + ":9080", "localhost:" + peerPorts.get(other - 1))
                    .replace(name + ":8443", "localhost:" + httpPorts.get(other - 1));
        }
        return local;
    }

    private void install(int n, String settings) throws IOException {
        Path etc = folder.resolve("kv-" + n).resolve("etc");
        Files.createDirectories(etc.resolve("tls"));
        Files.copy(folder.resolve("ca.crt"), etc.resolve("tls/ca.crt"));
        Files.copy(folder.resolve("kv-" + n + ".crt"), etc.resolve("tls/node.crt"));
        Files.copy(folder.resolve("kv-" + n + ".key"), etc.resolve("tls/node.key"));
        Files.copy(folder.resolve("admin-token"), etc.resolve("admin-token"));
        Files.writeString(etc.resolve("application.yaml"), local(n, settings).replace("id: kv-1", "id: kv-" + n));
    }

    private Process start(int n, String unit) throws IOException {
        Matcher line = Pattern.compile("(?m)^ExecStart=((?:.*\\\\\n)*.*)$").matcher(unit);
        assertThat(line.find()).isTrue();
        List<String> command = new ArrayList<>(Arrays.asList(local(n, line.group(1)).replace("\\\n", " ").split(" +", -1)));
        assertThat(command.set(0, Repository.java())).isEqualTo("/usr/bin/java");
        // The unit's jar is replaced by its extracted form, which starts from the AOT cache.
        int jar = command.indexOf("-jar");
        assertThat(command.subList(jar, jar + 2)).containsExactly("-jar", Repository.jar().toString());
        command.subList(jar, jar + 2).clear();
        command.addAll(jar, Repository.application());
        command.add(SharedCluster.ELECTION_TIMEOUT);
        if (OS.LINUX.isCurrentOs()) {
            // Reset SIGHUP as systemd does. Under nohup, the node would inherit an ignored SIGHUP.
            command.addAll(0, List.of("env", "--default-signal=HUP"));
        }
        return new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log(n).toFile())
                .start();
    }

    private Path log(int n) {
        return folder.resolve("kv-" + n + ".log");
    }

    private void awaitReady(int n) {
        await("kv-" + n).atMost(LIMIT).pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
            assertThat(processes.get(n - 1).isAlive()).as(Files.readString(log(n))).isTrue();
            String url = "https://localhost:" + httpPorts.get(n - 1) + "/readyz";
            Shell.Result ready = shell("curl -sf --cacert ca.crt " + url);
            assertThat(ready.exitValue()).as(Files.readString(log(n))).isZero();
        });
    }

    private static int exitAfter(String signal, Process process) throws Exception {
        new ProcessBuilder("kill", "-" + signal, Long.toString(process.pid())).start().waitFor();
        assertThat(process.waitFor(1, TimeUnit.MINUTES)).as(signal).isTrue();
        return process.exitValue();
    }

    private String run(String command) {
        Shell.Result result = shell(command);
        assertThat(result.exitValue()).as("%s: %s", command, result).isZero();
        return result.out();
    }

    private Shell.Result shell(String command) {
        return Shell.run(folder, LIMIT, List.of("bash", "-c", command));
    }
}
