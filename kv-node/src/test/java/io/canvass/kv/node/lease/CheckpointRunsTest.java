package io.canvass.kv.node.lease;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

import io.canvass.kv.node.lease.CheckpointRun.Change;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code -Dcheckpoint.seeds=N} sets the number of runs for each kind of change. Times are in milliseconds. */
@Tag("full")
class CheckpointRunsTest {
    private static final int SEEDS = Integer.getInteger("checkpoint.seeds", 1);
    private static final long MINUTE = 60_000;
    private static final long HOUR = 60 * MINUTE;

    @TempDir
    private Path directory;

    private CheckpointRun run(long seed) {
        return new CheckpointRun(directory.resolve("run-" + seed), seed);
    }

    private static long bound(long ttl, Change change) {
        return ttl * 5 / 4 + 30_000 + (change == Change.TRANSFER ? 0 : MINUTE);
    }

    @ParameterizedTest
    @CsvSource({
        "TRANSFER, 400, 300000", "TRANSFER, 3000, 3600000", "TRANSFER, 25000, 60000", "TRANSFER, 400000, 600000",
        "RESTART, 4000, 600000", "RESTART, 40000, 60000", "OUTAGE, 10000, 120000"
    })
    void leasesEndWithinTheirBoundAndNeverEarly(Change change, long term, long longestTtl) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            try (CheckpointRun run = run(seed)) {
                play(run, new SplittableRandom(~seed), change, term, longestTtl);
            }
        }
    }

    /** Each lease is renewed at random times, from often to almost too late, and is then abandoned. */
    private static void play(CheckpointRun run, SplittableRandom random, Change change, long term, long longestTtl) {
        Map<Long, Long> ttls = new HashMap<>();
        for (int i = 0; i < 30; i++) {
            long ttl = i % 2 == 0 ? MINUTE : random.nextLong(MINUTE, longestTtl + 1);
            ttls.put(run.grant(ttl), ttl);
        }
        run.pass(200);
        Map<Long, Long> renewAt = new HashMap<>();
        long changeAt = term;
        while (ttls.keySet().stream().anyMatch(run::exists)) {
            for (Map.Entry<Long, Long> lease : ttls.entrySet()) {
                long id = lease.getKey();
                if (run.now() >= renewAt.getOrDefault(id, 0L)) {
                    run.renew(id);
                    long next = run.now() + random.nextLong(lease.getValue());
                    renewAt.put(id, run.now() > 3 * MINUTE ? Long.MAX_VALUE : next);
                }
            }
            if (run.now() >= changeAt) {
                run.change(change);
                changeAt = run.now() + random.nextLong(term / 2, term * 3 / 2);
            }
            run.pass(random.nextLong(20, 200));
            run.ask(1L + random.nextInt(ttls.size()));
            ttls.forEach((id, ttl) -> {
                if (run.life(id) > bound(ttl, change)) {
                    throw new AssertionError("A lease with a TTL of " + ttl + " has lived for " + run.life(id));
                }
            });
        }
        long percent = ttls.entrySet().stream()
                .mapToLong(lease -> 100 * run.life(lease.getKey()) / bound(lease.getValue(), change))
                .max()
                .orElseThrow();
        System.out.println(change + " every " + term + " ms: the longest life is " + percent
                + "% of its bound, with " + run.entries() + " entries in " + run.now() / 1000 + " s");
    }

    @Test
    void idleLeasesShareTheirEntriesAndNeedOnlyOneCheckpointEach() {
        try (CheckpointRun run = run(1)) {
            List<Long> leases = LongStream.range(0, 3_000).map(_ -> run.grant(HOUR)).boxed().toList();
            run.pass(200);
            int granted = run.entries();
            run.pass(7 * MINUTE);
            assertThat(run.entries()).as("before the leases are idle").isEqualTo(granted);

            run.pass(13 * MINUTE);
            run.change(Change.TRANSFER);
            run.pass(10 * MINUTE);

            assertThat(run.entries() - granted).as("about one in 5 s, whatever the number of leases")
                    .isLessThan(23 * 12 + 100);
            assertThat(leases).allMatch(run::exists);
        }
    }

    @Test
    void regularRenewalsNeedNoEntryExceptTheFirstAfterAChangeOfLeader() {
        try (CheckpointRun run = run(1)) {
            long lease = run.grant(MINUTE);
            run.pass(200);
            assertThat(entriesOfRenewals(run, lease)).isZero();

            run.change(Change.TRANSFER);
            run.pass(2_000);
            run.renew(lease);
            run.pass(200);

            assertThat(entriesOfRenewals(run, lease)).isZero();
            assertThat(run.exists(lease)).isTrue();
        }
    }

    private static int entriesOfRenewals(CheckpointRun run, long lease) {
        int before = run.entries();
        for (int i = 0; i < 10; i++) {
            run.pass(MINUTE / 3 + 500);
            run.renew(lease);
        }
        return run.entries() - before;
    }

    /** The long leases have recorded deadlines, and two seconds left. */
    @ParameterizedTest
    @CsvSource({
        "5000, 0, 6000", "10000, 0, 30000", "45000, 0, 59000", "10000, 0, 600000", "60000, 58000, 30000",
        "600000, 598000, 600000"
    })
    void aHolderHasAMinuteAfterAnOutageAndADeadOneNoMore(long ttl, long idle, long outage) {
        try (CheckpointRun run = run(1)) {
            long healthy = run.grant(ttl);
            long dead = run.grant(ttl);
            run.pass(200 + idle);
            run.outage(outage);

            run.pass(MINUTE - 1_000);
            run.renew(healthy);
            run.pass(2_000);

            assertThat(run.exists(healthy)).isTrue();
            assertThat(run.exists(dead)).isFalse();
        }
    }

    @Test
    void theFirstRenewalEndsTheGrace() {
        try (CheckpointRun run = run(1)) {
            long lease = run.grant(10_000);
            run.pass(200);
            run.change(Change.RESTART);
            run.pass(15_000);
            run.renew(lease);
            run.pass(9_900);
            assertThat(run.exists(lease)).isTrue();
            run.pass(500);
            assertThat(run.exists(lease)).isFalse();
        }
    }

    /** A restart is a crash loop, and a transfer is an election soon after a cold start. */
    @ParameterizedTest
    @CsvSource({"RESTART, 3000", "RESTART, 20000", "RESTART, 55000", "TRANSFER, 3000", "TRANSFER, 20000"})
    void furtherLeadersNeitherShortenNorRepeatTheGrace(Change change, long term) {
        try (CheckpointRun run = run(1)) {
            long lease = run.grant(10_000);
            run.pass(200);
            run.outage(30_000);
            for (int terms = 0; run.exists(lease) && terms < 100; terms++) {
                run.pass(term);
                run.change(change);
            }
            assertThat(run.life(lease)).isBetween(MINUTE - 1_000, MINUTE + 10_000);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {20, 2_000, 4_500})
    void anOrdinaryFailoverGivesNoGrace(long leaderless) {
        try (CheckpointRun run = run(1)) {
            long lease = run.grant(10_000);
            run.pass(200);
            run.outage(leaderless);
            run.pass(11_500);
            assertThat(run.exists(lease)).isFalse();
        }
    }

    @Test
    void aRestoredClusterRestartsEveryTtl() {
        try (CheckpointRun run = run(1)) {
            long lease = run.grant(MINUTE);
            run.pass(50_000);
            run.restoreAfterLostRenewal(lease);
            for (int i = 0; i < 8; i++) {
                run.pass(10_000);
                run.change(Change.TRANSFER);
            }
            assertThat(run.exists(lease)).isFalse();
        }
    }
}
