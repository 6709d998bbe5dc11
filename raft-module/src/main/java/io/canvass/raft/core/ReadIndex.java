package io.canvass.raft.core;

/**
 * A leader's answer to a follower's read, for an application that carries it in a message of its own.
 *
 * @param index the read waits for this entry. If it is above the commit index, the leader has synced and announced it
 */
public record ReadIndex(long epoch, long commitIndex, long index) {}
