package io.canvass.kv.e2e.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.RecordingDisk;
import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.config.DataPaths;
import io.canvass.kv.store.KvStore;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.storage.Formation;
import io.canvass.raft.storage.RaftStore;
import io.canvass.raft.storage.RocksRaftStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * After a power cut below a real ext4, a node's stores open and hold every acknowledged write (docs/operate/disks.md).
 * It cuts the power of one node, and never during the installation of a snapshot.
 */
@Timeout(1800)
@EnabledIf(value = "canRecord", disabledReason = "only root can mount the disk that records its writes")
@Tag("long")
class PowerCutIT {
    private static final int WRITES = Integer.getInteger("canvass.powercut.writes", 3000);
    private static final int WRITERS = 4;
    private static final int FLUSHES_PER_RANDOM_CUT = 100;
    private static final int FLUSHES_PER_CUT_DURING_A_START = 4;
    /** A manifest's new length can be durable before its new page, for about this many flushes. */
    private static final int CUTS_AFTER_A_MANIFEST_GROWS = 3;
    /** The other cuts open the stores in this JVM, which is much faster. */
    private static final int CUTS_PER_REAL_START = 100;

    private final RecordingDisk disk = new RecordingDisk();

    /** Each log compaction flushes the state, which appends to its manifest. */
    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.in(disk, 1, "--kv.raft.log.compact-entries=20", "--kv.raft.log.keep-entries=5");

    private final Random random = new Random(Long.getLong("canvass.seed", 1));
    /** For each key, the recording's position when its write had been acknowledged. */
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    private final Set<Long> unwrittenManifestPages = new HashSet<>();
    private final List<Start> starts = new ArrayList<>();
    private int aimedCutsLeft;
    private int aimedCuts;
    private int cuts;

    private record Start(long from, long to) {}

    static boolean canRecord() {
        String missing = RecordingDisk.missing();
        if (!missing.isEmpty()) {
            System.out.println("PowerCutIT is skipped: " + missing);
        }
        return missing.isEmpty();
    }

    @Test
    void aNodeRestartsWithEveryAcknowledgedWrite() throws IOException {
        LocalNode node = cluster.awaitLeader();
        starts.add(new Start(0, disk.position()));
        write(node, 0, WRITES / 10);
        node.kill();
        long killed = disk.position();
        node.start();
        node.awaitReady();
        starts.add(new Start(killed, disk.position()));
        write(node, WRITES / 10, WRITES);
        node.kill();
        try (Stream<Path> files = Files.walk(node.settings().dataDir())) {
            files.filter(file -> file.toString().contains("/MANIFEST-")).map(disk::pagesOf).forEach(unwrittenManifestPages::addAll);
        }

        disk.replay(moment -> {
            if (isChosen(moment)) {
                cutPower(node, moment);
            }
        });

        System.out.println(cuts + " power cuts, " + aimedCuts + " of them while a manifest grew");
        assertThat(aimedCuts).isPositive();
    }

    /** A manifest names the first and last key of each file, so long keys make it grow quickly. */
    private void write(LocalNode node, int from, int to) {
        try (ExecutorService writers = Executors.newFixedThreadPool(WRITERS)) {
            IntStream.range(from, to)
                    .mapToObj(number -> "k".repeat(500) + number)
                    .map(key -> CompletableFuture.runAsync(() -> put(node, key), writers))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private void put(LocalNode node, String key) {
        Http.Reply reply = node.http().put(node.url() + "/v1/kv/" + key, valueOf(key));
        assertThat(reply.isSuccess()).as(reply.body()).isTrue();
        acknowledged.put(key, disk.position());
    }

    private static String valueOf(String key) {
        return key.repeat(1 + Math.floorMod(key.hashCode(), 16));
    }

    private boolean isChosen(RecordingDisk.Moment moment) {
        if (moment.position() > starts.getLast().to()
                && unwrittenManifestPages.removeAll(moment.unflushed().stream().map(RecordingDisk.Page::offset).toList())) {
            aimedCutsLeft = CUTS_AFTER_A_MANIFEST_GROWS;
        }
        if (aimedCutsLeft > 0) {
            aimedCutsLeft--;
            aimedCuts++;
            return true;
        }
        boolean starting = starts.stream().anyMatch(start -> start.from() <= moment.position() && moment.position() <= start.to());
        return random.nextInt(starting ? FLUSHES_PER_CUT_DURING_A_START : FLUSHES_PER_RANDOM_CUT) == 0;
    }

    private void cutPower(LocalNode node, RecordingDisk.Moment moment) {
        List<String> keys = acknowledged.entrySet().stream()
                .filter(write -> write.getValue() <= moment.position())
                .map(Map.Entry::getKey)
                .toList();
        disk.afterPowerCut(moment.unflushed().stream().filter(_ -> random.nextBoolean()).toList(), () -> {
            if (cuts++ % CUTS_PER_REAL_START == 0) {
                node.start();
                node.awaitReady();
                node.kill();
            }
            assertStoresHold(node, keys);
        });
    }

    private static void assertStoresHold(LocalNode node, List<String> keys) {
        Path data = node.settings().dataDir();
        Formation formation = RocksRaftStore.isFormatted(DataPaths.raft(data))
                ? Formation.existing(node.id(), Optional.empty())
                : Formation.founding(node.id(), UUID.randomUUID(), true, ClusterPlan.voters(node.id(), List.of(node.id() + "@127.0.0.1:1")));
        try (RaftStore log = RocksRaftStore.open(DataPaths.raft(data), formation);
                KvStore state = KvStore.open(DataPaths.state(data))) {
            long last = log.recovered(state.appliedIndex()).lastIndex();
            if (last > state.appliedIndex()) {
                state.apply(log.read(state.appliedIndex() + 1, last, Integer.MAX_VALUE));
            }
            for (String key : keys) {
                assertThat(state.get(Bytes.ofUtf8(key)).value().map(found -> found.value().toUtf8())).as(key).contains(valueOf(key));
            }
        }
    }
}
