package io.canvass.kv.store;

import io.canvass.kv.store.model.FolderKeys;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Grant;
import io.canvass.proto.kv.v1.Refused.Reason;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.canvass.kv.store.KeyedCommands.by;
import static io.canvass.kv.store.KeyedCommands.checkingRights;
import static io.canvass.kv.store.KeyedCommands.keyed;
import static io.canvass.kv.store.KeyedCommands.principal;
import static io.canvass.kv.store.KeyedCommands.right;
import static io.canvass.kv.store.KeyedCommands.role;
import static io.canvass.kv.store.TestLog.applyAll;
import static io.canvass.kv.store.TestLog.putWithLease;
import static org.assertj.core.api.Assertions.assertThat;

/** The rights to a revoked lease's keys and locks are checked in log order. */
class RevocationRightsTest extends StoreTest {
    private static final Grant[] GRANTS = {right(Right.WRITE, "b/"), right(Right.WRITE, "d/"), right(Right.LOCK, "b/")};

    private long lease;
    private Command revoke;

    @BeforeEach
    void attach() {
        applyAll(store, principal("app", GRANTS));
        lease = apply(by("app", TestLog.grant(60_000))).getLease().getId();
        revoke = by("app", checkingRights(TestLog.revoke(lease)));
        for (String key : new String[] {"b/1", "b/2", "d/1"}) {
            apply(putWithLease(key, "v", lease));
        }
        lock("b/lock");
    }

    private void lock(String name) {
        Command.Builder acquire = TestLog.acquire(name, "owner", 1, false).toBuilder();
        acquire.getLockAcquireBuilder().setLease(lease);
        assertThat(apply(acquire.build()).hasLockTaken()).isTrue();
    }

    @Test
    void aPrincipalWithAllRightsRevokesTheLeaseAndCanRetry() {
        assertThat(apply(keyed("k", revoke)).getLeaseEnded().getRemoved()).isEqualTo(4);
        assertThat(apply(keyed("k", revoke)).getReplayed()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b", "b0", "c", "e"})
    void aKeyOutsideTheRightsForbidsTheRevocation(String key) {
        apply(putWithLease(key, "v", lease));

        assertThat(whyRefused(revoke)).isEqualTo(Reason.FORBIDDEN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b", "b0", "d/lock"})
    void aLockOutsideTheRightsForbidsTheRevocation(String name) {
        lock(name);

        assertThat(whyRefused(revoke)).isEqualTo(Reason.FORBIDDEN);
    }

    @Test
    void theRightsToAFolderReachItsRecordsOnlyInAMarkedEntry() {
        Command put = by("app", putWithLease(FolderKeys.of("b/") + FolderKeys.KEPT + "x", "v", lease));
        assertThat(whyRefused(put)).isEqualTo(Reason.FORBIDDEN);
        assertThat(apply(followingFolders(put)).hasRefused()).isFalse();
        assertThat(whyRefused(revoke)).isEqualTo(Reason.FORBIDDEN);
        assertThat(apply(followingFolders(revoke)).getLeaseEnded().getRemoved()).isEqualTo(5);

        apply(role("app", GRANTS[1]));
        assertThat(whyRefused(followingFolders(put))).isEqualTo(Reason.FORBIDDEN);
    }

    private static Command followingFolders(Command command) {
        return command.toBuilder().setAuthority(command.getAuthority().toBuilder().setFollowsFolders(true)).build();
    }

    @Test
    void aRightThatWasRemovedEarlierInTheLogNoLongerCounts() {
        apply(role("app", GRANTS[0], GRANTS[2]));

        assertThat(whyRefused(revoke)).isEqualTo(Reason.FORBIDDEN);
        assertThat(value("d/1")).isEqualTo("v");
    }

    @Test
    void anEntryOfAnEarlierReleaseIsNotChecked() {
        apply(putWithLease("e", "v", lease));

        assertThat(apply(by("app", TestLog.revoke(lease))).getLeaseEnded().getRemoved()).isEqualTo(5);
    }
}
