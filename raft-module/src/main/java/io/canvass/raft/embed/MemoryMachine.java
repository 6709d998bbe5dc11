package io.canvass.raft.embed;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import io.canvass.raft.runtime.StateMachine;
import org.jspecify.annotations.Nullable;

/** Runs a {@link ReplicatedState} and keeps its snapshot in one file: the applied index in eight bytes, then the state. */
final class MemoryMachine implements StateMachine<Bytes> {
    static final String FILE = "state";

    private final ReplicatedState state;
    private final CheckedFile saved;
    /**
     * Held while the file is written, so that a slow flush cannot overwrite a newer, installed snapshot. Acquire it
     * before locking {@code this}.
     */
    private final Object fileLock = new Object();

    private long appliedIndex;

    MemoryMachine(ReplicatedState state, Path directory) {
        this.state = state;
        this.saved = fileIn(directory);
        if (saved.exists()) {
            restore(saved.read());
        }
    }

    synchronized <T extends @Nullable Object> T read(Supplier<T> query) {
        return query.get();
    }

    @Override
    public synchronized long appliedIndex() {
        return appliedIndex;
    }

    @Override
    public List<Bytes> apply(List<Entry> entries) {
        return apply(entries, _ -> true);
    }

    @Override
    public synchronized List<Bytes> apply(List<Entry> entries, LongPredicate awaited) {
        List<Bytes> results = new ArrayList<>(entries.size());
        for (Entry entry : entries) {
            // If applying a command throws, the state may be partly changed and must not be saved as a snapshot.
            appliedIndex = -1;
            Bytes result = entry.kind() == EntryKind.COMMAND ? Bytes.wrap(state.apply(entry.data().array())) : Bytes.EMPTY;
            results.add(awaited.test(entry.index()) ? result : Bytes.EMPTY);
            appliedIndex = entry.index();
        }
        return results;
    }

    @Override
    public long flush() {
        synchronized (fileLock) {
            byte[] snapshot = snapshot();
            saved.write(snapshot);
            return ByteBuffer.wrap(snapshot).getLong();
        }
    }

    @Override
    public void checkpoint(Path directory) {
        fileIn(directory).write(snapshot());
    }

    @Override
    public void install(Path directory) {
        synchronized (fileLock) {
            byte[] snapshot = fileIn(directory).read();
            saved.write(snapshot);
            restore(snapshot);
        }
    }

    @Override
    public void close() {}

    private synchronized byte[] snapshot() {
        if (appliedIndex < 0) {
            throw new IllegalStateException("Cannot save the state, because an earlier call to apply() or"
                    + " restore() threw an exception");
        }
        byte[] bytes = state.snapshot();
        return ByteBuffer.allocate(Long.BYTES + bytes.length).putLong(appliedIndex).put(bytes).array();
    }

    private synchronized void restore(byte[] snapshot) {
        appliedIndex = -1;
        state.restore(Arrays.copyOfRange(snapshot, Long.BYTES, snapshot.length));
        appliedIndex = ByteBuffer.wrap(snapshot).getLong();
    }

    private static CheckedFile fileIn(Path directory) {
        return new CheckedFile(directory.resolve(FILE));
    }
}
