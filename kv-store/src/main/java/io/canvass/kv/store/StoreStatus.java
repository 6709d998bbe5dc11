package io.canvass.kv.store;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.canvass.kv.store.model.DamagedStateException;
import io.canvass.kv.store.model.StoreException;
import org.rocksdb.RocksDBException;

/**
 * Tracks whether the store is usable. Damage blocks reads and writes. A failed write blocks further writes, because the
 * in-memory state is then unknown. Thread-safe.
 */
final class StoreStatus {
    private final DamageMark damage;
    private volatile Optional<String> failure = Optional.empty();

    /** @throws DamagedStateException if an earlier run marked the state as corrupt */
    StoreStatus(Path root) {
        damage = new DamageMark(root);
        damage.requireAbsent();
    }

    boolean isSound() {
        return failure.isEmpty() && damage.finding().isEmpty();
    }

    /** @throws DamagedStateException if damage was found */
    void requireReadable() {
        damage.requireNone();
    }

    /** @throws StoreException if a write failed, or damage was found */
    void requireWritable() {
        requireReadable();
        if (failure.isPresent()) {
            throw new StoreException(failure.get());
        }
    }

    /** Runs the operation, and marks the state as damaged if it finds corruption. */
    <T> T watch(Supplier<T> use) {
        try {
            return use.get();
        } catch (DamagedStateException e) {
            found(String.valueOf(e.getMessage()));
            throw e;
        }
    }

    /** @param what a sentence for the operator */
    void found(String what) {
        damage.found(what);
    }

    Optional<String> damage() {
        return damage.finding();
    }

    void onDamage(Consumer<String> listener) {
        damage.listen(listener);
    }

    /** Refuses further writes, unless they are refused already. */
    void refuseWrites(String why) {
        if (isSound()) {
            failure = Optional.of(why);
        }
    }

    /** Returns the exception to throw for a failed write, after which no further write may run. */
    StoreException failed(String what, Exception cause) {
        if (cause instanceof RocksDBException e && Database.isDamage(e)) {
            return new DamagedStateException(what + ": " + e.getMessage() + ".", e);
        }
        String sentence = what + ": " + cause.getMessage() + ". The state store takes no more writes. Check the"
                + " disk, its free space and its inodes (df -i), and restart the node, which replays its log.";
        failure = Optional.of(sentence);
        return new StoreException(sentence, cause);
    }
}
