package io.canvass.kv.store.model;

/**
 * Identifies a lock or election. The array must not be modified.
 *
 * @param space the number of a {@link io.canvass.proto.kv.v1.LockSpace}
 */
public @SuppressWarnings("ArrayRecordComponent") // Never compared.
record LockName(byte space, byte[] name) {}
