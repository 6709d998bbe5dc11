package io.canvass.kv.e2e.faults;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.Kvctl;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Mixes everything that takes disk space, in a random order. Backups, defrags, foreign files and a member's absence
 * last beyond their step, so they overlap. Clients stop writing above the reserve, so only the nodes' own work can take
 * it.
 */
final class SmallDisks {
    private static final int VALUE_BYTES = 500_000;
    private static final Duration SOON = Duration.ofMinutes(5);
    /** The leader asks for its peers' free space every five seconds, and checks the history every second. */
    private static final Duration NOTICED = Duration.ofSeconds(7);

    private final LocalCluster cluster;
    private final Path folder;
    private final Random random;
    private final long reserveBytes;
    private final MixedWrites writes = new MixedWrites();
    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<InputStream> downloads = new ArrayList<>();
    private final AtomicLong defrags = new AtomicLong();
    private final AtomicLong leastFreeBytes = new AtomicLong(Long.MAX_VALUE);
    /** Whether a foreign file has left less space than the clients do, at some time since the last check. */
    private boolean squeezed;

    private enum Step {
        WRITES,
        MISTAKE,
        BACKUP,
        DEFRAG,
        MEMBER,
        FOREIGN_FILE
    }

    SmallDisks(LocalCluster cluster, Path folder, long seed) {
        System.out.println("seed " + seed);
        this.cluster = cluster;
        this.folder = folder;
        random = new Random(seed);
        reserveBytes = cluster.nodes().getFirst().settings().dataDir().toFile().getTotalSpace() / 10;
    }

    /** Leaves the store without keys and history. */
    void run(int rounds) throws Exception {
        try (ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor()) {
            var _ = sampler.scheduleWithFixedDelay(
                    () -> leastFreeBytes.accumulateAndGet(leastFree(), Math::min), 0, 5, TimeUnit.MILLISECONDS);
            dipBesideASmallHistory();
            check("a dip");
            write("live/", 100, reserveBytes);
            for (int round = 0; round < rounds; round++) {
                List<Step> steps = new ArrayList<>(List.of(Step.values()));
                steps.addAll(List.of(Step.WRITES, Step.BACKUP, Step.DEFRAG, Step.MEMBER, Step.FOREIGN_FILE));
                Collections.shuffle(steps, random);
                for (Step step : steps) {
                    take(step);
                    check(step);
                }
            }
            endFaults();
            cluster.nodes().forEach(writes::verify);
            check("the end");
            await("a finished defrag").atMost(SOON).until(() -> defrags.get() > 0);
        } finally {
            http.shutdownNow();
        }
        List.of("live/", "small/", "bulk/").forEach(prefix -> writes.deletePrefix(leader(), prefix));
        compact();
        await("the space of the history").atMost(SOON).until(() -> leastFree() > 8 * reserveBytes);
    }

    /** The member has space for the live values, but not for their history too. */
    void returnToATightDisk() throws IOException {
        try (http) {
            LocalNode member = cluster.others(leader()).findFirst().orElseThrow();
            member.kill();
            // With more, the other disks would be short, and shorten the history first.
            write("live/", 20, reserveBytes * 3 / 2);
            fill(member, reserveBytes * 11 / 5);
            member.start();
            await("the member").atMost(SOON).until(() -> {
                assertThat(free(member)).isGreaterThan(reserveBytes);
                return member.isReady();
            });
            writes.verify(member);
            assertThat(member.log()).contains("besides the reserve");
            assertThat(leader().log()).contains("the disk of " + member.id() + " lacks");
            assertThat(read("live/0", revision() - 10).status()).as("the newest history").isEqualTo(200);
        }
    }

    private void take(Step step) throws Exception {
        LocalNode node = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
        switch (step) {
            case WRITES -> write("live/", 100, random.nextLong(reserveBytes / 2, 2 * reserveBytes));
            case MISTAKE -> deleteAndUndo();
            case BACKUP -> beginBackup(node.isReady() ? node : leader());
            case DEFRAG -> cluster.nodes().stream().filter(LocalNode::isReady).forEach(this::beginDefrag);
            case MEMBER -> cluster.nodes().stream().filter(each -> !each.isRunning()).findFirst()
                    .ifPresentOrElse(LocalNode::start, this::killFollower);
            case FOREIGN_FILE -> {
                if (!Files.deleteIfExists(foreignFile(node))) {
                    fill(node, random.nextLong(reserveBytes, 3 * reserveBytes));
                }
            }
        }
    }

    /** If a foreign file has made a disk low, a rewrite may borrow half of the reserve, and a flush a little more. */
    private void check(Object after) {
        long least = Math.min(leastFreeBytes.getAndSet(Long.MAX_VALUE), leastFree());
        System.out.println(after + ": at least " + (least >> 20) + " MiB free, reserve " + (reserveBytes >> 20));
        assertThat(least).as("free bytes during %s", after).isGreaterThan(squeezed ? reserveBytes / 3 : reserveBytes);
        squeezed &= cluster.nodes().stream().anyMatch(node -> Files.exists(foreignFile(node)));
        for (LocalNode node : cluster.nodes()) {
            assertThat(node.log().lines()).noneMatch(line -> line.matches(".*(No space left|ERROR.* halt).*"));
        }
    }

