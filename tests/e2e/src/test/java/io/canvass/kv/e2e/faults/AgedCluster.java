package io.canvass.kv.e2e.faults;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;

import io.canvass.kv.e2e.harness.Health;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Ages a cluster on small volumes with backups and five rounds of writes, and checks that nothing grows with age. */
final class AgedCluster {
    private static final int ROUNDS = 5;
    private static final int WRITERS = 4;
    /** Space returns within seconds, whatever the disk's size. On the chart's 10 GiB, this rate is 200 MiB/s. */
    private static final Duration FASTEST_VOLUME = Duration.ofSeconds(50);
    private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(200);
    /** Two files for each backup would exceed this. */
    private static final int MAX_FILES = 200;

    private final LocalCluster cluster;
    private final Plan plan;
    private final long volumeBytes;
    private final MixedWrites writes = new MixedWrites();
    private final AtomicLong waitedNanos = new AtomicLong();

    /**
     * @param backups the number of backups before the writes, while each is still quick
     * @param roundsPerVolume the number of rounds that together write the size of a volume
     * @param maxGrowth the factor by which the last two rounds may exceed the two before them
     * @param maxUsed writers wait while more than this share of a volume is used, and the node must then free the space
     *     by itself. With 1, they never wait
     */
    record Plan(int backups, int backupsPerRound, int roundsPerVolume, double maxGrowth, double maxUsed) {}

    /** The highest values among the nodes at one time. */
    private record Usage(long diskBytes, long files, long residentBytes) {}

    private record Period(List<Usage> samples) {
        double mean(ToLongFunction<Usage> value) {
            return samples.stream().mapToLong(value).average().orElseThrow();
        }

        long peak(ToLongFunction<Usage> value) {
            return samples.stream().mapToLong(value).max().orElseThrow();
        }
    }

    AgedCluster(LocalCluster cluster, Plan plan) {
        this.cluster = cluster;
        this.plan = plan;
        volumeBytes = cluster.nodes().getFirst().settings().dataDir().toFile().getTotalSpace();
    }

    /** @param volumes makes the volume of the node that joins at the end */
    void check(LocalCluster.Surroundings volumes, String... arguments) throws Exception {
        LocalNode leader = cluster.awaitLeader();
        long epoch = leader.health().epoch();
        long cancelled = cancelledRewrites();
        List<Period> periods = age(cluster.others(leader).findFirst().orElseThrow());
        System.out.println("seconds that a writer waited: " + waitedNanos.get() / WRITERS / 1_000_000_000);

        assertThat(cancelledRewrites()).as("rewrites that lacked space").isEqualTo(cancelled);
        assertThat(cluster.nodes()).map(LocalNode::health).as("the epochs").map(Health::epoch).containsOnly(epoch);
        assertThat(leader.health().leads()).isTrue();
        assertLevel(periods);
        assertThat(leader.log()).contains("Compacting history up to revision");
        assertThat(metric(leader, "kv_store_history_limit_bytes")).isLessThan(volumeBytes / 2);
        assertThat(metric(leader, "kv_store_history_shortened_total")).isPositive();
        assertThat(metric(leader, "kv_store_history_bytes")).as("history that fits is kept")
                .isGreaterThan(volumeBytes / 20);

        LocalNode joining = cluster.add("kv-4", arguments);
        assertThat(volumes.prepare(joining.id(), joining.settings().dataDir().resolveSibling(""))).isEmpty();
        joining.start();
        joining.awaitReady();
        writes.enqueue(joining);
        cluster.nodes().forEach(writes::verify);
    }

