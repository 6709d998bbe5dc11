package io.canvass.kv.store;

import java.util.List;
import java.util.Map;

import io.canvass.kv.store.model.Principal;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.store.model.Role;
import io.canvass.proto.kv.v1.Authority;
import io.canvass.proto.kv.v1.Claims;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.PrincipalPut;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Identities in the store, and the commands of their callers. */
class IdentityRowsTest extends StoreTest {
    private static Command identity(String name, String group, String role) {
        Claims.Builder claims = Claims.newBuilder().setIssuer("a").putRequired("ü", "\0").putRequired("groups", group);
        PrincipalPut.Builder put = PrincipalPut.newBuilder().setName(name).setClaims(claims).addRole(role);
        return Command.newBuilder().setPrincipalPut(put).build();
    }

    @Test
    void theyAreKeptInSnapshotsAndTheirRolesAreCheckedInLogOrder() {
        for (Right right : List.of(Right.READ, Right.WRITE)) {
            Role role = new Role(right.word(), List.of(new Role.Grant(right, Bytes.EMPTY)));
            apply(Command.newBuilder().setRolePut(role.wire()).build());
        }
        apply(identity("staff", "staff", "read"));
        apply(identity("team", "shop", "write"));
        Map<String, Principal> before = store.auth().principals();
        crashAndRestart();
        installItsOwnCopy();
        assertThat(store.auth().principals()).hasSize(2).isEqualTo(before);
        assertThat(store.format()).isEqualTo(Formats.IDENTITIES);

        Command write = TestLog.put("k", "v").toBuilder()
                .setAuthority(Authority.newBuilder()
                        .setPrincipal("a/" + "h".repeat(43))
                        .setAuthRevision(store.auth().revision())
                        .addAllIdentity(before.keySet()))
                .build();
        assertThat(Formats.neededBy(write)).isEqualTo(Formats.IDENTITIES);
        apply(identity("team", "shop", "read"));
        assertThat(whyRefused(write)).isEqualTo(Refused.Reason.FORBIDDEN);
        apply(identity("team", "shop", "write"));
        assertThat(apply(write).hasWritten()).isTrue();
        apply(identity("team", "others", "write"));
        assertThat(whyRefused(write)).isEqualTo(Refused.Reason.FORBIDDEN);
    }
}