    private void dipBesideASmallHistory() throws IOException {
        compact();
        write("small/", 1, VALUE_BYTES);
        long first = revision();
        write("small/", 1, reserveBytes / 5);
        LocalNode follower = cluster.others(leader()).findFirst().orElseThrow();
        fill(follower, reserveBytes * 9 / 10);
        assertStays("small/0", first);
        endFaults();
        await("the end of the alarm").atMost(SOON).until(() -> !follower.health().text().contains("DISK_LOW"));
    }

    /** The manual promises this undo while no disk lacks space. The delete takes up to a quarter of the disk. */
    private void deleteAndUndo() throws IOException {
        endFaults();
        await("room").atMost(SOON).until(() -> writes.put(leader(), "bulk/0", 1).isSuccess());
        write("bulk/", Integer.MAX_VALUE, reserveBytes * 5 / 2);
        long before = revision();
        Runnable restored = writes.remember("bulk/0");
        writes.deletePrefix(leader(), "bulk/");
        assertStays("bulk/0", before);
        Kvctl.run(folder, "undo", "--url", leader().url(), "--prefix", "bulk/0", "--revision", before, "--yes");
        restored.run();
    }

    private void assertStays(String key, long revision) {
        long start = System.nanoTime();
        await().atMost(SOON).pollInterval(Duration.ofMillis(500)).until(() -> {
            Http.Reply reply = read(key, revision);
            assertThat(reply.status()).as("%s at revision %d", key, revision).isEqualTo(200);
            return System.nanoTime() - start > NOTICED.toNanos();
        });
    }

    private Http.Reply read(String key, long revision) {
        LocalNode leader = leader();
        return leader.http().get(leader.url() + "/v1/kv/" + key + "?revision=" + revision);
    }

    private void write(String prefix, int keys, long bytes) {
        LocalNode leader = leader();
        for (int i = 0; i < bytes / VALUE_BYTES && leastFree() > 2 * reserveBytes; i++) {
            if (AgedClusterIT.isRefused(writes.put(leader, prefix + i % keys, VALUE_BYTES))) {
                return;
            }
        }
    }

    /** Nobody reads the download, so it keeps its copy of the state. A rewrite runs when it begins. */
    private void beginBackup(LocalNode node) throws IOException, InterruptedException {
        beginDefrag(node);
        HttpResponse<InputStream> response = http.send(
                HttpRequest.newBuilder(URI.create(node.url() + "/v1/snapshot")).build(),
                HttpResponse.BodyHandlers.ofInputStream());
        downloads.add(response.body());
        if (response.statusCode() != 200) {
            assertThat(response.body()).asString(StandardCharsets.UTF_8).contains("snapshot-running");
        }
    }

    /** It may be refused for lack of space. */
    private void beginDefrag(LocalNode node) {
        URI url = URI.create("http://127.0.0.1:" + node.etcdPort() + "/v3/maintenance/defragment");
        var _ = http.sendAsync(HttpRequest.newBuilder(url).POST(HttpRequest.BodyPublishers.ofString("{}")).build(),
                        HttpResponse.BodyHandlers.discarding())
                .thenAccept(response -> defrags.addAndGet(response.statusCode() == 200 ? 1 : 0));
    }

    /** Takes the member that is still returning, if there is one, so that a majority remains. */
    private void killFollower() {
        cluster.others(leader()).min(Comparator.comparing(LocalNode::isReady)).orElseThrow().kill();
    }

    private void endFaults() throws IOException {
        while (!downloads.isEmpty()) {
            downloads.removeLast().close();
        }
        for (LocalNode node : cluster.nodes()) {
            Files.deleteIfExists(foreignFile(node));
            if (!node.isRunning()) {
                node.start();
            }
        }
        cluster.nodes().forEach(LocalNode::awaitReady);
    }

    /** Grows like a log. */
    private void fill(LocalNode node, long leftBytes) throws IOException {
        squeezed |= leftBytes < 2 * reserveBytes;
        byte[] lines = new byte[1 << 20];
        try (OutputStream file = Files.newOutputStream(foreignFile(node))) {
            while (free(node) > leftBytes) {
                file.write(lines);
            }
        }
    }

    private static Path foreignFile(LocalNode node) {
        return node.settings().dataDir().resolve("other.log");
    }

    private static long free(LocalNode node) {
        return node.settings().dataDir().toFile().getUsableSpace();
    }

    private long leastFree() {
        return cluster.nodes().stream().mapToLong(SmallDisks::free).min().orElseThrow();
    }

    private LocalNode leader() {
        return await("a leader").atMost(SOON).pollDelay(Duration.ZERO)
                .until(() -> cluster.nodes().stream().filter(node -> node.isReady() && node.health().leads()).findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private long revision() {
        LocalNode leader = leader();
        return leader.http().get(leader.url() + "/v1/kv?prefix=&count-only=true").json().required("revision").asLong();
    }

    private void compact() {
        LocalNode leader = leader();
        if (revision() > 0) {
            MixedWrites.assertSuccess(
                    leader.http().send("POST", leader.url() + "/v1/compact", "{\"revision\":" + revision() + "}"));
        }
    }
}
