package io.canvass.kv.store;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.KvQueries.FeedPosition;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.RevisionCompactedException;
import io.canvass.kv.store.model.StoreState;
import io.canvass.proto.kv.v1.Alarm;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Grant;
import io.canvass.proto.kv.v1.MigratedKey;
import io.canvass.proto.kv.v1.MigrationStep;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Refused.Reason;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Right;
import io.canvass.proto.kv.v1.RolePut;
import org.junit.jupiter.api.Test;

import static io.canvass.kv.store.MigrationSteps.claim;
import static io.canvass.kv.store.MigrationSteps.copy;
import static io.canvass.kv.store.MigrationSteps.finish;
import static io.canvass.kv.store.MigrationSteps.follow;
import static io.canvass.kv.store.MigrationSteps.key;
import static io.canvass.kv.store.MigrationSteps.lease;
import static io.canvass.kv.store.MigrationSteps.load;
import static io.canvass.kv.store.MigrationSteps.loadLast;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The rules of a migration's steps. {@link MigrationModelTest} checks what they load. */
class KvStoreMigrationTest extends StoreTest {
    private long sequence;

    private void steps(MigrationStep.Builder... steps) {
        for (MigrationStep.Builder step : steps) {
            Result result = apply(MigrationSteps.command(1, ++sequence, step));
            assertThat(result.hasMigration()).as("%s", result).isTrue();
        }
    }

    private Refused refused(MigrationStep.Builder step) {
        StoreState before = store.state();
        Result result = apply(MigrationSteps.command(1, sequence + 1, step));
        assertThat(result.hasRefused()).as("%s", step).isTrue();
        assertThat(store.state()).usingRecursiveComparison().ignoringFields("appliedIndex", "appliedEpoch").isEqualTo(before);
        return result.getRefused();
    }

    @Test
    void aStoreWithAKeyLeaseOrLockIsRefused() {
        apply(TestLog.put("a", "1"));
        assertThat(refused(claim(0, 50)).getDetail()).contains("empty cluster", "1 keys");
        apply(TestLog.delete("a"));
        long token = apply(TestLog.acquire("a", "b", 1000, false)).getLockTaken().getTicket().getToken();
        assertThat(refused(claim(0, 50)).getDetail()).contains("1 leases");
        apply(TestLog.release("a", token));
        assertThat(refused(claim(0, store.revision())).getDetail()).contains("never goes back");
        steps(claim(0, 50));
    }

    @Test
    void anotherSourceOrOneThatWentBackIsRefused() {
        steps(claim(0, 50), copy(50));
        MigrationStep.Builder other = claim(1, 50);
        other.getClaimBuilder().setSource(0xabc);

        assertThat(refused(other).getDetail()).contains("cdf818194e3a8c32, not from abc");
        assertThat(refused(copy(49)).getDetail()).contains("at least 50");
    }

    @Test
    void aClaimSucceedsAlthoughTheOtherSessionHasMeanwhileFollowedFurther() {
        steps(claim(0, 50), copy(50), loadLast(List.of()), follow(List.of(), 60));

        assertThat(apply(MigrationSteps.command(2, 1, claim(1, 55))).getMigration().getRevision()).isEqualTo(60);
    }

    @Test
    void stepsOutOfTurnAreRefused() {
        assertThat(refused(copy(50)).getDetail()).contains("No migration");
        steps(claim(0, 50));
        assertThat(refused(load(List.of())).getDetail()).contains("No copy");
        steps(copy(50), load(List.of(key("b", 7, 5))));
        assertThat(Stream.of(load(List.of(key("b", 7, 0))), load(List.of(key("c", 51, 0))), follow(List.of(), 51), lease(5, 9), finish(50, 1, 1)))
                .allMatch(step -> refused(step).getReason() == Reason.MIGRATION_CONFLICT);
        steps(loadLast(List.of()));
        assertThat(refused(follow(List.of(key("c", 50, 0)), 50)).getDetail()).contains("already complete");
        assertThat(refused(lease(5, 0)).getDetail()).contains("still has keys");
        assertThat(refused(finish(50, 1, 1)).getDetail()).contains("no TTL");
        steps(lease(5, 9), follow(List.of(key("c", 51, 0)), 0));
        assertThat(refused(finish(50, 2, 1)).getDetail()).contains("51 is not complete");
        steps(follow(List.of(), 51));
        assertThat(Stream.of(finish(50, 2, 1), finish(51, 1, 1), finish(51, 2, 0), MigrationSteps.abandon(0)))
                .allMatch(step -> refused(step).getReason() == Reason.MIGRATION_CONFLICT);
        steps(finish(51, 2, 1));
        assertThat(refused(MigrationSteps.abandon(2)).getDetail()).contains("No migration");
    }

