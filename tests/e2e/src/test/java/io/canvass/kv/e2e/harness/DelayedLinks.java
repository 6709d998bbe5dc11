package io.canvass.kv.e2e.harness;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

import static io.canvass.kv.e2e.harness.Namespaces.shell;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Carries the packets between the nodes through {@code delayed-links.c}. Clients reach the nodes without delay. */
public final class DelayedLinks {
    private static final String SOURCE = "delayed-links.c";
    private static final int UNLIMITED = 0;

    private final List<NamespacedNode> nodes;
    private final Process relay;

    public DelayedLinks(List<NamespacedNode> nodes) throws IOException {
        this.nodes = List.copyOf(nodes);
        try (InputStream text = requireNonNull(DelayedLinks.class.getResourceAsStream("/" + SOURCE), SOURCE)) {
            Files.copy(text, Path.of(SOURCE), StandardCopyOption.REPLACE_EXISTING);
        }
        shell("cc -O2 -Wall -Werror -o delayed-links " + SOURCE);
        relay = new ProcessBuilder("./delayed-links", Integer.toString(nodes.getLast().number())).redirectErrorStream(true).start();
        assertThat(relay.inputReader(StandardCharsets.UTF_8).readLine()).isEqualTo("ready");
        for (NamespacedNode node : nodes) {
            String device = "link" + node.number();
            shell("ip link set dev " + device + " netns " + node.id());
            shell(node.inside("ip link set dev " + device + " up mtu 9000 txqueuelen 4096"));
            shell(node.inside("ip address add " + node.address() + "/32 dev " + device));
            nodes.stream().filter(other -> other != node)
                    .forEach(other -> shell(node.inside("ip route add " + other.address() + " dev " + device)));
        }
    }

    /** Sets the delay of each packet from and to the node. */
    public void delay(NamespacedNode node, Duration oneWay) {
        slow(node, oneWay, UNLIMITED);
    }

    /**
     * Also limits each direction of each of the node's links. Packets queue in one line, so large ones delay
     * heartbeats.
     */
    public void slow(NamespacedNode node, Duration oneWay, int bytesPerSecond) {
        send(node, micros(oneWay), bytesPerSecond, 0);
    }

    /**
     * Puts the node behind a router, until the next {@link #delay}. Its packets to all peers share one queue, which
     * drops what does not fit. From now on, its packets have the usual 1,500 bytes, and its new connections use CUBIC,
     * as Linux does by default. BBR would fill no queue.
     */
    public void limitUplink(NamespacedNode node, Duration oneWay, int bytesPerSecond, Duration queue) {
        nodes.stream().filter(other -> other != node).forEach(other -> shell(node.inside(
                "ip route replace " + other.address() + " dev link" + node.number() + " mtu 1500 congctl cubic")));
        send(node, micros(oneWay), bytesPerSecond, micros(queue));
    }

    /** Drops each packet from and to the node, until the next {@link #delay}. */
    public void cut(NamespacedNode node) {
        send(node, -1, UNLIMITED, 0);
    }

    private static int micros(Duration time) {
        return Math.toIntExact(TimeUnit.MICROSECONDS.convert(time));
    }

    private void send(NamespacedNode node, int delayMicros, int bytesPerSecond, int queueMicros) {
        try {
            relay.getOutputStream().write(ByteBuffer.allocate(4 * Integer.BYTES)
                    .putInt(node.number()).putInt(delayMicros).putInt(bytesPerSecond).putInt(queueMicros).array());
            relay.getOutputStream().flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
