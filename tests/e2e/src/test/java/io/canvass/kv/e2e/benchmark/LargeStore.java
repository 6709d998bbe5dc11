package io.canvass.kv.e2e.benchmark;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.NamespacedNode;
import io.canvass.kv.e2e.harness.Namespaces;
import io.canvass.kv.e2e.harness.Repository;
import io.canvass.kv.e2e.harness.Tempo;
import io.canvass.kv.e2e.harness.ZonedCluster;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import tools.jackson.databind.JsonNode;

import static io.canvass.kv.e2e.benchmark.Comparison.progress;
import static io.canvass.kv.e2e.benchmark.SizeRuns.seconds;
import static io.canvass.kv.e2e.harness.Namespaces.shell;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Takes a large store through the tasks of its operator, and prints their times. It has one node, and for a while two,
 * because each copy of the state needs its disk space. A wrong answer or a failed write fails the run.
 */
public final class LargeStore {
    private static final String ROOT = "canvass.bench.root";
    private static final String JAR = "canvass.jar";
    private static final int REPEATS = 31;
    private static final int LOAD_PARTS = 10;

    private final ZonedCluster cluster;
    private final Store store;
    private final NamespacedNode node;

    private LargeStore(ZonedCluster cluster, Store store) {
        this.cluster = cluster;
        this.store = store;
        this.node = cluster.nodes().getFirst();
    }

