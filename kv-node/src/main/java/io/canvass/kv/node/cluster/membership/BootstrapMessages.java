package io.canvass.kv.node.cluster.membership;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

import io.canvass.kv.node.config.InvalidSettingException;
import io.canvass.raft.bootstrap.Bootstrap;
import io.canvass.raft.bootstrap.BootstrapRefusal;
import io.canvass.raft.bootstrap.BootstrapSettings;
import io.canvass.raft.bootstrap.Greeting;
import io.canvass.raft.bootstrap.NodeReport;

/** Turns the decisions of {@link Bootstrap} into messages for operators. */
final class BootstrapMessages {
    private static final String VOTERS = "kv.cluster.voters";
    private static final String CLUSTER_ID = "kv.cluster.id";
    private static final String DATA_DIR = "kv.data-dir";

    private BootstrapMessages() {}

    /** @param dataDirectory this node's empty data directory */
    static InvalidSettingException refused(BootstrapRefusal refusal, BootstrapSettings settings, Path dataDirectory) {
        String ours = String.join(",", Bootstrap.list(settings.initialVoters()));
        return switch (refusal) {
            case BootstrapRefusal.DifferentList(String nodeId, var theirs) ->
                new InvalidSettingException(
                        VOTERS, ours, nodeId + " was started with \"" + String.join(",", Bootstrap.list(theirs)) + "\"",
                        "give all nodes the same list, and empty any data directory that was formatted with a different list");
            case BootstrapRefusal.DifferentClusterId(String nodeId, Optional<UUID> theirs) ->
                new InvalidSettingException(
                        CLUSTER_ID, settings.clusterId().map(UUID::toString).orElse(""),
                        nodeId + theirs.map(id -> " has the cluster ID " + id).orElse(" has no cluster ID set"),
                        "set the same id on all nodes, or on none");
            case BootstrapRefusal.TwoClusters two ->
                new InvalidSettingException(
                        VOTERS, ours,
                        two.first() + " belongs to cluster " + two.firstCluster() + " and " + two.second()
                                + " to cluster " + two.secondCluster(),
                        "list the nodes of one cluster only; stop the nodes of the old cluster and empty their data directories");
            case BootstrapRefusal.OtherCluster(String nodeId, UUID clusterId) ->
                new InvalidSettingException(
                        CLUSTER_ID, settings.clusterId().map(UUID::toString).orElse(""),
                        nodeId + " belongs to cluster " + clusterId, "correct the setting, or leave it out to join that cluster");
            case BootstrapRefusal.OnlyVoterLost(UUID clusterId) ->
                new InvalidSettingException(
                        "kv.node.id", settings.nodeId(),
                        "this node was the only voter of cluster " + clusterId
                                + ", which cannot continue without the node's data",
                        "put its data directory back, or restore a backup");
            case BootstrapRefusal.MemberOfOldCluster(Greeting heard) ->
                new InvalidSettingException(
                        DATA_DIR, dataDirectory.toString(),
                        "it is empty, and " + settings.nodeId() + " is a member of cluster " + heard.clusterId()
                                + ", according to " + heard.from().nodeId() + ", with data directory "
                                + heard.to().directoryId() + ". No second cluster was formed",
                        "if a volume is not mounted, mount it; if the data is lost, set " + VOTERS + " to "
                                + heard.from().nodeId() + " or another running member, so that this node joins that cluster;"
                                + " if this is to be a new cluster, first run `kvctl member remove " + settings.nodeId()
                                + "` in the old cluster, or stop the old members");
            case BootstrapRefusal.Unconfirmed _ ->
                new InvalidSettingException(
                        DATA_DIR, dataDirectory.toString(),
                        "it is empty, and " + settings.nodeId() + " is the only node in " + VOTERS
                                + " and can be reached from other machines, so it may belong to an existing cluster. No"
                                + " cluster was formed",
                        "if this is a new cluster, start this node once with kv.cluster.confirm-new=true; if its data is"
                                + " missing, mount the volume; if the data is lost, set " + VOTERS
                                + " to a running member, so that this node joins the existing cluster");
        };
    }

    /** The reason for waiting for each node, by node ID. */
    static Map<String, String> waits(Map<String, NodeReport> nodes) {
        return nodes.entrySet().stream().collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, node -> why(node.getValue())));
    }

    private static String why(NodeReport report) {
        return switch (report) {
            case NodeReport.Unknown _ -> "not asked yet";
            case NodeReport.Silent(String why) -> why;
            case NodeReport.Empty _ -> "it has not formed its cluster yet";
            case NodeReport.Formatted _ ->
                "it is forming a cluster that does not list this data directory. This node joins once that cluster has"
                        + " a leader. If none is elected, empty the data directories of all initial voters";
            case NodeReport.Formed _ -> "it is a member of a cluster";
            case NodeReport.Joining _ -> "it is also waiting to join a cluster";
        };
    }
}
