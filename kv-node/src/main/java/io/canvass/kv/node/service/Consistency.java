package io.canvass.kv.node.service;

/** How fresh a read must be. */
public enum Consistency {
    /** The read sees every write that was acknowledged before the read was sent. */
    LINEARIZABLE("linearizable"),
    /**
     * Linearizable without a round trip on the leader, provided that clock drift stays within its limit. Other nodes fall
     * back to {@link #LINEARIZABLE}.
     */
    LEASE("lease"),
    /** Reads this node's state, which may be stale. Works without a quorum. */
    LOCAL("local");

    private final String word;

    Consistency(String word) {
        this.word = word;
    }

    /** The name used in requests and responses. */
    public String word() {
        return word;
    }
}
