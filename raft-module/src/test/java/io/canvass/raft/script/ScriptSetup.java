package io.canvass.raft.script;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.RaftConfig;
import io.canvass.raft.core.ReplicaKey;

/**
 * The initial cluster of a script.
 *
 * @param strangers non-members that start with the same first entry
 * @param old the nodes without Pre-Vote
 * @param byNode whether the first configuration omits directory IDs
 * @param leases whether lease reads are on
 * @param underWay the limit of in-flight appends per peer
 * @param uncommitted the leader's limit of uncommitted bytes
 */
record ScriptSetup(
        List<String> voters,
        List<String> observers,
        List<String> strangers,
        List<String> old,
        boolean byNode,
        boolean leases,
        int underWay,
        int uncommitted) {
    private static final int PLENTY = 1 << 20;
    private static final int MANY = 64;

    /**
     * Parses the voters' names and any options that follow them. Syntax:
     * {@code n1 n2 n3 [observer n4] [stranger n5] [old n3] [by-node] [leases] [under-way 3] [uncommitted 100]}.
     */
    static ScriptSetup of(List<String> words) {
        List<String> voters = new ArrayList<>();
        List<String> observers = new ArrayList<>();
        List<String> strangers = new ArrayList<>();
        List<String> old = new ArrayList<>();
        boolean byNode = false;
        boolean leases = false;
        int underWay = MANY;
        int uncommitted = PLENTY;
        for (int i = 0; i < words.size(); i++) {
            switch (words.get(i)) {
                case "observer" -> observers.add(words.get(++i));
                case "stranger" -> strangers.add(words.get(++i));
                case "old" -> old.add(words.get(++i));
                case "by-node" -> byNode = true;
                case "leases" -> leases = true;
                case "under-way" -> underWay = Integer.parseInt(words.get(++i));
                case "uncommitted" -> uncommitted = Integer.parseInt(words.get(++i));
                default -> voters.add(words.get(i));
            }
        }
        return new ScriptSetup(voters, observers, strangers, old, byNode, leases, underWay, uncommitted);
    }

    /** All node names, shortest timer first. */
    List<String> names() {
        List<String> names = new ArrayList<>(voters);
        names.addAll(observers);
        names.addAll(strangers);
        return names;
    }

    Configuration configuration() {
        return new Configuration(members(voters), members(observers));
    }

    private List<Configuration.Member> members(List<String> some) {
        return some.stream()
                .map(name -> new Configuration.Member(
                        byNode ? ReplicaKey.ofNode(name) : ScriptCluster.key(name), name + ":9080"))
                .toList();
    }

    RaftConfig config(UUID cluster, ReplicaKey self, long electionTimeout, long heartbeat) {
        return new RaftConfig(
                cluster, self, electionTimeout, heartbeat, 0, PLENTY, underWay, PLENTY, uncommitted, 1000, PLENTY,
                !old.contains(self.nodeId()), leases, 0);
    }
}