    private List<Period> age(LocalNode backedUp) throws Exception {
        List<Period> periods = new ArrayList<>();
        System.out.printf(Locale.ROOT, "%-14s %8s %14s %14s %10s %12s%n",
                "after", "seconds", "mean disk MiB", "peak disk MiB", "peak files", "memory MiB");
        try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
                ExecutorService threads = Executors.newCachedThreadPool()) {
            Future<?> backups = threads.submit(() -> backUp(http, backedUp, plan.backups()));
            periods.add(sample(plan.backups() + " backups", List.of(backups)));
            long roundBytes = volumeBytes / plan.roundsPerVolume();
            Duration fastest = FASTEST_VOLUME.dividedBy(plan.roundsPerVolume());
            for (int round = 1; round <= ROUNDS; round++) {
                List<Future<?>> tasks = new ArrayList<>();
                for (int i = 0; i < WRITERS; i++) {
                    int writer = i;
                    LocalNode node = cluster.nodes().get(i % cluster.nodes().size());
                    long bytes = roundBytes / WRITERS;
                    tasks.add(threads.submit(() -> writes.rewrite(node, writer, bytes, fastest, this::awaitRoom)));
                }
                tasks.add(threads.submit(() -> backUp(http, backedUp, plan.backupsPerRound())));
                periods.add(sample(((round * roundBytes) >> 20) + " MiB", tasks));
            }
        }
        return periods;
    }

    private void awaitRoom() {
        if (!hasRoom()) {
            long start = System.nanoTime();
            await("the space of compacted history").atMost(Duration.ofMinutes(1)).until(this::hasRoom);
            waitedNanos.addAndGet(System.nanoTime() - start);
        }
    }

    private boolean hasRoom() {
        return cluster.nodes().stream().allMatch(node -> usedBytes(node) <= volumeBytes * plan.maxUsed());
    }

    private long usedBytes(LocalNode node) {
        return volumeBytes - node.settings().dataDir().toFile().getUsableSpace();
    }

    private long cancelledRewrites() {
        return cluster.nodes().stream().flatMap(node -> node.log().lines())
                .filter(line -> line.contains("That needs more free space"))
                .count();
    }

    /** Each backup follows a write, so that it has something to flush. */
    private int backUp(HttpClient http, LocalNode node, int count) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(node.url() + "/v1/snapshot")).build();
        for (int i = 0; i < count; i++) {
            writes.enqueue(node);
            int status = http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
            assertThat(status).as("backup %d", i).isEqualTo(200);
        }
        return count;
    }

    /** Samples the nodes until the tasks have ended, and prints a row. */
    private Period sample(String name, List<Future<?>> tasks) throws Exception {
        long start = System.nanoTime();
        List<Usage> samples = new ArrayList<>();
        do {
            Thread.sleep(SAMPLE_INTERVAL);
            samples.add(usage());
        } while (!tasks.stream().allMatch(Future::isDone));
        Period period = new Period(samples);
        System.out.printf(Locale.ROOT, "%-14s %8d %14d %14d %10d %12d%n", name,
                Duration.ofNanos(System.nanoTime() - start).toSeconds(), (long) period.mean(Usage::diskBytes) >> 20,
                period.peak(Usage::diskBytes) >> 20, period.peak(Usage::files),
                period.peak(Usage::residentBytes) >> 20);
        for (Future<?> task : tasks) {
            task.get();
        }
        return period;
    }

    private Usage usage() throws IOException {
        Usage most = new Usage(0, 0, 0);
        for (LocalNode node : cluster.nodes()) {
            File data = node.settings().dataDir().toFile();
            most = new Usage(Math.max(most.diskBytes(), usedBytes(node)),
                    Math.max(most.files(), files(data)), Math.max(most.residentBytes(), node.residentBytes()));
        }
        return most;
    }

    /** Unlike {@code Files.walk}, this survives files that vanish. */
    private static long files(File directory) {
        long count = 0;
        for (File each : Objects.requireNonNullElse(directory.listFiles(), new File[0])) {
            count += each.isDirectory() ? files(each) : 1;
        }
        return count;
    }

    /** The first round fills the history and the caches. Two rounds are averaged, because RocksDB works in waves. */
    private void assertLevel(List<Period> periods) {
        assertThat(periods.getFirst().peak(Usage::files)).as("files of the nearly empty store").isLessThan(MAX_FILES);
        assertLevel("bytes on disk", periods, Usage::diskBytes);
        assertLevel("files", periods, Usage::files);
        assertLevel("memory", periods, Usage::residentBytes);
    }

    private void assertLevel(String what, List<Period> periods, ToLongFunction<Usage> value) {
        double middle = (periods.get(2).mean(value) + periods.get(3).mean(value)) / 2;
        double end = (periods.get(4).mean(value) + periods.get(5).mean(value)) / 2;
        System.out.printf(Locale.ROOT, "growth of %s: %.2f%n", what, end / middle);
        assertThat(end).as("%s in rounds 4 and 5, compared with 2 and 3", what).isLessThan(middle * plan.maxGrowth());
    }

    private static long metric(LocalNode node, String name) {
        return node.http().get(node.url() + "/actuator/prometheus").body().lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }
}
