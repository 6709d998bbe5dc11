package io.canvass.raft.script;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.canvass.raft.core.Entry;
import io.canvass.raft.core.LogPosition;
import io.canvass.raft.runtime.StateMachine;

/**
 * A state machine whose only state is the last applied index. It survives restarts. A checkpoint is an empty file named
 * after the index.
 */
final class ScriptedMachine implements StateMachine<Long> {
    private final ScriptCluster cluster;
    private final ScriptedStore store;
    private Gate compaction = new Gate();
    private Gate switching = new Gate();
    private Gate switched = new Gate();
    private long applied;
    /** Whether the state has been flushed. Until the first flush, a crash loses all of the state. */
    private boolean durable;
    private long compactTo;

    ScriptedMachine(ScriptCluster cluster, ScriptedStore store) {
        this.cluster = cluster;
        this.store = store;
    }

    void crash() {
        applied = durable ? applied : 0;
        compaction = new Gate();
        switching = new Gate();
        switched = new Gate();
    }

    /** Reports the state as durable up to this index, even if that is too high. */
    void compact(long upTo) {
        if (!compaction.isAwaited()) {
            throw new ScriptException("nothing was written since the last compaction");
        }
        compactTo = upTo;
        compaction.open();
    }

    /** Blocks an installation before it replaces the state. */
    Gate switching() {
        return switching;
    }

    /** Blocks an installation after it replaces the state. */
    Gate switched() {
        return switched;
    }

    @Override
    public long appliedIndex() {
        return applied;
    }

    @Override
    public List<Long> apply(List<Entry> entries) {
        if (entries.getFirst().index() != applied + 1) {
            throw new IllegalStateException(entries.getFirst() + " is applied after " + applied);
        }
        applied = entries.getLast().index();
        return entries.stream().map(Entry::index).toList();
    }

    /** The flush before a compaction waits for {@link #compact}. */
    @Override
    public long flush() {
        boolean compacts = ScriptedProcess.isOn("raft-compactor");
        if (compacts) {
            compaction.await();
        }
        durable = true;
        return compacts ? compactTo : applied;
    }

    @Override
    public void checkpoint(Path directory) {
        List<Entry> log = store.disk().log().subList(0, (int) applied);
        cluster.keepSnapshot(new LogPosition(log.getLast().epoch(), applied), log);
        try {
            Files.createFile(directory.resolve(Long.toString(applied)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void install(Path directory) {
        long index;
        try (Stream<Path> files = Files.list(directory)) {
            index = Long.parseLong(files.findFirst().orElseThrow().getFileName().toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        switching.await();
        applied = index;
        durable = true;
        switched.await();
    }

    @Override
    public void close() {}
}
