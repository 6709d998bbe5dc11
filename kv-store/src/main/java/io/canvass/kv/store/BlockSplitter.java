package io.canvass.kv.store;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

import io.canvass.kv.store.CountTable.Cut;
import io.canvass.kv.store.CountTable.Large;
import io.canvass.kv.store.CountTable.Split;
import io.canvass.kv.store.CountTable.Survey;
import io.canvass.kv.store.model.StoreException;
import io.canvass.raft.runtime.Host;
import org.rocksdb.ReadOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Splits the large blocks of the {@link CountTable} and merges the small ones, on a thread that exists only while there
 * is work. After a start, a snapshot or a migration, that is one walk over all keys.
 */
final class BlockSplitter {
    static final String THREAD = "state-counter";

    private static final Logger LOG = LoggerFactory.getLogger(BlockSplitter.class);
    /** A pass ends with the block that reaches this cost, in short keys. That takes about 50 ms. */
    private static final long PASS_COST = 128 << 10;

    private static final int BYTES_PER_COST = 512;
    /** Each pass copies the table, so the work for steady writes is collected for this long. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    private static final Duration RETRY = Duration.ofSeconds(10);

    private final Host host;
    private final ActiveDatabase active;
    private final StoreStatus status;
    private final AtomicBoolean running = new AtomicBoolean();

    BlockSplitter(Host host, ActiveDatabase active, StoreStatus status) {
        this.host = host;
        this.active = active;
        this.status = status;
    }

    /** Starts the thread if there is work, unless it is running. Does not block. */
    void beginIfDue(Database database) {
        if (database.countTable().isDue() && running.compareAndSet(false, true)) {
            host.newThread(THREAD, this::run).start();
        }
    }

    private boolean isDue(Database database) {
        return status.isSound() && !database.upkeep().isStopped() && database.countTable().isDue();
    }

    private void run() {
        do {
            try {
                while (active.useIfOpen(database -> isDue(database) && status.watch(() -> pass(database)))) {
                    // Each pass releases the database lock, so that an install or close can proceed.
                }
                host.parkNanos(PAUSE.toNanos());
            } catch (StoreException e) {
                LOG.warn("Cannot read the keys, so counts may be slow: {}", e.getMessage());
                host.parkNanos(RETRY.toNanos());
            } finally {
                running.set(false);
            }
        } while (active.useIfOpen(this::isDue) && running.compareAndSet(false, true));
    }

    /** Returns whether it made progress, and left work for the next pass. */
    static boolean pass(Database database) {
        try (Survey survey = database.countTable().survey();
                ReadView view = new ReadView(database)) {
            Search search = new Search(database, view, survey);
            return survey.finish(view.state(), search.splits()) && search.cost >= PASS_COST;
        }
    }

    /** Finds new boundaries in one view. */
    static final class Search {
        private final Database database;
        private final ReadView view;
        private final Survey survey;
        private long cost;

        Search(Database database, ReadView view, Survey survey) {
            this.database = database;
            this.view = view;
            this.survey = survey;
        }

        List<Split> splits() {
            List<Split> splits = new ArrayList<>();
            try (ReadOptions once = new ReadOptions(view.options()).setFillCache(false)) {
                for (Large block : survey.large()) {
                    if (cost < PASS_COST) {
                        try (Cursor keys = database.keys(once, view.state().appliedIndex(), block.span())) {
                            splits.add(split(block, keys));
                        }
                    }
                }
            }
            return splits;
        }

        /** A boundary is the shortest beginning of a key that the previous key does not have. */
        private Split split(Large block, Cursor keys) {
            List<Cut> cuts = new ArrayList<>();
            long fewest = survey.keysFor(0);
            long rest = block.keys();
            long passed = 0;
            byte[] previous = {};
            for (keys.first(); keys.isValid() && rest - Math.max(passed, fewest) >= fewest; keys.next()) {
                byte[] key = keys.key();
                int length = passed < fewest ? 0 : Arrays.mismatch(previous, key) + 1;
                if (Math.min(passed, rest - passed) >= survey.keysFor(length)) {
                    cuts.add(new Cut(Arrays.copyOf(key, length), passed));
                    rest -= passed;
                    passed = 0;
                }
                if (cost >= PASS_COST && ((passed == 0 && !cuts.isEmpty()) || database.upkeep().isStopped())) {
                    return new Split(block, cuts, 0);
                }
                cost += 1 + key.length / BYTES_PER_COST;
                passed++;
                previous = key;
            }
            // A rest that is merely too small for two blocks must not raise its own limit.
            return new Split(block, cuts, rest < 2 * fewest ? fewest : rest);
        }
    }
}
