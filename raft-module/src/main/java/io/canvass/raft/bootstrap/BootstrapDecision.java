package io.canvass.raft.bootstrap;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;

import io.canvass.raft.core.Configuration;

/** What a node with an empty data directory does. Every decision except {@link Wait} is final. */
public sealed interface BootstrapDecision {
    /**
     * Format the data directory as an initial voter of a new cluster.
     *
     * @param first the first log entry, identical on all initial voters. It contains directory IDs if all of them run a
     *     release that announces its directory ID
     */
    record Form(UUID clusterId, Configuration first) implements BootstrapDecision {}

    /**
     * Format the data directory with an empty log and ask to be added. Use the directory ID given to {@link Bootstrap},
     * because the others may already have formed the cluster with that ID as a voter.
     *
     * @param known the latest reported configuration, without this node
     */
    record Join(UUID clusterId, Configuration known) implements BootstrapDecision {}

    /**
     * Keep polling and listening.
     *
     * @param nodes the nodes being waited for and their latest reports, in configured order
     * @param listenNanos when to decide again even without a new report; 0 if only a report can change the decision
     */
    record Wait(Map<String, NodeReport> nodes, long listenNanos) implements BootstrapDecision {
        public Wait {
            nodes = Collections.unmodifiableMap(new LinkedHashMap<>(nodes));
        }
    }

    /** Stop and report the reason to the operator. */
    record Refuse(BootstrapRefusal reason) implements BootstrapDecision {}
}
