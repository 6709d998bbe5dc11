package io.canvass.kv.store;

import java.util.List;
import java.util.stream.Stream;

import com.google.protobuf.TextFormat;
import io.canvass.kv.store.model.AuthState;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Refused;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** What users and shared leases need from the store. {@code SameUsersAsEtcdTest} checks the effect of each change. */
class AuthEditsTest extends StoreTest {
    private static final String PASSWORD = "password { salt: '$2a$10$" + "s".repeat(22) + "' token_hash: '" + "h".repeat(32) + "' }";

    private static Command command(String text) {
        try {
            return TextFormat.parse(text, Command.class);
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(text, e);
        }
    }

    private void edit(String... edits) {
        Stream.of(edits).forEach(edit -> assertThat(apply(command("auth_edit { " + edit + " }")).hasAuthChanged()).as(edit).isTrue());
    }

    private Command as(String user, String text) {
        return command(text + " authority { principal: '" + user + "' auth_revision: " + store.auth().revision() + " shares_leases: true }");
    }

    @BeforeEach
    void addUsers() {
        edit("add_role { name: 'app' }",
                "add_role { name: 'readers' grant { right: RIGHT_READ } }",
                "permit { role: 'app' range { start: 'b' end: 'b\\0' } write: true }",
                "permit { role: 'app' range { start: 'd' end: 'f' } write: true }",
                "permit { role: 'app' range { start: 'x' unbounded: true } write: true }",
                "add_user { name: 'root' role: 'root' }",
                "add_user { name: 'app' role: 'app' " + PASSWORD + " }",
                "add_user { name: 'reader' role: 'readers' certificate_only: true }");
    }

    @Test
    void everythingSurvivesARestartAndASnapshot() {
        edit("remove_role: 'readers'", "require: true");
        AuthState before = store.auth();
        for (Runnable reload : List.<Runnable>of(this::crashAndRestart, this::installItsOwnCopy)) {
            reload.run();
            assertThat(store.auth()).isNotSameAs(before);
            assertThat(store.auth().roles()).isEqualTo(before.roles());
            assertThat(store.auth().principals()).isEqualTo(before.principals());
            assertThat(store.auth().isRequired()).isTrue();
        }
    }

    @Test
    void aNodeThatIsBehindCannotWriteForAnAnonymousClientOrAnOldLogin() {
        Command ofOldLogin = as("app", "put { key: 'b' }");
        edit("set_password { user: 'app' " + PASSWORD + " }", "require: true");

        assertThat(whyRefused(ofOldLogin)).isEqualTo(Refused.Reason.FORBIDDEN);
        assertThat(whyRefused(command("put { key: 'b' }"))).isEqualTo(Refused.Reason.FORBIDDEN);
        assertThat(whyRefused(command("auth_edit { require: false }"))).isEqualTo(Refused.Reason.FORBIDDEN);
        assertThat(List.of(apply(ofOldLogin).getRefused(), apply(command("put { key: 'b' }")).getRefused()))
                .allMatch(Refused::getLoginEnded)
                .extracting(Refused::getDetail).as("followers of earlier releases compare these texts")
                .containsExactly("The principal 'app' was deleted or replaced.", "Authentication is now required.");
        assertThat(apply(as("app", "auth_edit { require: false }")).getRefused())
                .returns(Refused.Reason.FORBIDDEN, Refused::getReason).returns(false, Refused::getLoginEnded);
        for (String allowed : List.of("put { key: 'b' } trusted: true", "lease_expire {}", "compact {}")) {
            assertThat(apply(command(allowed)).hasRefused()).as(allowed).isFalse();
        }
    }

    @Test
    void oneAttachmentOutsideTheRightsProtectsAnothersLease() {
        apply(as("root", "lease_grant { id: 7 ttl_millis: 60000 }"));
        Stream.of("b", "d", "e", "x", "z").forEach(key -> apply(command("put { key: '" + key + "' lease: 7 }")));
        Command revoke = as("app", "lease_revoke { lease: 7 }");

        for (String key : List.of("a", "b\\0", "c", "f", "f0", "w")) {
            apply(command("put { key: '" + key + "' lease: 7 }"));
            assertThat(whyRefused(revoke)).as(key).isEqualTo(Refused.Reason.FORBIDDEN);
            apply(command("delete { key: '" + key + "' }"));
        }
        long token = apply(command("lock_acquire { space: LOCK name: 'z' owner: 'o' lease: 7 }")).getLockTaken().getTicket().getToken();
        assertThat(whyRefused(revoke)).isEqualTo(Refused.Reason.FORBIDDEN);
        apply(command("lock_release { space: LOCK name: 'z' token: " + token + " }"));

        assertThat(apply(revoke).getLeaseEnded().getRemoved()).isEqualTo(5);
    }

    @Test
    void anEmptyLeaseIsPrivate() {
        apply(as("root", "lease_grant { id: 78 ttl_millis: 60000 }"));
        long guessable = apply(as("root", "lease_grant { ttl_millis: 60000 }")).getLease().getId();
        apply(command("lease_grant { id: 77 ttl_millis: 60000 }"));

        assertThat(whyRefused(as("app", "lease_revoke { lease: " + guessable + " }"))).isEqualTo(Refused.Reason.FORBIDDEN);
        assertThat(whyRefused(as("app", "lease_revoke { lease: 78 }"))).isEqualTo(Refused.Reason.FORBIDDEN);
        assertThat(whyRefused(as("app", "put { key: 'b' lease: 78 }"))).isEqualTo(Refused.Reason.FORBIDDEN);
        assertThat(whyRefused(as("reader", "lease_revoke { lease: 77 }"))).isEqualTo(Refused.Reason.FORBIDDEN);
    }

    @Test
    void aStoredRoleCalledRootKeepsItsRights() {
        apply(command("role_put { name: 'root' grant { right: RIGHT_READ } }"));

        assertThat(whyRefused(as("root", "put { key: 'k' }"))).isEqualTo(Refused.Reason.FORBIDDEN);
        assertThat(whyRefused(command("auth_edit { require: true }"))).isEqualTo(Refused.Reason.NO_ROOT_ROLE);
    }

    @Test
    void everyNewFieldNeedsItsFormat() {
        assertThat(Stream.of("auth_edit {}", "put {} trusted: true", "put {} authority { shares_leases: true }",
                        "role_put { grant { range {} } }", "principal_put { certificate: 'cn:x' }"))
                .allMatch(text -> Formats.neededBy(command(text)) == Formats.ETCD_USERS);
        assertThat(store.format()).isEqualTo(Formats.ETCD_USERS);
    }
}
