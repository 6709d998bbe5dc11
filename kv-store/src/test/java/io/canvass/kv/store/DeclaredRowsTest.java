package io.canvass.kv.store;

import java.util.List;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.AuthValidity;
import io.canvass.kv.store.model.Principal;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.store.model.Role;
import io.canvass.proto.kv.v1.AuthEdit;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.PrincipalPut;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.RolePut;
import io.canvass.proto.kv.v1.TokenRotate;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** The name of the declaration that manages a role or principal. */
class DeclaredRowsTest extends StoreTest {
    private static final ByteString HASH = ByteString.copyFrom(new byte[32]);

    private static Command role(String declaredBy) {
        Role role = new Role("reader", List.of(new Role.Grant(Right.READ, Bytes.EMPTY)), declaredBy);
        return Command.newBuilder().setRolePut(role.wire()).build();
    }

    private static Command token(String declaredBy) {
        PrincipalPut.Builder put = PrincipalPut.newBuilder().setName("app").setTokenHash(HASH).addRole("reader");
        return Command.newBuilder().setPrincipalPut(put.setDeclaredBy(declaredBy)).build();
    }

    private static Command edit(AuthEdit.Builder edit) {
        return Command.newBuilder().setAuthEdit(edit).build();
    }

    private static Command declare(AuthEdit.Declare.Builder declare) {
        return edit(AuthEdit.newBuilder().setDeclare(declare));
    }

    private static List<Command> creations(String declaredBy) {
        return List.of(
                role(declaredBy),
                token(declaredBy),
                edit(AuthEdit.newBuilder().setAddRole(RolePut.newBuilder().setName("none").setDeclaredBy(declaredBy))),
                edit(AuthEdit.newBuilder()
                        .setAddUser(AuthEdit.User.newBuilder().setName("ann").setDeclaredBy(declaredBy))));
    }

    @Test
    void itSurvivesOtherChangesRestartsAndSnapshots() {
        creations("shop").forEach(this::apply);
        apply(role(""));
        apply(token(""));
        apply(Command.newBuilder().setTokenRotate(TokenRotate.newBuilder().setName("app").setTokenHash(HASH)).build());
        apply(edit(AuthEdit.newBuilder().setSetPassword(AuthEdit.SetPassword.newBuilder().setUser("ann"))));
        apply(edit(AuthEdit.newBuilder()
                .setGrantRole(AuthEdit.Membership.newBuilder().setPrincipal("ann").setRole("none"))));
        AuthState before = store.auth();
        crashAndRestart();
        installItsOwnCopy();

        assertThat(store.auth().roles()).isEqualTo(before.roles());
        assertThat(store.auth().principals()).isEqualTo(before.principals());
        assertThat(before.roles().values()).extracting(Role::declaredBy).containsExactly("shop", "shop");
        assertThat(before.principals().values()).extracting(Principal::declaredBy).containsExactly("shop", "shop");
        assertThat(store.format()).isEqualTo(Formats.DECLARATIONS);
    }

    @Test
    void declaringAnEntryChangesNothingElse() {
        creations("").forEach(this::apply);
        assertThat(store.format()).isLessThan(Formats.DECLARATIONS);
        Principal token = store.auth().principal("app").orElseThrow();
        for (String name : List.of("shop", "bank", "")) {
            apply(declare(AuthEdit.Declare.newBuilder().setPrincipal("app").setDeclaredBy(name)));
            apply(declare(AuthEdit.Declare.newBuilder().setRole("reader").setDeclaredBy(name)));
            assertThat(store.auth().principal("app")).contains(token.withDeclaredBy(name));
            assertThat(store.auth().roles()).containsEntry("reader", Role.of(role(name).getRolePut()));
        }
        assertThat(whyRefused(declare(AuthEdit.Declare.newBuilder().setRole("other"))))
                .isEqualTo(Refused.Reason.ROLE_NOT_FOUND);
        assertThat(whyRefused(declare(AuthEdit.Declare.newBuilder().setPrincipal("other"))))
                .isEqualTo(Refused.Reason.PRINCIPAL_NOT_FOUND);
    }

    @Test
    void itNeedsItsProtocolVersionAndMustBePrintableAndShort() {
        assertThat(creations("shop")).extracting(Formats::neededBy).containsOnly(Formats.DECLARATIONS);
        assertThat(Formats.neededBy(declare(AuthEdit.Declare.newBuilder().setRole("reader"))))
                .isEqualTo(Formats.DECLARATIONS);
        String longest = "a ".repeat(AuthValidity.MAX_DECLARED_BY_BYTES / 2);
        for (String invalid : List.of("a\n", "ü", longest + "a")) {
            assertThat(creations(invalid)).extracting(this::whyRefused).containsOnly(Refused.Reason.INVALID);
        }
        assertThat(creations(longest)).allMatch(command -> apply(command).hasAuthChanged());
    }
}
