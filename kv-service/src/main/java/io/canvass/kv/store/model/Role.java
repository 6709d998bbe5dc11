package io.canvass.kv.store.model;

import java.util.List;

import io.canvass.raft.core.Bytes;

/** A named set of rights. Immutable. */
public record Role(String name, List<Grant> grants) {
    public Role {
        grants = List.copyOf(grants);
    }

    boolean covers(RequiredPermission need) {
        for (Grant grant : grants) {
            if (grant.covers(need)) {
                return true;
            }
        }
        return false;
    }

    /** @param prefix a prefix of keys or names; empty matches all, and is required for a cluster-wide right */
    public record Grant(Right right, Bytes prefix) {
        /** Whether this grant alone satisfies {@code need}. */
        public boolean covers(RequiredPermission need) {
            return right == Right.ADMIN
                    || (need.anyOf().contains(right)
                            && (need.isSomewhere() || KeySpan.prefix(prefix).covers(need.span())));
        }
    }
}
