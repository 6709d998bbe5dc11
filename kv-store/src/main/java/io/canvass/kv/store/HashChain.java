package io.canvass.kv.store;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

import io.canvass.kv.store.model.KeyState;

/**
 * A running hash over all changes, which replicas compare to detect divergence. It is fast but not cryptographic. It
 * does not depend on the storage layout, so replicas with different formats agree.
 */
final class HashChain {
    private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private HashChain() {}

    static long put(long hash, byte[] key, KeyState state, byte[] record, int valueOffset) {
        long next = bytes(word(hash, 1), key, 0, key.length);
        next = word(next, state.createRevision());
        next = word(next, state.modRevision());
        next = word(next, state.version());
        next = word(next, state.lease());
        return bytes(next, record, valueOffset, record.length - valueOffset);
    }

    static long delete(long hash, byte[] key, long revision) {
        return word(bytes(word(hash, 2), key, 0, key.length), revision);
    }

    static long raise(long hash, long revision) {
        return word(word(hash, 3), revision);
    }

    /** Hashes an event that changes no key. */
    static long event(long hash, Event event, byte[] name, long one, long other) {
        return word(word(bytes(word(hash, event.code), name, 0, name.length), one), other);
    }

    /** Event codes are part of the hash and must never change. Codes 1 to 3 are put, delete and revision raise. */
    enum Event {
        RECEIPT_KEPT(4),
        RECEIPT_DROPPED(5),
        LEASE_GRANTED(6),
        LEASE_RENEWED(7),
        LEASE_ENDING(8),
        LEASE_ENDED(9),
        TICKET_MADE(10),
        TICKET_REMOVED(11),
        COMPACTED(12),
        ROLE_PUT(13),
        ROLE_DELETED(14),
        PRINCIPAL_PUT(15),
        PRINCIPAL_DELETED(16),
        ENTRY_REFUSED(17),
        CLAIMS_CHANGED(18),
        SERIES_RENEWED(19),
        LARGE_RESULT_DROPPED(20),
        MIGRATION_CHANGED(21),
        AUTH_REQUIRED(30),
        AUTHORED(31),
        EMPTY_START(32);

        private final int code;

        Event(int code) {
            this.code = code;
        }
    }

    /** Hashes the length first, so that different splits of the same bytes give different input. */
    private static long bytes(long hash, byte[] array, int offset, int length) {
        long next = word(hash, length);
        int at = offset;
        int end = offset + length;
        for (; end - at >= Long.BYTES; at += Long.BYTES) {
            next = word(next, (long) LONG.get(array, at));
        }
        long rest = 0;
        for (; at < end; at++) {
            rest = (rest << Byte.SIZE) | (array[at] & 0xff);
        }
        return word(next, rest);
    }

    /** Invertible in either argument, so a single differing word always changes the hash. */
    private static long word(long hash, long word) {
        long next = (hash ^ word) * MULTIPLIER;
        return next ^ (next >>> 32);
    }
}