    /** @param flags for the JVM of the generator */
    static void runInNamespaces(List<String> flags, List<String> application) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(flags);
        all.addAll(List.of("-D" + ROOT + "=" + Repository.root(), "-D" + JAR + "=" + Repository.jar()));
        Namespaces.run(all, LargeStore.class, Store.TRANSFER_LIMIT.multipliedBy(6), List.of(), application);
    }

    /** @param args the JVM arguments of a node */
    public static void main(String[] args) {
        Locale.setDefault(Locale.ROOT);
        // kvctl looks up the name in the certificate. The mount is private to these namespaces.
        shell("mount --bind hosts /etc/hosts");
        List<String> settings = List.of("--kv.cluster.confirm-new=true");
        ZonedCluster.runAndExit(1, launcher(), Tempo.PRODUCTION, List.of(args), settings, cluster -> {
            try {
                Files.writeString(Store.AUTHORITY, cluster.secured().authority.pem());
                Store store = new Store(new CanvassServers("Canvass", cluster),
                        new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory()).next());
                new LargeStore(cluster, store).run();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** Gives each host the memory limit of {@code bin/bench}, if there is one. */
    private static List<String> launcher() {
        String limiter = System.getProperty("canvass.bench.limiter", "");
        return List.of(limiter.isEmpty() ? "env" : limiter);
    }

    private void run() throws InterruptedException {
        load();
        restart();
        underWrites("Counts, pages and usage", this::look);
        addAndRemoveANode();
        Path backup = node.folder().resolve("backup");
        report("A backup", seconds(() -> kvctl("snapshot", "save", backup.toString())));
        reportMemory(node);
        restore(backup);
        report("Comparing all keys with their last writes", seconds(store.calls()::assertAllAreAsWritten));
        reportMemory(node);
    }

    private void load() throws InterruptedException {
        while (store.calls().missingKeys() > 0) {
            Sample part = store.calls().fill(store.load(), Math.ceilDiv(Keys.COUNT, LOAD_PARTS));
            progress("%,d keys are loaded, at %,.0f a second; p99 of a transaction %,.0f ms"
                    .formatted(Keys.COUNT - store.calls().missingKeys(), part.value(), part.p99Millis()));
        }
        List<Sample> mixed = Workloads.mixed(store, Duration.ofSeconds(10));
        progress("500 mixed calls a second: reads %.1f ms (p99 %.0f ms), writes %.1f ms (p99 %.0f ms)".formatted(
                mixed.getFirst().value(), mixed.getFirst().p99Millis(),
                mixed.getLast().value(), mixed.getLast().p99Millis()));
        assertThat(mixed).allMatch(sample -> sample.failed() == 0);
        progress("Disk: %,.1f GB".formatted(SizeRuns.diskBytes(node) / 1e9));
        reportMemory(node);
    }

    private void restart() {
        node.kill();
        report("A restart after a kill", seconds(this::start));
    }

    private void start() {
        cluster.start(node);
        store.awaitServing(node);
        store.recover();
    }

    /** A count can exceed its time limit until the node has walked its keys once. */
    private void look() {
        report("The first count after the start", seconds(() -> await("a count").atMost(Store.TRANSFER_LIMIT)
                .pollDelay(Duration.ZERO).until(() -> count("bench/").status() != 503)));
        repeat("A count of all folders", _ -> assertCount("bench/", Keys.COUNT));
        repeat("A count of 100 folders", turn -> assertCount("bench/1" + turn % 10, keysIn(turn % 10 * 100, 100)));
        repeat("A first page of 500 on the etcd port", turn -> store.calls().page(turn).join());
        repeat("The usage of 1,000 folders", _ -> {
            JsonNode folders = node.get("/v1/usage?prefix=bench/&limit=1000").required("folders");
            assertThat(folders.size()).isEqualTo(Keys.FOLDERS);
            assertThat(folders.valueStream().mapToLong(folder -> folder.required("keys").asLong()).sum())
                    .isEqualTo(Keys.COUNT);
        });
        progress("kvctl usage:\n" + kvctl("usage", "bench/", "--limit", "3"));
    }

    private Http.Reply count(String prefix) {
        return node.send("GET", "/v1/kv?count-only=true&prefix=" + prefix, "");
    }

    private void assertCount(String prefix, int keys) {
        assertThat(count(prefix).json().required("count").asLong()).as("the keys of %s", prefix).isEqualTo(keys);
    }

    private static int keysIn(int firstFolder, int folders) {
        return IntStream.range(firstFolder, firstFolder + folders)
                .map(folder -> Math.ceilDiv(Keys.COUNT - folder, Keys.FOLDERS))
                .sum();
    }

    private void addAndRemoveANode() throws InterruptedException {
        NamespacedNode added = node.createNext();
        underWrites("A new node", () -> {
            cluster.start(added, "--kv.peer.advertise=" + added.address() + ":" + NamespacedNode.PEER_PORT);
            store.awaitServing(added);
        });
        ZonedCluster.until("a second voter", () -> node.health().voters() == 2);
        reportMemory(added);
        kvctl("member", "demote", added.id());
        cluster.wipe(added);
        kvctl("member", "remove", added.id());
    }

    private void restore(Path backup) {
        cluster.wipe(node);
        String voters = node.id() + "@" + node.address() + ":" + NamespacedNode.PEER_PORT;
        report("A restore", seconds(() -> kvctl("restore", backup.toString(), "--data-dir", node.data().toString(),
                "--node-id", node.id(), "--voters", voters)));
        report("The start of the restored node", seconds(this::start));
    }

    private String kvctl(String... arguments) {
        List<String> command = new ArrayList<>(launcher());
        command.addAll(List.of("env", "CANVASS_JAR=" + requireNonNull(System.getProperty(JAR)), "KVCTL_HOME=.",
                "KVCTL_URL=" + node.url(), "KVCTL_CA=" + Store.AUTHORITY,
                "KVCTL_TOKEN_FILE=" + node.folder().resolve("admin-token"),
                requireNonNull(System.getProperty(ROOT)) + "/bin/kvctl"));
        command.addAll(List.of(arguments));
        Shell.Result result = Shell.run(Path.of("").toAbsolutePath(), Store.TRANSFER_LIMIT, command);
        assertThat(result.exitValue()).as("%s", result).isZero();
        return result.out();
    }

    private void underWrites(String title, Runnable work) throws InterruptedException {
        Sample sample = SizeRuns.underWrites(store, List.of(store.channel(0)), work);
        progress("%s: %.1f s; p99 of the writes meanwhile %,.0f ms"
                .formatted(title, sample.value(), sample.p99Millis()));
        assertThat(sample.failed()).as("the failed writes").isZero();
    }

    private static void repeat(String title, IntConsumer call) {
        double[] millis =
                IntStream.range(0, REPEATS).mapToDouble(turn -> 1000 * seconds(() -> call.accept(turn))).toArray();
        progress("%s: %,.1f ms; the first took %,.0f ms"
                .formatted(title, Sample.median(Arrays.stream(millis)), millis[0]));
    }

    private static void report(String title, double seconds) {
        progress("%s: %.1f s".formatted(title, seconds));
    }

    private static void reportMemory(NamespacedNode of) {
        long peakKibibytes = Long.parseLong(shell("grep VmHWM /proc/" + of.pid() + "/status").replaceAll("\\D", ""));
        progress("The most memory of %s: %,.0f MB".formatted(of, peakKibibytes * 1024 / 1e6));
    }
}
