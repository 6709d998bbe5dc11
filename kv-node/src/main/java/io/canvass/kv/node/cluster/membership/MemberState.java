package io.canvass.kv.node.cluster.membership;

import java.util.Map;

/** A node's membership status. */
public sealed interface MemberState {
    /**
     * The node is waiting for the initial voters before it can start.
     *
     * @param waitsFor the reason for waiting for each node, by node ID
     */
    record Forming(Map<String, String> waitsFor) implements MemberState {
        public Forming {
            waitsFor = Map.copyOf(waitsFor);
        }
    }

    /**
     * The node has found its cluster but is not a member yet.
     *
     * @param answer the last response to its join request, or the reason why it sends none
     */
    record Joining(String answer) implements MemberState {}

    /** The node is a voter or an observer in its latest configuration. */
    record Member() implements MemberState {}

    /**
     * The node formed a separate cluster by mistake while its original cluster kept running. The node rejects requests.
     *
     * @param why a sentence without a full stop
     */
    record Outside(String why) implements MemberState {}

    /** The node was removed. It rejects requests and will not start again with this data. */
    record Removed(Removal removal) implements MemberState {}
}
