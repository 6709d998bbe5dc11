package io.canvass.kv.node.maintenance.backup.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

import io.canvass.kv.node.support.files.Programs;
import io.canvass.raft.transport.Ports;
import org.junit.jupiter.api.Assumptions;

import static org.awaitility.Awaitility.await;

/** Tinyproxy on loopback. It needs a password, and lets requests pass only to this machine. */
public final class ForwardProxy implements AutoCloseable {
    private final int port;
    private final Path folder;
    private final Process process;

    public ForwardProxy(Path folder) throws IOException {
        this(folder, Ports.next());
    }

    public ForwardProxy(Path folder, int port) throws IOException {
        this.port = port;
        Assumptions.assumeTrue(Programs.isInstalled("tinyproxy"), "Tinyproxy is not installed");
        this.folder = Files.createDirectories(folder);
        Files.writeString(credentials(), "canvass:tulip\n");
        Path hosts = Files.writeString(folder.resolve("hosts"), "^localhost$\n^127\\.0\\.0\\.1$\n");
        Path settings = Files.writeString(folder.resolve("tinyproxy.conf"), "Port " + port + "\nListen 127.0.0.1\n"
                + "Allow 127.0.0.1\nBasicAuth canvass tulip\nTimeout 60\nLogLevel Info\n"
                + "Filter \"" + hosts + "\"\nFilterDefaultDeny Yes\n");
        process = new ProcessBuilder("tinyproxy", "-d", "-c", settings.toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
        try {
            await("Tinyproxy").atMost(Duration.ofMinutes(1)).failFast(() -> !process.isAlive())
                    .until(() -> log().contains("Accepting connections"));
        } catch (RuntimeException e) {
            close();
            throw new IOException(log(), e);
        }
    }

    public String url() {
        return "http://127.0.0.1:" + port;
    }

    public Path credentials() {
        return folder.resolve("credentials");
    }

    public String log() throws IOException {
        return Files.readString(folder.resolve("log"));
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
