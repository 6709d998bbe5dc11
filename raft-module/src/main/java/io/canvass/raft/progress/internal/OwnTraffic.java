package io.canvass.raft.progress.internal;

/**
 * What a replica has sent since its start because it led.
 *
 * @param entryBytes the entries that it has sent
 * @param lastIndex the end of its log
 * @param arrivedIndex how far every peer that follows its log has acknowledged it
 * @param snapshotBytes the chunks of snapshots that were acknowledged
 * @param chunkBytes the most that one chunk holds, if any is on its way; otherwise 0
 */
public record OwnTraffic(long entryBytes, long lastIndex, long arrivedIndex, long snapshotBytes, long chunkBytes) {}
