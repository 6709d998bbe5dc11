package io.canvass.kv.node.health;

/**
 * Why a node is out of service. Readiness, health, the alarm, the metric and both APIs all follow this one verdict.
 *
 * @param reason a sentence without a full stop
 */
record Outage(Kind kind, String reason) {

    /** In lower case, these are the values of a metric's label. */
    public enum Kind {
        STUCK,
        DAMAGED,
        REMOVED,
        STARTING,
        JOINING,
        CATCHING_UP,
        EMPTY_START,
        STALLED,
        CUT_OFF,
        AWAITING_PROMOTION,
        NO_LEADER,
        STOPPING
    }

    /**
     * Whether clients should be sent away. Without a leader, no other node is known to be better, and local reads and the
     * node's status are still of use.
     */
    public boolean shedsClients() {
        return switch (kind) {
            case STUCK, DAMAGED, REMOVED, STARTING, JOINING, CATCHING_UP, EMPTY_START, STALLED, CUT_OFF -> true;
            case AWAITING_PROMOTION, NO_LEADER, STOPPING -> false;
        };
    }
}
