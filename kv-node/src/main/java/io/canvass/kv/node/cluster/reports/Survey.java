package io.canvass.kv.node.cluster.reports;

import java.util.List;

import io.canvass.proto.kv.v1.AlarmsResponse;

/**
 * The latest answer of each member.
 *
 * @param node the node that asked
 * @param nowMillis that node's wall clock
 * @param members in the order of their IDs
 */
public record Survey(String clusterId, String node, long nowMillis, List<Member> members) {
    public Survey {
        members = List.copyOf(members);
    }

    /** @param url empty if it is unknown */
    public record Member(String id, Standing standing, String address, String url, Answer answer) {

        public boolean voter() {
            return standing == Standing.VOTER || standing == Standing.LOST_DISK;
        }
    }

    public enum Standing {
        VOTER,
        /** A voter whose node runs on another data directory. The node answers, but cannot vote. */
        LOST_DISK,
        OBSERVER,
        /** The node that asked, if it has not joined yet or was removed. */
        OUTSIDE
    }

    /**
     * @param response empty if the member is unreachable
     * @param failure a phrase that says why the member is unreachable; empty if it answered
     * @param askedMillis when the request was sent, on the wall clock of the node that asked
     * @param answeredMillis when the request ended, on the same clock
     */
    public record Answer(AlarmsResponse response, String failure, long askedMillis, long answeredMillis) {
        public boolean isReachable() {
            return failure.isEmpty();
        }
    }
}
