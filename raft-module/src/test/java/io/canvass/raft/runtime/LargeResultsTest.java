package io.canvass.raft.runtime;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import io.canvass.raft.storage.RaftStore;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** A state machine builds large results only for waiting callers, and only a few at a time. */
class LargeResultsTest {
    /** Applies at most two entries per call, and builds a result only if a caller waits for it. */
    private static final class FrugalMachine implements StateMachine<String> {
        private final List<Integer> calls = new ArrayList<>();

        @Override
        public long appliedIndex() {
            return 0;
        }

        @Override
        public List<String> apply(List<Entry> entries) {
            throw new AssertionError("The replica must say which results are awaited");
        }

        @Override
        public List<String> apply(List<Entry> entries, LongPredicate awaited) {
            List<String> results = new ArrayList<>();
            for (Entry entry : entries.subList(0, Math.min(2, entries.size()))) {
                results.add(awaited.test(entry.index()) ? "result of " + entry.index() : "not built");
            }
            calls.add(results.size());
            return results;
        }

        @Override
        public long flush() {
            return 0;
        }

        @Override
        public void checkpoint(Path directory) {}

        @Override
        public void install(Path directory) {}

        @Override
        public void close() {}
    }

    @Test
    void resultsAreBuiltOnlyForCallersAndDeliveredInParts() throws Exception {
        FrugalMachine machine = new FrugalMachine();
        RaftStore unread = (RaftStore) Proxy.newProxyInstance(
                RaftStore.class.getClassLoader(), new Class<?>[] {RaftStore.class}, (store, method, arguments) -> {
                    throw new AssertionError("Entries in memory are not read from the store");
                });
        Inbox inbox = new Inbox();
        Applier<String> applier = new Applier<>(machine, unread, inbox, 0, RaftListener.NONE, Host.SYSTEM);
        CompletableFuture<Applied<String>> second = new CompletableFuture<>();
        CompletableFuture<Applied<String>> fifth = new CompletableFuture<>();
        applier.await(2, 1, second);
        applier.await(5, 1, fifth);
        List<Entry> entries = new ArrayList<>();
        for (long index = 1; index <= 5; index++) {
            entries.add(new Entry(index, 1, EntryKind.COMMAND, 0, Bytes.ofUtf8("c" + index)));
        }
        applier.submit(1, 5, entries);
        Thread thread = Thread.ofPlatform().start(applier);

        assertThat(second.get(1, TimeUnit.MINUTES).result()).isEqualTo("result of 2");
        assertThat(fifth.get(1, TimeUnit.MINUTES).result()).isEqualTo("result of 5");
        applier.close();
        thread.join();
        assertThat(machine.calls).containsExactly(2, 2, 1);
        assertThat(applier.appliedIndex()).isEqualTo(5);
    }
}
