package io.canvass.raft.runtime;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import io.canvass.raft.storage.RaftStore;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Committed entries that have to be read from the store again, because too many entries are already queued in memory. */
class ApplyBacklogTest {
    private static final int ENTRIES = 3000;

    private final List<Integer> reads = new ArrayList<>();

    private final RaftStore store = (RaftStore) Proxy.newProxyInstance(
            RaftStore.class.getClassLoader(), new Class<?>[] {RaftStore.class}, (proxy, method, arguments) -> {
                assertThat(method.getName()).isEqualTo("read");
                return read((long) arguments[0], (long) arguments[1]);
            });

    private List<Entry> read(long from, long to) {
        List<Entry> entries = new ArrayList<>();
        for (long index = from; index <= to; index++) {
            entries.add(new Entry(index, 1, EntryKind.COMMAND, 0, Bytes.ofUtf8("c" + index)));
        }
        reads.add(entries.size());
        return entries;
    }

    @Test
    void adjacentRangesAreMergedAndReadInWholeChunks() throws Exception {
        RecordingMachine machine = new RecordingMachine();
        Applier<Integer> applier =
                new Applier<>(machine, store, new Inbox(), 0, RaftListener.NONE, Host.SYSTEM);
        CompletableFuture<Long> last = new CompletableFuture<>();
        applier.awaitRead(ENTRIES, last);
        for (long index = 1; index <= ENTRIES; index++) {
            applier.submit(index, index, List.of());
        }
        assertThat(applier.waiting().ranges()).isEqualTo(1);

        Thread thread = Thread.ofPlatform().start(applier);
        last.get(1, TimeUnit.MINUTES);
        applier.close();
        thread.join();

        assertThat(reads).containsExactly(1024, 1024, 952);
        assertThat(machine.commands()).hasSize(ENTRIES);
    }
}
