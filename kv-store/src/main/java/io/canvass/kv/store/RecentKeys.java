package io.canvass.kv.store;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.canvass.kv.store.model.KeyState;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.raft.core.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Caches the newest state of recently used keys, including their absence, to save RocksDB lookups. Thread-safe.
 *
 * <p>Records live in one ring buffer, where new ones overwrite the oldest. The cache therefore has a fixed limit and gives the
 * garbage collector no work. A hash table holds their positions, with at most one per key.
 *
 * <p>Every record is valid at {@link #revision}. The apply thread maintains this invariant by passing in each batch, and a
 * reader may add only what it read at that revision.
 */
final class RecentKeys {
    static final int MAX_BYTES = 4 << 20;
    /** For a larger value, only its size and the key's state are cached. */
    static final int MAX_VALUE_BYTES = 4096;
    /**
     * The limit until a reader asks for the value. Each write needs its key's state, and a few thousand large values
     * that are never read would evict all states.
     */
    static final int MAX_UNREAD_VALUE_BYTES = 1024;

    /** A revision that no reader has, so that none can add a record. */
    static final long SUSPENDED = -2;

    /** A length that the cache cannot tell. */
    static final int UNKNOWN = -1;

    private static final int FIRST_BYTES = 16 << 10;
    private static final int GROWTH = 16;
    private static final int BYTES_PER_SLOT = 64;
    private static final int SLOTS_PER_BUCKET = 4;
    private static final int NONE = -1;

    // A record holds the key's length, the value's length, the revision from which the record is valid, the length of the
    // stored version, the key state, the key and the value. If the value is left out, its length is stored as a complement, which
    // is negative.
    private static final int VALUE_LENGTH = 4;
    private static final int SINCE = 8;
    private static final int STORED_LENGTH = 16;
    private static final int STATE = 20;
    private static final int KEY = STATE + KeyState.BYTES;

    private final ReentrantLock lock = new ReentrantLock();
    private final int maxBytes;
    private ByteBuffer ring = ByteBuffer.allocate(FIRST_BYTES);
    private long[] slots = new long[FIRST_BYTES / BYTES_PER_SLOT];
    /** Positions in the ring buffer only increase. They start high, so that an unused slot looks like an overwritten record. */
    private long end = 2L * FIRST_BYTES;

    private long revision = NONE;

    /** @param maxBytes a power of two */
    RecentKeys(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** The key's newest state, or null if it is not cached. Only the apply thread may rely on the result. */
    @Nullable KeyState state(byte[] key) {
        lock.lock();
        try {
            int at = find(key);
            return at == NONE ? null : stateAt(at);
        } finally {
            lock.unlock();
        }
    }

    /**
     * The length of the key's newest record in {@code versions}, or {@link #UNKNOWN}. Only the apply thread may rely on the result.
     *
     * @param compacted the record of a deletion up to this revision may be gone
     */
    int storedBytes(byte[] key, long compacted) {
        lock.lock();
        try {
            int at = find(key);
            boolean known = at != NONE && (ring.getLong(at + SINCE) > compacted || stateAt(at).exists());
            return known ? ring.getInt(at + STORED_LENGTH) : UNKNOWN;
        } finally {
            lock.unlock();
        }
    }

    /** The key at the given revision; empty if the cache cannot tell. */
    Optional<KvReader.Lookup> get(Bytes key, long wanted) {
        if (!lockForReader()) {
            return Optional.empty();
        }
        try {
            return lookUp(key, wanted);
        } finally {
            lock.unlock();
        }
    }

    /** The size of the key's newest value, or 0 if it has none; empty if the cache cannot tell. */
    Optional<Integer> valueBytes(Bytes key) {
        if (!lockForReader()) {
            return Optional.empty();
        }
        try {
            int at = find(key.array());
            if (at == NONE) {
                return Optional.empty();
            }
            int length = ring.getInt(at + VALUE_LENGTH);
            return Optional.of(length < 0 ? ~length : length);
        } finally {
            lock.unlock();
        }
    }

    /**
     * A virtual thread does without the cache instead of waiting for it. After a wait it would continue only after all
     * other runnable virtual threads, and the apply thread would wait behind it.
     */
    private boolean lockForReader() {
        if (Thread.currentThread().isVirtual()) {
            return lock.tryLock();
        }
        lock.lock();
        return true;
    }

    private Optional<KvReader.Lookup> lookUp(Bytes key, long wanted) {
        int at = find(key.array());
        if (at == NONE || wanted > revision || wanted < ring.getLong(at + SINCE) || ring.getInt(at + VALUE_LENGTH) < 0) {
            return Optional.empty();
        }
        KeyState state = stateAt(at);
        if (!state.exists()) {
            return Optional.of(new KvReader.Lookup(wanted, Optional.empty()));
        }
        int from = at + KEY + key.size();
        Bytes value = Bytes.wrap(Arrays.copyOfRange(ring.array(), from, from + ring.getInt(at + VALUE_LENGTH)));
        return Optional.of(new KvReader.Lookup(wanted, Optional.of(
                new StoredValue(key, value, state.createRevision(), state.modRevision(), state.version(), state.lease()))));
    }

    /** Records a batch that was just written to the database. */
    void applied(Map<byte[], ApplyBatch.PendingKey> keys, long reached) {
        lock.lock();
        try {
            revision = reached;
            keys.forEach((key, written) -> put(key, written.state(), written.value(), written.storedBytes(), false));
        } catch (RuntimeException | Error e) {
            // The remaining keys would keep their old values, for example if the cache had no memory to grow.
            Arrays.fill(slots, 0);
            throw e;
        } finally {
            lock.unlock();
        }
    }

    /** Forgets all records, for a batch that changed keys outside the order of revisions. */
    void clear(long reached) {
        lock.lock();
        try {
            revision = reached;
            Arrays.fill(slots, 0);
        } finally {
            lock.unlock();
        }
    }

    /** Records what a reader found, unless a batch was applied meanwhile. */
    void read(Bytes key, KvReader.Lookup lookup) {
        if (lockForReader()) {
            try {
                remember(key, lookup);
            } finally {
                lock.unlock();
            }
        }
    }

    private void remember(Bytes key, KvReader.Lookup lookup) {
        if (revision != NONE && revision != lookup.revision()) {
            return;
        }
        revision = lookup.revision();
        lookup.value().ifPresentOrElse(
                found -> put(
                        key.array(),
                        new KeyState(found.createRevision(), found.modRevision(), found.version(), found.lease()),
                        UnsafeByteOperations.unsafeWrap(found.value().array()),
                        UNKNOWN,
                        true),
                () -> put(key.array(), KeyState.ABSENT, ByteString.EMPTY, UNKNOWN, true));
    }

    private void put(byte[] key, KeyState state, ByteString value, int storedBytes, boolean byReader) {
        if (key.length > MAX_VALUE_BYTES) {
            return;
        }
        int at = find(key);
        int room = at == NONE ? 0 : Math.max(0, ring.getInt(at + VALUE_LENGTH));
        boolean wasRead = byReader || room > MAX_UNREAD_VALUE_BYTES;
        int length = value.size() <= (wasRead ? MAX_VALUE_BYTES : MAX_UNREAD_VALUE_BYTES) ? value.size() : ~value.size();
        if (at == NONE || room < length) {
            long position = allocate(KEY + key.length + Math.max(0, length));
            slots[slotFor(key)] = position;
            at = offset(position);
        }
        ring.position(at)
                .putInt(key.length)
                .putInt(length)
                .putLong(revision)
                .putInt(storedBytes)
                .putLong(state.createRevision())
                .putLong(state.modRevision())
                .putLong(state.version())
                .putLong(state.lease())
                .put(key);
        if (length >= 0) {
            value.copyTo(ring);
        }
    }

    private long allocate(int bytes) {
        if (offset(end) + bytes >= ring.capacity()) {
            if (ring.capacity() < maxBytes) {
                // Start again with a larger, empty cache. A small store never pays for the full size.
                int capacity = Math.min(maxBytes, ring.capacity() * GROWTH);
                slots = new long[capacity / BYTES_PER_SLOT];
                ring = ByteBuffer.allocate(capacity);
                end = 2L * capacity;
            } else {
                end += ring.capacity() - offset(end);
            }
        }
        end += bytes;
        return end - bytes;
    }

    private int find(byte[] key) {
        long position = slots[slotFor(key)];
        return holds(position, key) ? offset(position) : NONE;
    }

    /** The slot that holds the key, or else the oldest slot of its bucket. */
    private int slotFor(byte[] key) {
        int first = (int) ((Arrays.hashCode(key) * 0x9e3779b97f4a7c15L) >>> 40) & (slots.length - SLOTS_PER_BUCKET);
        int oldest = first;
        for (int slot = first; slot < first + SLOTS_PER_BUCKET; slot++) {
            if (holds(slots[slot], key)) {
                return slot;
            }
            oldest = slots[slot] < slots[oldest] ? slot : oldest;
        }
        return oldest;
    }

    private boolean holds(long position, byte[] key) {
        int at = offset(position);
        return end - position <= ring.capacity()
                && ring.getInt(at) == key.length
                && Arrays.equals(ring.array(), at + KEY, at + KEY + key.length, key, 0, key.length);
    }

    private int offset(long position) {
        return (int) (position & (ring.capacity() - 1));
    }

    private KeyState stateAt(int at) {
        ring.position(at + STATE);
        return new KeyState(ring.getLong(), ring.getLong(), ring.getLong(), ring.getLong());
    }
}
