package io.canvass.raft.storage;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

import io.canvass.raft.core.Configuration;

/**
 * The identity that a node expects of its directory. It is used to format an empty directory, and to refuse a directory
 * that belongs to another node or cluster. Once the directory is formatted, the members come from the log.
 */
public sealed interface Formation {
    /** The configured name of this node. */
    String nodeId();

    /** The cluster that a formatted directory must belong to; empty to accept any. */
    Optional<UUID> requiredCluster();

    /**
     * Bootstraps a new cluster.
     *
     * @param clusterId the cluster ID for a new directory
     * @param clusterIdIsExplicit whether an operator chose {@code clusterId}. If so, a directory of another cluster is
     *     refused; otherwise the ID in the directory is used
     * @param bootstrap the initial members, including this node; must be identical on every node. If this list has a
     *     directory ID for this node, a new directory gets that ID, which must never have been used before
     */
    record Founding(String nodeId, UUID clusterId, boolean clusterIdIsExplicit, Configuration bootstrap)
            implements Formation {
        public Founding {
            Set<String> members = nodeIds(bootstrap.members());
            if (!members.contains(nodeId)) {
                throw new IllegalArgumentException("Node \"" + nodeId + "\" is not in its cluster's"
                        + " member list " + members + ". Use a node id from this list, or add the node to the list on every"
                        + " node.");
            }
        }

        @Override
        public Optional<UUID> requiredCluster() {
            return clusterIdIsExplicit ? Optional.of(clusterId) : Optional.empty();
        }
    }

    /**
     * Joins an existing cluster. A new directory has an empty log, and becomes a member only when a log entry names its
     * directory ID.
     *
     * @param known the members reported by the cluster, without any earlier replica of this node
     * @param directoryId the ID for a new directory, which must never have been used before; empty for a random ID
     */
    record Joining(String nodeId, UUID clusterId, Configuration known, Optional<UUID> directoryId) implements Formation {
        public Joining {
            if (nodeIds(known.members()).contains(nodeId)) {
                throw new IllegalArgumentException("Node \"" + nodeId + "\" cannot join with a configuration that"
                        + " already contains it");
            }
        }

        public Joining(String nodeId, UUID clusterId, Configuration known) {
            this(nodeId, clusterId, known, Optional.empty());
        }

        @Override
        public Optional<UUID> requiredCluster() {
            return Optional.of(clusterId);
        }
    }

    /** Opens a formatted directory and refuses an empty one. */
    record Existing(String nodeId, Optional<UUID> requiredCluster) implements Formation {}

    /** @throws IllegalArgumentException if {@code nodeId} is not a member of {@code bootstrap} */
    static Formation founding(String nodeId, UUID clusterId, boolean clusterIdIsExplicit, Configuration bootstrap) {
        return new Founding(nodeId, clusterId, clusterIdIsExplicit, bootstrap);
    }

    /**
     * @param known the members reported by another node; a member with this node's ID is ignored
     * @throws IllegalArgumentException if there is no other voter to send this node the log
     */
    static Formation joining(String nodeId, UUID clusterId, Configuration known) {
        return joining(nodeId, clusterId, known, Optional.empty());
    }

    /**
     * Joins a cluster with a given directory ID.
     *
     * @param directoryId must never have been used before; empty for a random ID
     */
    static Formation joining(String nodeId, UUID clusterId, Configuration known, Optional<UUID> directoryId) {
        List<Configuration.Member> voters = others(known.voters(), nodeId);
        if (voters.isEmpty()) {
            throw new IllegalArgumentException("Node \"" + nodeId + "\" is the only voter of cluster " + clusterId
                    + " and has lost its data, so no other voter can send it the log. Put its data directory back, or"
                    + " restore the cluster from a backup.");
        }
        return new Joining(nodeId, clusterId, new Configuration(voters, others(known.observers(), nodeId)), directoryId);
    }

    /** @param requiredCluster the cluster that an operator chose; empty if none was chosen */
    static Formation existing(String nodeId, Optional<UUID> requiredCluster) {
        return new Existing(nodeId, requiredCluster);
    }

    private static List<Configuration.Member> others(List<Configuration.Member> members, String nodeId) {
        return members.stream()
                .filter(member -> !member.key().nodeId().equals(nodeId))
                .toList();
    }

    /** Sorted, so that lists in messages are easy to compare. */
    private static Set<String> nodeIds(Collection<Configuration.Member> members) {
        Set<String> ids = new TreeSet<>();
        for (Configuration.Member member : members) {
            ids.add(member.key().nodeId());
        }
        return ids;
    }
}
