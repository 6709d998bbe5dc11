package io.canvass.kv.node.replication;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongPredicate;

import io.canvass.kv.store.KvStore;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Entry;
import io.canvass.raft.runtime.StateMachine;

/**
 * The store as the replica drives it, with every entry and snapshot reported to {@link WriteFates}. It builds the result of a
 * forwarded write only while the request waits, and that request has reserved {@link ResultMemory} for it.
 */
public record ObservedStore(KvStore store, WriteFates<Result> fates) implements StateMachine<Result> {
    @Override
    public List<Result> apply(List<Entry> entries) {
        return reported(entries, store.apply(entries));
    }

    @Override
    public List<Result> apply(List<Entry> entries, LongPredicate awaited) {
        LongPredicate forwarded = index -> fates.awaits(entries.get(Math.toIntExact(index - entries.getFirst().index())));
        return reported(entries, store.apply(entries, awaited.or(forwarded)));
    }

    private List<Result> reported(List<Entry> entries, List<Result> results) {
        for (int i = 0; i < results.size(); i++) {
            fates.applied(entries.get(i), results.get(i));
        }
        return results;
    }

    /** A forwarded write counts, because its client may next read it on this node. */
    @Override
    public boolean hasWaiters() {
        return fates.hasAttempts() || store.hasWaiters();
    }

    @Override
    public void install(Path directory) {
        store.install(directory);
        fates.installed(store.state().appliedEpoch());
    }

    @Override
    public long appliedIndex() {
        return store.appliedIndex();
    }

    @Override
    public long timeMillis() {
        return store.timeMillis();
    }

    @Override
    public long flush() {
        return store.flush();
    }

    @Override
    public void checkpoint(Path directory) {
        store.checkpoint(directory);
    }

    @Override
    public void verify(Path copy) {
        store.verify(copy);
    }

    @Override
    public void admitSnapshot(long bytes) throws IOException {
        store.admitSnapshot(bytes);
    }

    @Override
    public void close() {
        store.close();
    }
}
