package io.canvass.kv.node.config;

import java.io.IOException;
import java.net.BindException;
import java.nio.channels.UnresolvedAddressException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

import io.canvass.raft.bootstrap.Bootstrap;
import io.canvass.raft.bootstrap.BootstrapSettings;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Configuration.Member;
import io.canvass.raft.core.ReplicaKey;
import org.jspecify.annotations.Nullable;

/**
 * The cluster settings, with all defaults resolved.
 *
 * @param clusterId the configured ID, or else an ID derived from the voter list. A node announces the derived ID
 *     until its cluster is formed
 * @param clusterIdIsExplicit whether the ID was configured; if so, a data directory of another cluster is rejected
 * @param bootstrap the initial voters, which may exclude this node; after bootstrap, the log defines the members
 * @param httpUrls the known base URLs of the HTTP API by node ID, including this node
 * @param bindHost the address to listen on for peers
 * @param bindPort the port to listen on for peers, or 0 for any free port
 * @param address the host:port that peers connect to
 */
public record ClusterPlan(
        String nodeId,
        UUID clusterId,
        boolean clusterIdIsExplicit,
        Configuration bootstrap,
        Map<String, String> httpUrls,
        String bindHost,
        int bindPort,
        String address) {
    public ClusterPlan {
        httpUrls = Map.copyOf(httpUrls);
    }

    /** @throws InvalidSettingException if the settings do not describe a valid cluster */
    public static ClusterPlan of(KvProperties properties, HttpAddress http) {
        List<String> items = properties.cluster().voters();
        ClusterPlan plan = items.isEmpty() ? soleVoter(properties, http) : listed(properties, parse(items), http);
        http.requireDistinctFromPeerPort(plan.bindHost(), plan.bindPort());
        return plan;
    }

    /**
     * Parses a voter list. The result is sorted by node ID, so the order of the list does not matter.
     *
     * @param nodeId must be in the list; if the list is empty, this node is the only voter, at the default address
     * @throws InvalidSettingException if the list is invalid
     */
    public static Configuration voters(String nodeId, List<String> items) {
        List<String> listed =
                items.isEmpty() ? List.of(nodeId + "@" + PeerAddresses.LOOPBACK + ":" + PeerAddresses.DEFAULT_PEER_PORT) : items;
        Map<String, Voter> voters = new TreeMap<>(parse(listed));
        if (!voters.containsKey(nodeId)) {
            throw refused(listed, "the node id " + nodeId + " is not in the list",
                    "add this node to the list, or name a node that is in it");
        }
        List<Member> members = new ArrayList<>();
        for (Voter voter : voters.values()) {
            members.add(new Member(ReplicaKey.ofNode(voter.id()), voter.address()));
        }
        return Configuration.ofVoters(members);
    }

    /**
     * Converts a failure to bind the peer port into an error that names the setting. Returns other failures unchanged.
     */
    public RuntimeException explainListenFailure(RuntimeException failure) {
        for (@Nullable Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnresolvedAddressException) {
                return new InvalidSettingException(
                        "kv.peer.host", bindHost, "that host cannot be resolved",
                        "use a name or IP address of this machine, or remove the setting");
            }
            if (isRefusedBind(cause)) {
                InvalidSettingException explained = new InvalidSettingException(
                        "kv.peer.port",
                        Integer.toString(bindPort),
                        "this node cannot listen on " + bindHost + ":" + bindPort + " (" + cause.getMessage() + ")",
                        "stop the process that holds the port, or choose another one here and for this node in " + Voter.PROPERTY);
                explained.addSuppressed(failure);
                return explained;
            }
        }
        return failure;
    }

    /** Netty's native transport throws its own exception instead of {@link BindException}. */
    private static boolean isRefusedBind(Throwable cause) {
        return cause instanceof BindException
                || (cause instanceof IOException && String.valueOf(cause.getMessage()).startsWith("bind("));
    }

    /** Whether this node is an initial voter. Other nodes can only join an existing cluster. */
    public boolean isListed() {
        return bootstrap.isVoter(ReplicaKey.ofNode(nodeId));
    }

    public List<Member> others() {
        return bootstrap.voters().stream()
                .filter(member -> !member.key().nodeId().equals(nodeId))
                .toList();
    }

    /** The settings that decide how a node with an empty data directory starts. */
    public BootstrapSettings bootstrapSettings(KvProperties.Cluster cluster) {
        // Peers cannot know an ephemeral port, so there is no reason to wait for them to connect.
        long listenNanos = bindPort == 0 ? 0 : cluster.formDelay().toNanos();
        return new BootstrapSettings(
                nodeId,
                bootstrap,
                clusterIdIsExplicit ? Optional.of(clusterId) : Optional.empty(),
                PeerAddresses.isThisMachineOnly(bindHost)
                        ? BootstrapSettings.Reach.THIS_MACHINE
                        : BootstrapSettings.Reach.OTHER_MACHINES,
                cluster.confirmNew(),
                listenNanos);
    }

    /** The base URL of this node's HTTP API. */
    public String url() {
        return httpUrls.getOrDefault(nodeId, "");
    }

    private static ClusterPlan soleVoter(KvProperties properties, HttpAddress http) {
        String id = properties.node().id();
        PeerAddresses where = PeerAddresses.alone(properties, http);
        UUID explicit = properties.cluster().id();
        return new ClusterPlan(
                id,
                explicit == null ? UUID.randomUUID() : explicit,
                explicit != null,
                Configuration.ofVoters(List.of(new Member(ReplicaKey.ofNode(id), where.address()))),
                Map.of(id, where.url()),
                where.bindHost(),
                where.bindPort(),
                where.address());
    }

    private static ClusterPlan listed(KvProperties properties, Map<String, Voter> voters, HttpAddress http) {
        String id = properties.node().id();
        List<Member> members = new ArrayList<>();
        Map<String, String> urls = new LinkedHashMap<>();
        for (Voter voter : voters.values()) {
            members.add(new Member(ReplicaKey.ofNode(voter.id()), voter.address()));
            urls.put(
                    voter.id(),
                    voter.httpUrl().map(url -> http.completed(url.toString(), voter.host()))
                            .orElseGet(() -> http.at(voter.host())));
        }
        Voter self = voters.get(id);
        PeerAddresses where = self == null
                ? PeerAddresses.joining(properties, voters.values(), http)
                : PeerAddresses.listed(properties, self, urls.getOrDefault(id, ""));
        where.requireReachableBy(voters.values(), self != null);
        for (Voter voter : voters.values()) {
            // Nodes on one host have different HTTP ports. Each reports its own URL once the cluster has formed.
            if (voter.httpUrl().isEmpty() && (where.address().startsWith(voter.host() + ":")
                    || voters.values().stream().filter(other -> other.host().equals(voter.host())).count() > 1)) {
                urls.remove(voter.id());
            }
        }
        urls.put(id, where.url());
        UUID explicit = properties.cluster().id();
        return new ClusterPlan(
                id,
                explicit == null ? Bootstrap.idOfList(Configuration.ofVoters(members)) : explicit,
                explicit != null,
                Configuration.ofVoters(members),
                urls,
                where.bindHost(),
                where.bindPort(),
                where.address());
    }

    private static Map<String, Voter> parse(List<String> items) {
        Map<String, Voter> voters = new LinkedHashMap<>();
        Map<String, String> byAddress = new LinkedHashMap<>();
        for (String item : items) {
            if (item.isBlank()) {
                throw refused(items, "one of its items is empty", "remove the extra comma");
            }
            Voter voter = Voter.parse(item);
            if (voters.putIfAbsent(voter.id(), voter) != null) {
                throw refused(items, "it lists the node id " + voter.id() + " twice", "give each voter a unique id");
            }
            String other = byAddress.putIfAbsent(voter.address(), voter.id());
            if (other != null) {
                throw refused(
                        items,
                        other + " and " + voter.id() + " have the same address " + voter.address(),
                        "give each voter a unique address");
            }
        }
        return voters;
    }

    private static InvalidSettingException refused(List<String> items, String problem, String remedy) {
        return new InvalidSettingException(Voter.PROPERTY, String.join(",", items), problem, remedy);
    }
}
