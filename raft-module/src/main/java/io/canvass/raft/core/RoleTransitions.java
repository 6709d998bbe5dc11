package io.canvass.raft.core;

/**
 * The allowed role transitions (see {@code docs/design/elections.md}). Any other transition is a programming error: the
 * step throws, the replica halts and nothing is sent.
 */
final class RoleTransitions {
    private RoleTransitions() {}

    /** The only reasons for which a replica may become Candidate. */
    enum Promotion {
        ROUND_WON,
        /** A voter in this round does not support Pre-Vote. */
        OLD_PEER,
        TRANSFER,
        SOLE_VOTER,
        /** This replica's protocol version is capped below Pre-Vote. */
        CAPPED
    }

    static void require(RoleName from, long fromEpoch, RoleName to, long toEpoch) {
        boolean raised = toEpoch > fromEpoch;
        boolean allowed = toEpoch >= fromEpoch
                && switch (to) {
                    case UNATTACHED -> raised || from == RoleName.UNATTACHED || from == RoleName.PROSPECTIVE;
                    case FOLLOWER -> raised || (from != RoleName.LEADER && from != RoleName.RESIGNED);
                    case PROSPECTIVE -> !raised && from != RoleName.LEADER;
                    case CANDIDATE -> toEpoch == fromEpoch + 1 && from != RoleName.LEADER;
                    case LEADER -> !raised && from == RoleName.CANDIDATE;
                    case RESIGNED -> !raised && from == RoleName.LEADER;
                };
        if (!allowed) {
            throw new IllegalStateException("Illegal role transition from " + from + " in epoch " + fromEpoch + " to "
                    + to + " in epoch " + toEpoch);
        }
    }

    /** Checks that the cause allows a replica in this role to become Candidate. */
    static void require(Promotion cause, RoleName from, boolean capped, boolean soleVoter) {
        boolean allowed =
                switch (cause) {
                    case ROUND_WON, OLD_PEER -> from == RoleName.PROSPECTIVE && !capped;
                    case TRANSFER -> from == RoleName.PROSPECTIVE || from == RoleName.FOLLOWER;
                    case SOLE_VOTER -> from == RoleName.UNATTACHED && soleVoter;
                    case CAPPED -> capped && from != RoleName.LEADER;
                };
        if (!allowed) {
            throw new IllegalStateException(cause + " is not a valid reason for a replica in role " + from
                    + " to become Candidate");
        }
    }
}
