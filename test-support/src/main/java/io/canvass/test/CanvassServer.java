package io.canvass.test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

import io.canvass.client.CanvassClient;
import org.jspecify.annotations.Nullable;

/** A real node on loopback, with temporary data. It runs in a child process, so its libraries cannot conflict with those of the test. */
public final class CanvassServer implements AutoCloseable {
    private static @Nullable CanvassServer shared;

    private final NodeProcess process;
    private final CanvassClient client;

    private CanvassServer(NodeProcess process) {
        this.process = process;
        this.client = CanvassClient.of(process.url());
    }

    /**
     * Starts an empty node, and returns when it accepts requests.
     *
     * @param settings the node's settings, such as {@code kv.value.max-size=4KB}
     * @throws IllegalStateException with the node's log, if it does not start
     */
    public static CanvassServer start(String... settings) {
        try {
            return new CanvassServer(startProcess(settings));
        } catch (IOException e) {
            throw new UncheckedIOException("Canvass could not be started", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while Canvass was starting", e);
        }
    }

    private static NodeProcess startProcess(String... settings) throws IOException, InterruptedException {
        String mode = System.getProperty("canvass.test.aot", "true");
        if (!List.of("true", "false", "wait").contains(mode)) {
            throw new IllegalArgumentException("The system property canvass.test.aot must be true, false or wait, but is " + mode);
        }
        Installation installation = Installation.get();
        StartCache cache = new StartCache(installation);
        if (mode.equals("wait") && !cache.isReady()) {
            cache.buildAndWait();
        }
        if (!mode.equals("false") && cache.isReady()) {
            return NodeProcess.start(cache.command(settings.length == 0), settings);
        }
        NodeProcess node = NodeProcess.start(installation.java("-cp", installation.classPath()), settings);
        if (mode.equals("true")) {
            cache.buildInBackground();
        }
        return node;
    }

    /** One node for all tests of this JVM. It starts at the first call and ends with the JVM; do not close it. */
    public static synchronized CanvassServer shared() {
        if (shared == null) {
            shared = start();
        }
        return shared;
    }

    /** The node's URL, such as {@code http://127.0.0.1:40123}. */
    public String url() {
        return process.url();
    }

    /** A client without a token, which is closed with the node. */
    public CanvassClient client() {
        return client;
    }

    /** The ID of the node's process. */
    public long pid() {
        return process.pid();
    }

    /** Kills the node and deletes its temporary data. */
    @Override
    public void close() {
        client.close();
        process.close();
    }
}
