package io.canvass.kv.store;

import java.util.List;
import java.util.SplittableRandom;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.AuthValidity;
import io.canvass.proto.kv.v1.Authority;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Grant;
import io.canvass.proto.kv.v1.PrincipalDelete;
import io.canvass.proto.kv.v1.PrincipalPut;
import io.canvass.proto.kv.v1.Right;
import io.canvass.proto.kv.v1.RoleDelete;
import io.canvass.proto.kv.v1.RolePut;

/** Generates changes to roles and principals, and commands that run as an existing principal. */
final class LiveRights {
    private static final List<String> ROLES = List.of("reader", "writer");
    private static final List<String> PRINCIPALS = List.of("ann", "bob");
    private static final List<Right> RIGHTS =
            List.of(Right.RIGHT_READ, Right.RIGHT_WRITE, Right.RIGHT_LOCK, Right.RIGHT_ADMIN);

    private final SplittableRandom random;
    private final StoreModel model;

    LiveRights(SplittableRandom random, StoreModel model) {
        this.random = random;
        this.model = model;
    }

    Command onBehalf(Command command) {
        List<String> principals = model.auth().names();
        if (principals.isEmpty() || random.nextInt(4) > 0) {
            return command;
        }
        // Sometimes use a revision from before the principal changed.
        long revision = model.auth().revision() - (random.nextInt(10) == 0 ? 3 : 0);
        return command.toBuilder()
                .setAuthority(Authority.newBuilder().setPrincipal(pick(principals)).setAuthRevision(Math.max(revision, 0)))
                .build();
    }

    Command change() {
        Command.Builder command = Command.newBuilder();
        return switch (random.nextInt(8)) {
            case 0 -> command.setRoleDelete(RoleDelete.newBuilder().setName(pick(ROLES))).build();
            case 1 -> command.setPrincipalDelete(PrincipalDelete.newBuilder().setName(pick(PRINCIPALS))).build();
            case 2, 3, 4 -> command.setRolePut(role()).build();
            default -> command.setPrincipalPut(principal()).build();
        };
    }

    private RolePut role() {
        RolePut.Builder role = RolePut.newBuilder().setName(pick(ROLES));
        for (Right right : RIGHTS) {
            if (random.nextInt(right == Right.RIGHT_ADMIN ? 8 : 2) == 0) {
                Grant.Builder grant = Grant.newBuilder().setRight(right);
                if (right != Right.RIGHT_ADMIN && random.nextInt(4) == 0) {
                    grant.setPrefix(ByteString.copyFromUtf8("a"));
                }
                role.addGrant(grant);
            }
        }
        return role.getGrantCount() > 0 ? role.build() : role.addGrant(Grant.newBuilder().setRight(Right.RIGHT_READ)).build();
    }

    private PrincipalPut principal() {
        PrincipalPut.Builder principal =
                PrincipalPut.newBuilder().setName(pick(PRINCIPALS)).addRole(pick(ROLES)).setMustBeNew(random.nextBoolean());
        return random.nextBoolean()
                ? principal.setCertificate("dns:" + random.nextInt(2)).build()
                : principal.setTokenHash(ByteString.copyFrom(new byte[AuthValidity.HASH_BYTES])).build();
    }

    private <T> T pick(List<T> from) {
        return from.get(random.nextInt(from.size()));
    }
}
