package io.canvass.kv.store;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.FeedPage;
import io.canvass.kv.store.KvQueries.FeedPosition;
import io.canvass.kv.store.KvQueries.RevisionChanges;
import io.canvass.kv.store.model.StoreState;
import io.canvass.proto.kv.v1.Command;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Entry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("gate")
class BatchChangesTest implements StoreObserver {
    private static final List<Bytes> KEYS = List.of(Bytes.ofUtf8("a"), Bytes.ofUtf8("ab"), Bytes.ofUtf8("b"));

    private final List<Change> compared = new ArrayList<>();
    private List<RevisionChanges> offered = List.of();
    private long offeredAfter;

    @Test
    void anOfferedBatchIsWhatTheFeedHas(@TempDir Path directory) {
        Random random = new Random(1);
        Iterator<Command> commands = RandomCommands.any(KEYS).sampleStream().iterator();
        try (KvStore store = KvStore.open(directory, TestLog.SMALL)) {
            store.observe(this);
            for (long index = 1; index < 5000; ) {
                List<Entry> batch = new ArrayList<>();
                for (int left = random.nextInt(1, 6); left > 0; left--, index++) {
                    batch.add(TestLog.later(index, index * 1000, commands.next()));
                }
                offered = List.of();
                index -= batch.size() - store.apply(batch, _ -> false).size();
                if (!offered.isEmpty()) {
                    compareWithFeed(store);
                }
            }
        }
        assertThat(compared).hasAtLeastOneElementOfType(Change.Put.class)
                .hasAtLeastOneElementOfType(Change.Delete.class)
                .hasAtLeastOneElementOfType(Change.Lock.class);
    }

    private void compareWithFeed(KvStore store) {
        FeedPage page = store.queries()
                .retainedChanges(FeedPosition.at(offeredAfter + 1), 1000, 1 << 20, KvQueries.Previous.WITHOUT);
        assertThat(offered).isEqualTo(page.revisions());
        assertThat(offered.getLast().revision()).isEqualTo(page.through());
        offered.forEach(revision -> compared.addAll(revision.changes()));
    }

    @Override
    public void changed(long afterRevision, Supplier<List<RevisionChanges>> revisions) {
        offeredAfter = afterRevision;
        offered = revisions.get();
    }

    @Override
    public void applied(StoreState state, List<LeaseChange> leaseChanges) {}

    @Override
    public void installed(StoreState state) {}
}
