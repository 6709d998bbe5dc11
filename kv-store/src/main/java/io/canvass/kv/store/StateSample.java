package io.canvass.kv.store;

/**
 * The state hash after one log entry.
 *
 * @param index the entry's log index
 * @param hash the {@link HashChain} value, which is the same on all replicas at this index
 */
public record StateSample(long index, long hash) {}
