package io.canvass.embedding;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import io.canvass.raft.runtime.StateMachine;

/** Counts commands in memory, so each start replays the whole log. */
final class Counter implements StateMachine<Integer> {
    private volatile long appliedIndex;
    private volatile int commands;

    int commands() {
        return commands;
    }

    @Override
    public long appliedIndex() {
        return appliedIndex;
    }

    @Override
    public List<Integer> apply(List<Entry> entries) {
        List<Integer> results = new ArrayList<>();
        int count = commands;
        for (Entry entry : entries) {
            if (entry.kind() == EntryKind.COMMAND) {
                count++;
            }
            results.add(count);
        }
        commands = count;
        appliedIndex = entries.getLast().index();
        return results;
    }

    @Override
    public long flush() {
        return appliedIndex;
    }

    @Override
    public void checkpoint(Path directory) {
        throw new UnsupportedOperationException("These replicas keep their whole log");
    }

    @Override
    public void install(Path directory) {
        throw new UnsupportedOperationException("These replicas keep their whole log");
    }

    @Override
    public void close() {}
}
