package io.canvass.kv.e2e.faults;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.canvass.kv.e2e.harness.FaultyDisk;
import io.canvass.kv.e2e.harness.Health;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.NamespacedNode;
import io.canvass.kv.e2e.harness.Repository;
import io.canvass.kv.e2e.harness.Sidecar;
import io.canvass.kv.e2e.harness.ZonedCluster;

import static io.canvass.kv.e2e.harness.Namespaces.shell;
import static io.canvass.kv.e2e.harness.ZonedCluster.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The node that gets a {@link Fault}, and the steps that faults are made of. */
record Victim(ZonedCluster cluster, NamespacedNode node) {
    /** One of the keys of {@link #storeColdKeys}. */
    static final String COLD_KEY = "cold/5/0";

    /** Enough keys that the middle one shares no block of a table with a key in use. */
    private static final int COLD_GROUPS = 10;

    private static final int KEYS_PER_GROUP = 300;
    private static final int DAMAGE_DISTANCE_BYTES = 512;
    private static final int SPARE_MEGABYTES = 400;

    /** How an attempt to connect to the peer port ends. */
    enum Dial {
        ACCEPTED,
        REFUSED,
        UNANSWERED
    }

    /** A healthy node. */
    NamespacedNode witness() {
        return cluster.after(node);
    }

    FaultyDisk disk() {
        return cluster.disk(node);
    }

    void start() {
        cluster.start(node);
    }

    /** Connects from a healthy node. */
    Dial dial() {
        String connect = "timeout %d bash -c ': <>/dev/tcp/%s/%d'; echo $?"
                .formatted(cluster.tempo().seconds(1).toSeconds(), node.address(), NamespacedNode.PEER_PORT);
        return switch (shell(witness().inside(connect)).strip()) {
            case "0" -> Dial.ACCEPTED;
            case "124" -> Dial.UNANSWERED;
            default -> Dial.REFUSED;
        };
    }

    /** The longest round trip that the kernel reports for the connections to the peer port. */
    double roundTripMillis() {
        return Pattern.compile(" rtt:([\\d.]+)").matcher(shell(witness().inside("ss -Htin dst " + node.address()))).results()
                .mapToDouble(found -> Double.parseDouble(found.group(1)))
                .max()
                .orElse(0);
    }

    boolean isPaused() {
        return shell("cat /proc/" + node.pid() + "/status").contains("T (stopped)");
    }

    /** Drops the packets from its peers that match an nftables expression. */
    void dropIncoming(String match) {
        node.filter("iifname link" + node.number() + " " + match + " counter drop");
    }

    void dropOutgoing(String match) {
        cluster.others(node).parallelStream().forEach(other -> other.filter("ip saddr " + node.address() + " " + match + " counter drop"));
    }

    /** Drops all packets between this node and that one. */
    void breakLinkTo(NamespacedNode other) {
        node.filter("ip saddr " + other.address() + " counter drop");
        other.filter("ip saddr " + node.address() + " counter drop");
    }

    boolean takesADetour() {
        return node.get(Health.PATH).path("details").has("relays");
    }

    boolean hasLostPackets() {
        return cluster.nodes().stream().anyMatch(any -> any.filteredPackets() > 0);
    }

    void putBehindProxy() {
        node.startHelper(
                Repository.java(), "-Xmx32m", "-XX:-UsePerfData", "-cp", System.getProperty("java.class.path"), Sidecar.class.getName(), node.address());
        until("the proxy", () -> !shell(node.inside("ss -Htln sport = :" + Sidecar.PORT)).isBlank());
        shell(node.inside("nft 'add table ip mesh; add chain ip mesh incoming { type nat hook prerouting priority -100; };"
                + " add rule ip mesh incoming iifname != lo tcp dport " + NamespacedNode.PEER_PORT + " redirect to :" + Sidecar.PORT + "'"));
        NamespacedNode.reset(List.of(node), "sport = :" + NamespacedNode.PEER_PORT);
        until("connections through the proxy", () -> !shell(node.inside("ss -Htn sport = :" + Sidecar.PORT)).isBlank());
    }

