package io.canvass.raft.script;

import java.util.List;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.MemberChange;
import io.canvass.raft.core.ReplicaKey;

/** Parses a script's membership changes. */
final class ScriptedChange {
    /** The largest lag at which an observer may be promoted. */
    private static final long MOST_LAG = 5;

    private ScriptedChange() {}

    /**
     * Syntax: {@code change n1 add|promote|demote|remove|replace n4 [force]}. A replacement uses the node's current
     * disk.
     */
    static MemberChange of(ScriptCluster cluster, List<String> words) {
        ScriptedReplica about = cluster.replica(words.get(2));
        ReplicaKey key = about.config().self();
        Configuration.Member member = new Configuration.Member(key, about.name() + ":9080");
        return switch (words.get(1)) {
            case "add" -> new MemberChange.Add(member);
            case "promote" -> new MemberChange.Promote(key, MOST_LAG);
            case "demote" -> new MemberChange.Demote(key);
            case "remove" -> new MemberChange.Remove(key);
            case "replace" -> new MemberChange.Replace(ScriptCluster.key(about.name()), member);
            default -> throw new ScriptException("'" + words.get(1) + "' is not a membership change");
        };
    }
}
