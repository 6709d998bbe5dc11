package io.canvass.raft.core;

/**
 * The election state that must survive a crash. It is made durable before any message that depends on it is sent.
 *
 * @param epoch never decreases
 * @param vote the replica voted for in this epoch, or {@link ReplicaKey#NONE}; pre-votes are not recorded
 * @param leader the known leader of this epoch, or {@link ReplicaKey#NONE}. After a restart it is only a hint, except
 *     that a replica that is itself the stored leader starts as Resigned
 */
public record HardState(long epoch, ReplicaKey vote, ReplicaKey leader) {
    public static final HardState INITIAL = new HardState(0, ReplicaKey.NONE, ReplicaKey.NONE);

    public HardState {
        if (epoch < 0) {
            throw new IllegalArgumentException("An epoch must not be negative: " + epoch);
        }
    }
}
