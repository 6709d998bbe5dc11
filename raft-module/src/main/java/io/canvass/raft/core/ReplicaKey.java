package io.canvass.raft.core;

import java.util.Objects;
import java.util.UUID;

/**
 * Identifies a replica by its node ID and a random ID written when its data directory was formatted. A node with a new
 * disk is a different replica: it has lost its log and its vote, so it could otherwise vote twice.
 *
 * @param nodeId the node's configured name; empty only in {@link #NONE}
 * @param directoryId the ID of its data directory, or {@link #UNASSIGNED} if unknown
 */
public record ReplicaKey(String nodeId, UUID directoryId) {
    /** Placeholder for an unknown directory ID. */
    public static final UUID UNASSIGNED = new UUID(0, 0);

    /** Placeholder for "no vote" or "no known leader". */
    public static final ReplicaKey NONE = new ReplicaKey("", UNASSIGNED);

    public ReplicaKey {
        Objects.requireNonNull(nodeId);
        Objects.requireNonNull(directoryId);
        if (nodeId.isEmpty() && !directoryId.equals(UNASSIGNED)) {
            throw new IllegalArgumentException("A replica key with a directory id must also have a node id. Directory id: "
                    + directoryId);
        }
    }

    /** Returns a key with an unassigned directory ID. */
    public static ReplicaKey ofNode(String nodeId) {
        return new ReplicaKey(nodeId, UNASSIGNED);
    }

    public boolean isNone() {
        return nodeId.isEmpty();
    }

    public boolean isKnown() {
        return !nodeId.isEmpty();
    }

    /**
     * Whether the keys can refer to the same replica: the node IDs are equal, and the directory IDs are equal or one is
     * unassigned. {@link #NONE} matches nothing, not even itself.
     */
    public boolean matches(ReplicaKey other) {
        return isKnown()
                && nodeId.equals(other.nodeId)
                && (directoryId.equals(other.directoryId)
                        || directoryId.equals(UNASSIGNED)
                        || other.directoryId.equals(UNASSIGNED));
    }

    @Override
    public String toString() {
        return isNone() ? "none" : directoryId.equals(UNASSIGNED) ? nodeId : nodeId + "/" + directoryId;
    }
}
