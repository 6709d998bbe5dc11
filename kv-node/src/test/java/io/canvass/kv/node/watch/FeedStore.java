package io.canvass.kv.node.watch;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.store.KvStore;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Compact;
import io.canvass.proto.kv.v1.Delete;
import io.canvass.proto.kv.v1.DeleteRange;
import io.canvass.proto.kv.v1.KeyRange;
import io.canvass.proto.kv.v1.LockAcquire;
import io.canvass.proto.kv.v1.LockSpace;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import org.springframework.util.unit.DataSize;

/** A real store with helpers for writing to it. */
final class FeedStore implements AutoCloseable {
    private static final long EPOCH = 3;
    private static final long TIME_MILLIS = 1_700_000_000_000L;

    private final KvStore store;

    FeedStore(Path directory) {
        store = KvStore.open(directory);
    }

    KvStore store() {
        return store;
    }

    /** Applies a command and returns the new revision. */
    long apply(Command command) {
        Entry entry = new Entry(
                store.state().appliedIndex() + 1, EPOCH, EntryKind.COMMAND, TIME_MILLIS,
                Bytes.wrap(command.toByteArray()));
        Result result = store.apply(List.of(entry)).getFirst();
        if (result.hasRefused()) {
            throw new IllegalStateException("Refused: " + result);
        }
        return store.revision();
    }

    long put(String key, String value) {
        return apply(Command.newBuilder().setPut(putOf(key, value)).build());
    }

    long delete(String key) {
        return apply(Command.newBuilder().setDelete(Delete.newBuilder().setKey(ByteString.copyFromUtf8(key))).build());
    }

    /** Writes all keys in one revision. */
    long putAll(Stream<String> keys, String value) {
        Txn.Builder txn = Txn.newBuilder();
        keys.forEach(key -> txn.addThen(Operation.newBuilder().setPut(putOf(key, value))));
        return apply(Command.newBuilder().setTxn(txn).build());
    }

    /** Writes each key in a revision of its own, with one batch of the log. */
    void putEach(Stream<String> keys, String value) {
        AtomicLong index = new AtomicLong(store.state().appliedIndex());
        store.apply(keys.map(key -> Bytes.wrap(Command.newBuilder().setPut(putOf(key, value)).build().toByteArray()))
                .map(command -> new Entry(index.incrementAndGet(), EPOCH, EntryKind.COMMAND, TIME_MILLIS, command))
                .toList());
    }

    /** Deletes the keys from {@code start} to before {@code end} in one revision. */
    long deleteRange(String start, String end) {
        KeyRange.Builder range = KeyRange.newBuilder().setStart(ByteString.copyFromUtf8(start)).setEnd(ByteString.copyFromUtf8(end));
        return apply(Command.newBuilder().setDeleteRange(DeleteRange.newBuilder().setRange(range)).build());
    }

    long compact(long revision) {
        return apply(Command.newBuilder().setCompact(Compact.newBuilder().setRevision(revision)).build());
    }

    long compactAutomatically(long revision) {
        return apply(Command.newBuilder().setCompact(Compact.newBuilder().setRevision(revision).setAutomatic(true)).build());
    }

    long acquire(String lock, String owner) {
        return apply(Command.newBuilder()
                .setLockAcquire(LockAcquire.newBuilder()
                        .setSpace(LockSpace.LOCK)
                        .setName(ByteString.copyFromUtf8(lock))
                        .setOwner(ByteString.copyFromUtf8(owner))
                        .setTtlMillis(60_000)
                        .setWait(true))
                .build());
    }

    private static Put putOf(String key, String value) {
        return Put.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }

    @Override
    public void close() {
        store.close();
    }

    static KvProperties.Watch limits(int maxStreams, long bufferBytes, int bufferRevisions, long totalBytes) {
        return new KvProperties.Watch(
                maxStreams, DataSize.ofBytes(bufferBytes), bufferRevisions, DataSize.ofBytes(totalBytes),
                Duration.ofSeconds(15), Duration.ofMinutes(10));
    }
}
