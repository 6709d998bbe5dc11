package io.canvass.kv.store;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

import io.canvass.kv.store.model.Commands;
import io.canvass.kv.store.model.StoreLimits;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Applies one random log to two replicas. The first returns results. The second uses other batch sizes, has no waiting
 * callers, and is restarted, killed or replaced by a copy between batches.
 */
final class LiveRun {
    /** Causes occasional flushes without making the run wait for the disk. */
    private static final StoreLimits LIMITS = new StoreLimits(8 << 20, 4 << 20, 2 << 20);

    private static final int MAX_BATCH = 1000;
    private static final int MAX_LAG = 10_000;

    private final Path leaderDirectory;
    private final Path followerDirectory;
    private final Path copy;
    private final long seed;
    private final int commands;
    private final SplittableRandom random;
    private final StoreModel model = new StoreModel();
    private final LiveCommands next;
    private final List<Entry> log = new ArrayList<>();
    private long entries;
    private long timeMillis;

    LiveRun(Path folder, long seed, int commands) {
        this.leaderDirectory = folder.resolve("leader");
        this.followerDirectory = folder.resolve("follower");
        this.copy = folder.resolve("copy");
        this.seed = seed;
        this.commands = commands;
        this.random = new SplittableRandom(seed);
        this.next = new LiveCommands(random.split(), model);
    }

    /** @return how many entries were applied */
    long run() {
        KvStore leader = KvStore.open(leaderDirectory, LIMITS);
        KvStore follower = KvStore.open(followerDirectory, LIMITS);
        try {
            while (log.size() < commands) {
                answer(leader);
                if (log.size() - follower.state().appliedIndex() > MAX_LAG || log.size() >= commands) {
                    follow(follower);
                    assertThat(follower.state()).as("seed %s", seed).isEqualTo(leader.state());
                    follower = interrupted(follower);
                }
            }
            follow(follower);
            assertThat(follower.state()).as("seed %s", seed).isEqualTo(leader.state());
            ModelChecks.assertSame(follower, model, LiveCommands.KEYS);
            assertThat(leader.alarms()).isEmpty();
            assertThat(follower.alarms()).isEmpty();
            return leader.state().appliedIndex();
        } finally {
            leader.closeWithoutFlush();
            follower.closeWithoutFlush();
            List.of(leaderDirectory, followerDirectory)
                    .forEach(directory -> new StateDirectories(directory, StateDirectories.Trace.NONE).remove(directory));
        }
    }

    private void answer(KvStore leader) {
        List<Entry> batch = new ArrayList<>();
        List<Result> expected = new ArrayList<>();
        for (int i = batchSize(); i > 0; i--) {
            Entry entry = entry();
            batch.add(entry);
            expected.add(entry.kind() == EntryKind.COMMAND ? model.apply(entry) : Result.getDefaultInstance());
        }
        List<Result> results = leader.apply(batch);
        for (int i = 0; i < batch.size(); i++) {
            if (!TestLog.plain(results.get(i)).equals(expected.get(i))) {
                assertThat(TestLog.plain(results.get(i)))
                        .as("seed %s, index %s: %s", seed, batch.get(i).index(), Commands.parse(batch.get(i).data()))
                        .isEqualTo(expected.get(i));
            }
        }
        log.addAll(batch);
        model.forgetCompacted();
    }

    private int batchSize() {
        return random.nextInt(random.nextInt(MAX_BATCH) + 1) + 1;
    }

    private Entry entry() {
        entries++;
        timeMillis += random.nextInt(40_000);
        return random.nextInt(200) == 0
                ? TestLog.entry(entries, EntryKind.LEADER_CHANGE, new byte[0])
                : TestLog.later(entries, timeMillis, next.next());
    }

    private void follow(KvStore follower) {
        int from = (int) follower.state().appliedIndex();
        while (from < log.size()) {
            int to = Math.min(log.size(), from + batchSize());
            from += follower.apply(log.subList(from, to), _ -> false).size();
        }
    }

    private KvStore interrupted(KvStore follower) {
        switch (random.nextInt(4)) {
            case 0 -> follower.close();
            case 1 -> follower.closeWithoutFlush();
            case 2 -> {
                follower.checkpoint(copy);
                follower.install(copy);
                new StateDirectories(copy, StateDirectories.Trace.NONE).remove(copy);
                return follower;
            }
            default -> {
                return follower;
            }
        }
        return KvStore.open(followerDirectory, LIMITS);
    }
}
