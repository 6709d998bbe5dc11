package io.canvass.raft.runtime;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.LogBase;
import io.canvass.raft.core.StoredState;
import io.canvass.raft.storage.RaftStore;
import io.canvass.raft.storage.StorageIdentity;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Real nodes whose disks take longer than an election timeout. */
@Tag("full")
class SlowDiskTest {
    private static final Duration THREE_TIMEOUTS = Duration.ofNanos(3 * LocalGroup.STEADY_NANOS);

    @TempDir
    Path directory;

    /** A store whose writes block while the test holds the lock. */
    private record Stalled(RaftStore store, ReentrantLock disk) implements RaftStore {
        @Override
        public StorageIdentity identity() {
            return store.identity();
        }

        @Override
        public Configuration bootstrap() {
            return store.bootstrap();
        }

        @Override
        public boolean formed() {
            return store.formed();
        }

        @Override
        public StoredState recovered(long appliedIndex) {
            return store.recovered(appliedIndex);
        }

        @Override
        public void write(List<Effect.Persist> batch) {
            disk.lock();
            try {
                store.write(batch);
            } finally {
                disk.unlock();
            }
        }

        @Override
        public void installing(LogBase base) {
            store.installing(base);
        }

        @Override
        public long sizeBytes() {
            return store.sizeBytes();
        }

        @Override
        public void close() {
            store.close();
        }

        @Override
        public List<Entry> read(long from, long to, int maxBytes) {
            return store.read(from, to, maxBytes);
        }
    }

    @Test
    void theLeaderStaysWhileTheDisksOfAllOthersAreBusyAndThenTheWriteIsConfirmed() {
        try (LocalGroup group = new LocalGroup(directory, 3, LocalGroup.STEADY_NANOS)) {
            Map<String, ReentrantLock> disks = new HashMap<>();
            for (String id : group.ids()) {
                ReentrantLock disk = new ReentrantLock();
                disks.put(id, disk);
                group.start(id, store -> new Stalled(store, disk), settings -> settings);
            }
            String leader = group.awaitLeader();
            long epoch = group.node(leader).status().epoch();
            disks.remove(leader);
            group.expectTimeouts();

            disks.values().forEach(ReentrantLock::lock);
            CompletableFuture<Applied<Integer>> written = group.node(leader).propose(Bytes.ofUtf8("x"));
            try {
                await().pollDelay(THREE_TIMEOUTS).until(() -> true);
                assertThat(written).isNotDone();
                assertThat(group.node(leader).status().leads()).isTrue();
            } finally {
                disks.values().forEach(ReentrantLock::unlock);
            }

            assertThat(written).succeedsWithin(LocalGroup.PATIENCE);
            assertThat(group.node(leader).status().epoch()).isEqualTo(epoch);
        }
    }
}