    /** Writes keys that the node has only on its disk, because a restart flushes the state and empties the caches. */
    void storeColdKeys() {
        IntStream.range(0, COLD_GROUPS).forEach(group -> succeed("POST", "/v1/txn", IntStream.range(0, KEYS_PER_GROUP)
                .mapToObj(key -> "{\"put\":{\"key\":\"cold/%d/%d\",\"value\":\"old\"}}".formatted(group, key))
                .collect(Collectors.joining(",", "{\"then\":[", "]}"))));
        assertThat(node.send("GET", "/v1/kv/cold/0/0", "").status()).as("a read that waits for these writes").isEqualTo(200);
        node.stop();
        start();
    }

    /** Whether the node has applied nothing while the others committed more. */
    boolean hasStoppedApplying() {
        long applied = node.logIndex("appliedIndex");
        long later = witness().logIndex("commitIndex") + 20;
        until("more committed entries", () -> witness().logIndex("commitIndex") > later);
        return node.logIndex("appliedIndex") == applied;
    }

    /** Changes bits throughout the state's tables. */
    void damageState() {
        for (String name : shell("find " + node.data().resolve("state") + " -name '*.sst'").lines().toList()) {
            try (RandomAccessFile table = new RandomAccessFile(name, "rw")) {
                byte[] bytes = new byte[Math.toIntExact(table.length())];
                table.readFully(bytes);
                for (int at = 0; at < bytes.length; at += DAMAGE_DISTANCE_BYTES) {
                    bytes[at] ^= 1;
                }
                table.seek(0);
                table.write(bytes);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    void moveToSmallDisk() {
        node.stop();
        shell("mv %1$s %1$s.old && mkdir %1$s && mount -t tmpfs -o size=$(($(du -sm %1$s.old | cut -f1) + %2$d))m none %1$s && mv %1$s.old/* %1$s && rmdir %1$s.old"
                .formatted(node.data(), SPARE_MEGABYTES));
        start();
    }

    void fillDisk() {
        shell("fallocate -l %2$d %1$s; ! cat /dev/zero >>%1$s".formatted(node.data().resolve("filler"), node.data().toFile().getUsableSpace()));
    }

    void leaveSmallDisk() {
        node.kill();
        shell("rm -f %1$s/filler && cp -a %1$s %1$s.new && umount %1$s && mv -T %1$s.new %1$s".formatted(node.data()));
    }

    /** Stops the reader of the node's output, and fills the pipe. The node then has lost connections to report. */
    void fillLogPipe() {
        shell("kill -STOP %d && ! tr '\\0' ' ' </dev/zero | dd of=/proc/%d/fd/1 oflag=nonblock bs=8".formatted(node.logReaderPid(), node.pid()));
        NamespacedNode.reset(List.of(node), "dport = :" + NamespacedNode.PEER_PORT);
    }

    boolean waitsForLogPipe() {
        return shell("cat /proc/" + node.pid() + "/task/*/wchan || true").contains("pipe_w");
    }

    /** Writes until the other nodes have compacted the entries that the stopped node needs next. */
    void leaveBehind() {
        long last = witness().logIndex("lastIndex");
        String large = "x".repeat(250_000);
        await("compacted logs").atMost(LocalNode.START_LIMIT).until(() -> {
            IntStream.range(0, 20).forEach(_ -> succeed("PUT", "/v1/kv/large", large));
            return cluster.others(node).stream().allMatch(other -> other.logIndex("firstIndex") > last + 1);
        });
    }

    boolean hasReceivedASnapshot() {
        return node.metric("kv_raft_snapshots_total{direction=\"taken\",outcome=\"installed\"}") > 0;
    }

    String memberPath() {
        return "/v1/cluster/members/" + node.id();
    }

    /** Sends an admin's request to a healthy node. */
    void succeed(String method, String path, String body) {
        Http.Reply reply = witness().send(method, path, body);
        assertThat(reply.isSuccess()).as("%s %s: %s", method, path, reply).isTrue();
    }
}
