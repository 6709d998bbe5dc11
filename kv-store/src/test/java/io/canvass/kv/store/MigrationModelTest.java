package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.FeedPosition;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.MigratingException;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.kv.store.model.RevisionCompactedException;
import io.canvass.kv.store.model.StoreState;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.MigratedKey;
import io.canvass.proto.kv.v1.MigrationState;
import io.canvass.proto.kv.v1.MigrationState.Phase;
import io.canvass.proto.kv.v1.MigrationStep;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Migrates a {@link MigrationSource} in random steps, amid takeovers, new copies, delayed steps, other commands, crashes and
 * snapshots. The property {@code canvass.migration.seeds} sets the number of runs.
 */
@Tag("gate")
class MigrationModelTest extends StoreTest {
    private final Random random = new Random(0);
    private final MigrationSource source = new MigrationSource(random);
    private final List<Command> log = new ArrayList<>();
    private final List<Result> results = new ArrayList<>();
    private final List<Command> accepted = new ArrayList<>();
    private final Map<Long, Long> ttls = new TreeMap<>();
    private long session;
    private long sequence;
    private long raised;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("canvass.migration.seeds", 4));
    }

    @AfterEach
    void anotherReplicaGetsTheSameRowsInOtherBatches() {
        try (KvStore replica = KvStore.open(directory.resolve("replica"), TestLog.SMALL)) {
            assertThat(TestLog.applyAll(replica, log)).isEqualTo(results);
            assertThat(replica.state()).isEqualTo(store.state());
            StoreFiles.awaitReclaimed(replica);
        }
        StoreFiles.awaitReclaimed(store);
        store.close();
        assertThat(StoreFiles.rows(directory.resolve("replica"))).isEqualTo(StoreFiles.rows(directory.resolve("store")));
    }

    @ParameterizedTest
    @ValueSource(longs = {5, 6, 7, 8})
    @Tag("long")
    void theStoreEndsUpLikeTheSourceInMoreRuns(long seed) {
        theStoreEndsUpLikeTheSource(seed);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theStoreEndsUpLikeTheSource(long seed) {
        random.setSeed(seed * 0x9e3779b97f4a7c15L);
        source.write(20);
        if (random.nextBoolean()) {
            MigrationSource.KEYS.subList(0, 4).forEach(key -> {
                run(TestLog.put(key, key));
                run(TestLog.delete(key));
            });
        }
        takeOver();
        for (int turns = 10 + random.nextInt(50); turns > 0 || !isCaughtUp(); turns--) {
            if (turns > 0) {
                disturb();
            }
            advance();
            assertHidden();
        }
        finish();
        long first = raised > 0 ? store.revision() : state().getCopyRevision();
        assertHistoryFrom(first);
        assertLeases();
        run(TestLog.compact(source.revision()));
        StoreFiles.awaitReclaimed(store);
        assertHistoryFrom(Math.max(first, source.revision()));
        ttls.keySet().forEach(lease -> run(TestLog.revoke(lease)));
        assertThat(store.keyCount()).isEqualTo(source.at(source.revision()).values().stream().filter(key -> key.getLease() == 0).count());
    }

    private void disturb() {
        switch (random.nextInt(24)) {
            case 0, 1, 2, 3, 4, 5 -> source.write(1 + random.nextInt(3));
            case 6, 7 -> takeOver();
            case 8 -> step(MigrationSteps.copy(source.revision()));
            case 9 -> abandon();
            case 10, 11, 12 -> repeatAnEarlierStep();
            case 13, 14 -> assertThat(run(List.of(TestLog.put("a", "1"), TestLog.grant(1000), TestLog.revoke(3), TestLog.acquire("a", "b", 1000, false))
                            .get(random.nextInt(4))).getRefused().getReason())
                    .isEqualTo(Refused.Reason.MIGRATING);
            case 15 -> run(TestLog.compact(random.nextBoolean() ? store.revision() : source.revision()));
            case 16 -> crash();
            case 17 -> {
                installItsOwnCopy();
                assertThat(StateCopies.check(directory.resolve("copy-" + store.state().appliedIndex()))).isEqualTo(store.state());
            }
            case 18 -> {
                if (state().getPhase() == Phase.FOLLOWING) {
                    // A cut-over that was given up leaves leases with a TTL behind.
                    step(MigrationSteps.lease(MigrationSource.LEASES.get(random.nextInt(MigrationSource.LEASES.size())), 77));
                }
            }
            case 19 -> {
                if (random.nextInt(4) == 0) {
                    raised += 2;
                    run(TestLog.raise(2));
                }
            }
            default -> {}
        }
    }

    private void crash() {
        store.closeWithoutFlush();
        open();
        int durable = Math.toIntExact(store.appliedIndex());
        assertThat(TestLog.applyAll(store, log.subList(durable, log.size()))).isEqualTo(results.subList(durable, log.size()));
    }

    private void takeOver() {
        session++;
        sequence = 0;
        step(MigrationSteps.claim(state().getGeneration(), source.revision()));
    }

    private void abandon() {
        step(MigrationSteps.abandon(state().getGeneration()));
        assertThat(keysAt(store.revision())).isEmpty();
        assertThat(store.queries().leases(0, 10).leases()).isEmpty();
        repeatAnEarlierStep();
        source.write(Math.toIntExact(raised) + 1);
        raised = 0;
        takeOver();
    }

    private void repeatAnEarlierStep() {
        int which = random.nextBoolean() ? accepted.size() - 1 : random.nextInt(accepted.size());
        StoreState before = store.state();
        assertThat(run(accepted.get(which)).hasRefused()).isEqualTo(which < accepted.size() - 1);
        assertThat(store.state()).usingRecursiveComparison().ignoringFields("appliedIndex").isEqualTo(before);
    }

    /** Like the tool, it continues from what the store has recorded. */
    private void advance() {
        MigrationState state = state();
        int most = random.nextInt(5);
        if (state.getCopyRevision() == 0) {
            step(MigrationSteps.copy(source.revision()));
        } else if (state.getPhase() == Phase.COPYING) {
            List<MigratedKey> rest = List.copyOf(source.at(state.getCopyRevision()).tailMap(state.getLastKey(), false).values());
            step(rest.size() <= most ? MigrationSteps.loadLast(rest) : MigrationSteps.load(rest.subList(0, most)));
        } else {
            List<MigratedKey> rest = source.eventsAfter(state.getRevision()).stream().skip(state.getOpenEvents()).toList();
            long complete = rest.size() <= most ? source.revision() : rest.get(most).getModRevision() - 1;
            step(MigrationSteps.follow(rest.subList(0, Math.min(most, rest.size())), random.nextBoolean() ? complete : 0));
        }
    }

    private boolean isCaughtUp() {
        return state().getPhase() == Phase.FOLLOWING && state().getRevision() == source.revision();
    }

    private void finish() {
        for (long lease : MigrationSource.LEASES) {
            if (!keysOf(lease).isEmpty() || random.nextBoolean()) {
                ttls.put(lease, 1000L + random.nextInt(1000));
            }
            step(MigrationSteps.lease(lease, ttls.getOrDefault(lease, 0L)));
        }
        step(MigrationSteps.finish(source.revision(), source.at(source.revision()).size(), ttls.size()));
        repeatAnEarlierStep();
        assertThat(store.revision()).isEqualTo(source.revision() + raised);
        assertThat(store.alarms()).isEmpty();
    }

    private void assertHidden() {
        Bytes key = bytes(MigrationSource.KEYS.get(random.nextInt(MigrationSource.KEYS.size())));
        assertThat(store.getCached(key)).isEmpty();
        assertThatThrownBy(() -> store.get(key)).isInstanceOf(MigratingException.class);
        assertThatThrownBy(() -> keysAt(store.revision())).isInstanceOf(MigratingException.class);
        assertThat(feedFrom(store.revision())).isEmpty();
    }

    private void assertHistoryFrom(long first) {
        for (long revision = first; revision <= store.revision(); revision++) {
            assertThat(keysAt(revision)).as("at %d", revision).containsExactlyElementsOf(source.at(revision).values());
        }
        for (ByteString key : MigrationSource.KEYS) {
            assertThat(store.get(bytes(key)).value().map(MigrationModelTest::migrated))
                    .isEqualTo(Optional.ofNullable(source.at(source.revision()).get(key)));
        }
        assertThatThrownBy(() -> keysAt(first - 1)).isInstanceOf(RevisionCompactedException.class);
        List<MigratedKey> events = new ArrayList<>();
        for (MigratedKey event : source.eventsAfter(first)) {
            events.removeIf(earlier -> earlier.getModRevision() == event.getModRevision() && earlier.getKey().equals(event.getKey()));
            events.add(event);
        }
        assertThat(feedFrom(first + 1)).isEqualTo(events);
    }

    private void assertLeases() {
        for (long lease : MigrationSource.LEASES) {
            assertThat(store.queries().lease(lease).map(info -> info.getTtlMillis())).isEqualTo(Optional.ofNullable(ttls.get(lease)));
            assertThat(store.queries().leaseKeys(lease, Optional.empty(), 100)).isEqualTo(keysOf(lease));
        }
    }

    private List<Bytes> keysOf(long lease) {
        return source.at(source.revision()).values().stream().filter(key -> key.getLease() == lease).map(key -> bytes(key.getKey())).toList();
    }

    private List<MigratedKey> keysAt(long revision) {
        return store.queries().range(RangeQuery.of(KeySpan.ALL, 100, 1 << 20).at(revision)).items().stream()
                .map(MigrationModelTest::migrated)
                .toList();
    }

    private List<MigratedKey> feedFrom(long revision) {
        return store.queries().changes(FeedPosition.at(revision), 10_000, 1 << 20, KvQueries.Previous.WITH).revisions().stream()
                .flatMap(changed -> changed.changes().stream().map(change -> change instanceof Change.Delete delete
                        ? MigratedKey.newBuilder().setKey(TestLog.string(delete.key())).setModRevision(changed.revision()).build()
                        : migrated(((Change.Put) change).entry())))
                .toList();
    }

    private static MigratedKey migrated(StoredValue entry) {
        return MigratedKey.newBuilder()
                .setKey(TestLog.string(entry.key()))
                .setValue(TestLog.string(entry.value()))
                .setCreateRevision(entry.createRevision())
                .setModRevision(entry.modRevision())
                .setVersion(entry.version())
                .setLease(entry.lease())
                .build();
    }

    private static Bytes bytes(ByteString key) {
        return Bytes.wrap(key.toByteArray());
    }

    private MigrationState state() {
        return store.queries().migration(KvQueries.Migrated.NOTHING, Bytes.EMPTY).getState();
    }

    private void step(MigrationStep.Builder step) {
        Command command = MigrationSteps.command(session, ++sequence, step);
        Result result = run(command);
        assertThat(result.hasMigration()).as("%s%n%s", command, result).isTrue();
        accepted.add(command);
    }

    private Result run(Command command) {
        log.add(command);
        results.add(apply(command));
        return results.getLast();
    }
}