    @Test
    void malformedStepsAreRefused() {
        steps(claim(0, 50), copy(50));
        MigratedKey good = key("a", 7, 0);

        assertThat(Stream.of(
                        MigrationStep.newBuilder(), claim(1, 0), copy(-1), copy((1L << 53) + 1), lease(0, 9), lease(5, -1),
                        lease(5, ApplyLimits.MAX_TTL_MILLIS + 1), follow(List.of(), -1), load(List.of(good, good)),
                        load(List.of(key("", 7, 0))), load(List.of(key("k".repeat(1025), 7, 0))), load(List.of(key("a", 1, 0))),
                        load(List.of(good.toBuilder().setVersion(0).build())), load(List.of(good.toBuilder().setCreateRevision(8).build())),
                        follow(List.of(key("a", 52, 0), key("a", 51, 0)), 0),
                        follow(Collections.nCopies(ApplyLimits.MAX_MIGRATED_ITEMS + 1, key("a", 51, 0)), 0)))
                .allMatch(step -> refused(step).getReason() == Reason.INVALID);
        steps(loadLast(List.of(good)), follow(Collections.nCopies(ApplyLimits.MAX_MIGRATED_ITEMS, key("a", 51, 0)), 51));
    }

    @Test
    void abandoningDeletesEvenTheHighestKey() {
        byte[] highest = new byte[1024];
        Arrays.fill(highest, (byte) 0xff);
        steps(claim(0, 50), copy(50), loadLast(List.of(key("a", 7, 5).toBuilder().setKey(ByteString.copyFrom(highest)).build())),
                follow(List.of(key("b", 51, 0), key("c", 52, 0)), 0), MigrationSteps.abandon(1));
        StoreFiles.awaitReclaimed(store);
        store.close();

        assertThat(StoreFiles.rows(directory.resolve("store"))).allMatch(row -> row.startsWith("0 ") || row.startsWith("4 0e "));
    }

    @Test
    void anAlarmShowsTheMigrationAndRolesCanStillChange() {
        steps(claim(0, 50));
        crashAndRestart();

        assertThat(store.alarms()).extracting(Alarm::getCode).containsExactly("MIGRATING");
        RolePut.Builder role = RolePut.newBuilder().setName("r").addGrant(Grant.newBuilder().setRight(Right.RIGHT_READ));
        assertThat(apply(Command.newBuilder().setRolePut(role).build()).hasAuthChanged()).isTrue();
    }

    @Test
    void aWriteThatTheMigrationRefusedRunsWhenItIsRetriedAfterwards() {
        Command put = TestLog.once("k", "d", TestLog.put("a", "new"));
        assertThat(value("a")).isEqualTo("(none)");
        steps(claim(0, 50), copy(50), loadLast(List.of(key("a", 7, 0))));
        assertThat(apply(put).getRefused().getReason()).isEqualTo(Reason.MIGRATING);
        steps(finish(50, 1, 0));

        assertThat(apply(put).getWritten().getEntry())
                .extracting(entry -> entry.getCreateRevision(), entry -> entry.getModRevision(), entry -> entry.getVersion())
                .containsExactly(7L, 51L, 2L);
    }

    @Test
    void aWatchFromTheRevisionOfTheCopyOrEarlierIsCompacted() {
        steps(claim(0, 50), copy(50), loadLast(List.of(key("a", 50, 0))), finish(50, 1, 0));

        for (long from : List.of(2L, 50L)) {
            assertThatThrownBy(() -> store.queries().changes(FeedPosition.at(from), 1, 1, KvQueries.Previous.WITH))
                    .isInstanceOfSatisfying(RevisionCompactedException.class, e -> assertThat(e.compactRevision()).isEqualTo(51));
        }
    }
}
