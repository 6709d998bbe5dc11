package io.canvass.kv.e2e.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.SharedCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * A leader dies with a write that a follower has acknowledged, and that it has not committed itself. The third node is
 * down, and the other two never run at the same time, so each message waits in a socket until the test lets it through.
 */
@Timeout(600)
@Tag("gate")
@EnabledOnOs(OS.LINUX)
@ExtendWith(SharedCluster.class)
public class UncommittedAcknowledgement {
    private static final String KEY = "/v1/kv/acknowledged";
    /** Larger than all the heartbeats and pings that can gather in a socket. */
    private static final String NEW_VALUE = "new".repeat(8_000);

    private final LocalCluster cluster;

    UncommittedAcknowledgement(LocalCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void theWriteSurvivesAndNoNodeReadsTheOlderValue() throws IOException {
        LocalNode leader = cluster.awaitLeader();
        LocalNode follower = cluster.others(leader).toList().getFirst();
        LocalNode third = cluster.others(leader).toList().getLast();
        // A write with such a key waits until the log records each member's protocol version.
        Http.Reply old = leader.http().put(leader.url() + KEY, "old", "Idempotency-Key", "acknowledged");
        assertThat(old.isSuccess()).as(old.body()).isTrue();
        assertThat(third.http().get(third.url() + KEY).body()).isEqualTo("old");
        third.kill();

        writeAheadOfTheLeader(leader, follower);
        leader.kill();

        third.start();
        awaitOnlyTheNewValue(List.of(follower, third));
        leader.start();
        awaitOnlyTheNewValue(cluster.nodes());
    }

    /** Leaves the leader paused. */
    private static void writeAheadOfTheLeader(LocalNode leader, LocalNode follower) throws IOException {
        // This also tells the leader that callers wait on the follower.
        assertThat(follower.http().get(follower.url() + KEY).body()).isEqualTo("old");
        leader.pause();
        CompletableFuture<Http.Reply> write = CompletableFuture.supplyAsync(
                () -> follower.http().put(follower.url() + KEY, NEW_VALUE), Thread::startVirtualThread);
        until("the forwarded write", () -> unreadBytes(leader) >= NEW_VALUE.length());
        follower.pause();

        leader.resume();
        until("the append", () -> unreadBytes(follower) >= NEW_VALUE.length());
        until("the leader's sync", () -> leader.logIndex("durableIndex") > leader.logIndex("commitIndex"));
        long unread = unreadBytes(follower);
        until("a message after the announcement", () -> unreadBytes(follower) > unread);
        long committedByLeader = leader.logIndex("commitIndex");
        leader.pause();

        follower.resume();
        Http.Reply acknowledged = write.join();
        assertThat(acknowledged.isSuccess()).as(acknowledged.body()).isTrue();
        assertThat(follower.logIndex("appliedIndex")).isGreaterThan(committedByLeader);
        assertThat(follower.http().get(follower.url() + KEY + "?consistency=local").body()).isEqualTo(NEW_VALUE);
    }

    /** Reads from the moment of each start, so that the first read that a node serves is checked too. */
    private static void awaitOnlyTheNewValue(List<LocalNode> nodes) {
        until("a read on each of " + nodes, () -> {
            List<Http.Reply> served = nodes.stream()
                    .map(node -> node.http().get(node.url() + KEY + "?timeout=250ms"))
                    .filter(read -> read.isSuccess() || read.status() == 404)
                    .toList();
            assertThat(served).allSatisfy(read -> assertThat(read.body()).isEqualTo(NEW_VALUE));
            return served.size() == nodes.size();
        });
    }

    private static void until(String event, Callable<Boolean> condition) {
        await(event).atMost(LocalNode.START_LIMIT).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(50))
                .until(condition);
    }

    /** What has arrived at the node's peer port, and was not read yet. */
    private static long unreadBytes(LocalNode node) throws IOException {
        String address = node.settings().peerAddress();
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        long bytes = 0;
        for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
            for (String line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
                // The columns are a number, the local and the remote address, the state, and both queues.
                String[] columns = line.strip().split(" +", -1);
                if (columns[1].endsWith(String.format(Locale.ROOT, ":%04X", port)) && columns[3].equals("01")) {
                    bytes += Long.parseLong(columns[4].substring(columns[4].indexOf(':') + 1), 16);
                }
            }
        }
        return bytes;
    }
}
