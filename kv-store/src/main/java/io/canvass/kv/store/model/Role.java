package io.canvass.kv.store.model;

import java.util.List;

import com.google.protobuf.ByteString;
import io.canvass.proto.kv.v1.KeyRange;
import io.canvass.proto.kv.v1.RolePut;
import io.canvass.raft.core.Bytes;

/**
 * A named set of rights. Immutable.
 *
 * @param declaredBy the name of the declaration that manages it; empty if there is none
 */
public record Role(String name, List<Grant> grants, String declaredBy) {
    /** etcd's role for admins. A user can have it before a role of this name is created. */
    public static final Role ROOT = new Role("root", List.of(new Grant(Right.ADMIN, Bytes.EMPTY)));

    public Role {
        grants = List.copyOf(grants);
    }

    /** A role that no declaration manages. */
    public Role(String name, List<Grant> grants) {
        this(name, grants, "");
    }

    public Role withDeclaredBy(String declaration) {
        return new Role(name, grants, declaration);
    }

    /** @param put a role that passed {@link Validity} */
    public static Role of(RolePut put) {
        return new Role(put.getName(), put.getGrantList().stream().map(Grant::of).toList(), put.getDeclaredBy());
    }

    public RolePut wire() {
        return RolePut.newBuilder()
                .setName(name)
                .addAllGrant(grants.stream().map(Grant::wire).toList())
                .setDeclaredBy(declaredBy)
                .build();
    }

    boolean covers(RequiredPermission need) {
        for (Grant grant : grants) {
            if (grant.covers(need)) {
                return true;
            }
        }
        return false;
    }

    /** @param span the keys or names; all of them for a cluster-wide right, and a prefix for locks */
    public record Grant(Right right, KeySpan span) {
        public Grant {
            // A prefix equals the range of the same keys.
            span = new KeySpan(span.start(), span.end(), 0);
        }

        public Grant(Right right, Bytes prefix) {
            this(right, KeySpan.prefix(prefix));
        }

        private static Grant of(io.canvass.proto.kv.v1.Grant grant) {
            Right right = Right.of(grant.getRight()).orElseThrow(() -> new IllegalStateException("An unknown right passed validation"));
            return grant.hasRange()
                    ? new Grant(right, Validity.span(grant.getRange()))
                    : new Grant(right, Bytes.wrap(grant.getPrefix().toByteArray()));
        }

        private io.canvass.proto.kv.v1.Grant wire() {
            var grant = io.canvass.proto.kv.v1.Grant.newBuilder().setRight(right.wire());
            ByteString start = ByteString.copyFrom(span.start().array());
            if (isPrefix()) {
                return grant.setPrefix(start).build();
            }
            KeyRange.Builder range = KeyRange.newBuilder().setStart(start).setUnbounded(true);
            span.end().ifPresent(end -> range.setEnd(ByteString.copyFrom(end.array())));
            return grant.setRange(range).build();
        }

        public boolean isPrefix() {
            return span.end().equals(KeySpan.prefix(span.start()).end());
        }

        /** Whether this grant alone satisfies {@code need}. */
        public boolean covers(RequiredPermission need) {
            return right == Right.ADMIN || (hasRightOf(need) && (need.isAnywhere()
                    || (need.isSomewhere() ? span.overlaps(need.span()) : span.covers(need.span()))));
        }

        /**
         * The rights {@code report} and {@code propose} include reading, and a write right without a key, as for
         * leases.
         */
        boolean hasRightOf(RequiredPermission need) {
            List<Right> wanted = need.anyOf();
            return wanted.contains(right) || (right.isOnFolders()
                    && (wanted.contains(Right.READ) || (need.isAnywhere() && wanted.contains(Right.WRITE))));
        }
    }
}
