package io.canvass.kv.store;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RangeQuery.Order;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.MigratedKey;
import io.canvass.proto.kv.v1.MigrationStep;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.runtime.Host;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Every count equals a plain walk. The blocks are tiny, and the test runs each part of a survey itself, between the
 * writes, so a seed repeats exactly.
 */
@Tag("full")
@SuppressWarnings("NullAway.Init")
class KeyCountModelTest {
    private static final int STEPS = 400;
    private static final RequiredPermission READ = RequiredPermission.of(Right.READ);
    /** Keys are often beginnings of each other, and have the lowest and the highest byte. */
    private static final byte[] LETTERS = {0, 'a', 'b', 'c', -1};

    @TempDir
    Path directory;

    private final List<PinnedView> views = new ArrayList<>();
    private final List<Long> leases = new ArrayList<>();
    private KvStore store;
    private Random random;
    private CountTable.Sizes sizes;
    private Optional<Runnable> endOfSurvey = Optional.empty();
    private int ascending;
    private int fromBlocks;
    private int fromPastBlocks;
    private int fromLaterBlocks;

    private static final class WithoutSplitter implements Host {
        @Override
        public Thread newThread(String name, Runnable task) {
            return SYSTEM.newThread(name, name.equals(BlockSplitter.THREAD) ? () -> {} : task);
        }

        @Override
        public long nanoTime() {
            return SYSTEM.nanoTime();
        }

        @Override
        public long currentTimeMillis() {
            return SYSTEM.currentTimeMillis();
        }

        @Override
        public RandomGenerator random() {
            return SYSTEM.random();
        }

        @Override
        public void parkNanos(long nanos) {
            SYSTEM.parkNanos(nanos);
        }
    }

    @AfterEach
    void close() {
        store.closeWithoutFlush();
    }

    /** Even seeds have a short journal, every third has few boundaries, and those above 3 begin with a migration. */
    @ParameterizedTest
    @ValueSource(longs = {1, 6})
    void everyCountEqualsAPlainWalk(long seed) {
        run(seed);
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 3, 4, 5, 7, 8, 9, 10})
    void everyCountEqualsAPlainWalkForMoreSeeds(long seed) {
        run(seed);
    }

    private void run(long seed) {
        random = new Random(seed);
        sizes = new CountTable.Sizes(
                2 + random.nextInt(4), seed % 3 == 0 ? 2000 : 1 << 20, seed % 2 == 0 ? 9000 : 1 << 20);
        open();
        if (seed > 3) {
            migrate();
        }
        for (int step = 0; step < STEPS; step++) {
            act(step);
            views.add(store.queries().pin());
            for (int i = 0; i < 3; i++) {
                check(i == 0 ? views.getLast() : views.get(random.nextInt(views.size())), step);
            }
            if (views.size() > 3) {
                views.remove(random.nextInt(views.size())).close();
            }
        }
        assertThat(List.of(fromBlocks, fromPastBlocks, fromLaterBlocks)).allMatch(counts -> counts > 20);
    }

    private void open() {
        store = KvStore.open(new WithoutSplitter(), directory.resolve("store"), TestLog.SMALL);
        useTinyBlocks();
    }

    private void useTinyBlocks() {
        views.clear();
        endOfSurvey = Optional.empty();
        store.read((database, view) -> {
            database.countTable().start(view.state(), sizes);
            return view.state();
        });
    }

    private void act(int step) {
        int choice = random.nextInt(200);
        if (choice == 0) {
            // The unflushed writes are lost, so the revision may go back.
            store.closeWithoutFlush();
            open();
        } else if (choice == 1) {
            store.close();
            open();
        } else if (choice == 2) {
            store.checkpoint(directory.resolve("copy-" + step));
            store.install(directory.resolve("copy-" + step));
            useTinyBlocks();
        } else if (choice < 6) {
            long old = Math.max(1, store.revision() - random.nextInt(300));
            TestLog.apply(store, choice == 3 && step % 2 == 0 ? TestLog.raise(5) : TestLog.compact(old));
        } else if (choice < 70) {
            survey();
        } else if (choice < 76) {
            leases.add(TestLog.apply(store, TestLog.grant(60_000)).getLease().getId());
        } else {
            TestLog.applyAll(store, IntStream.rangeClosed(0, random.nextInt(8)).mapToObj(_ -> command()).toList());
        }
    }

    /** Begins a survey, or ends the one that has begun. */
    private void survey() {
        endOfSurvey.ifPresent(Runnable::run);
        endOfSurvey = endOfSurvey.isPresent() ? Optional.empty() : Optional.of(beginSurvey());
    }

    private Runnable beginSurvey() {
        CountTable.Survey survey = store.readEvenIfMigrating((database, _) -> database.countTable().survey());
        if (random.nextBoolean()) {
            TestLog.apply(store, command());
        }
        return store.readEvenIfMigrating((database, view) -> {
            List<CountTable.Split> splits = new BlockSplitter.Search(database, view, survey).splits();
            return () -> survey.finish(view.state(), splits);
        });
    }

    private Command command() {
        int choice = random.nextInt(100);
        long lease = leases.isEmpty() ? 1 : leases.get(random.nextInt(leases.size()));
        if (choice < 3) {
            leases.remove(Long.valueOf(lease));
            return choice == 0 ? TestLog.revoke(lease) : TestLog.expire(TestLog.EPOCH, lease, 0);
        } else if (choice < 5) {
            return TestLog.deleteRange(TestLog.prefix("").toBuilder().setStart(key(1 + random.nextInt(2))).build());
        } else if (choice < 8) {
            return TestLog.acquire("a", "owner" + choice, 60_000, true);
        } else if (choice < 25) {
            return TestLog.delete(key());
        } else if (choice < 40) {
            return transaction();
        } else if (choice < 50) {
            return TestLog.put("b" + (10_000 + ascending++), "");
        }
        Command.Builder put = TestLog.put(key(), ByteString.EMPTY).toBuilder();
        if (choice < 70) {
            put.getPutBuilder().setLease(lease);
        }
        return put.build();
    }

    private Command transaction() {
        Txn.Builder txn = Txn.newBuilder();
        for (ByteString key : keys(1 + random.nextInt(20))) {
            txn.addThen(random.nextInt(3) == 0
                    ? Operation.newBuilder().setDelete(TestLog.delete(key).getDelete())
                    : Operation.newBuilder().setPut(TestLog.put(key, ByteString.EMPTY).getPut()));
        }
        return Command.newBuilder().setTxn(txn).build();
    }

    /** The copy begins twice, and each followed revision changes some keys twice. */
    private void migrate() {
        List<MigrationStep.Builder> steps = new ArrayList<>(List.of(MigrationSteps.claim(0, 10)));
        for (int copy = 0; copy < 2; copy++) {
            steps.add(MigrationSteps.copy(10));
            steps.add(MigrationSteps.loadLast(keys(400).stream().map(key -> event(key, 5, 1)).toList()));
        }
        for (long revision = 11; revision <= 30; revision++) {
            List<MigratedKey> events = new ArrayList<>();
            for (ByteString key : keys(10)) {
                for (int i = random.nextInt(2); i < 2; i++) {
                    events.add(event(key, revision, random.nextInt(2)));
                }
            }
            steps.add(MigrationSteps.follow(events, revision));
        }
        for (int i = 0; i <= steps.size(); i++) {
            MigrationStep.Builder step =
                    i < steps.size() ? steps.get(i) : MigrationSteps.finish(30, store.keyCount(), 0);
            assertThat(TestLog.apply(store, MigrationSteps.command(1, i + 1, step)).getRefused().getDetail()).isEmpty();
            survey();
        }
    }

    /** @param version 0 for a deletion */
    private static MigratedKey event(ByteString key, long revision, int version) {
        return MigratedKey.newBuilder().setKey(key).setModRevision(revision).setCreateRevision(version * revision)
                .setVersion(version).build();
    }

    private SortedSet<ByteString> keys(int tries) {
        SortedSet<ByteString> keys = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
        IntStream.range(0, tries).forEach(_ -> keys.add(key()));
        return keys;
    }

    private ByteString key() {
        return key(Math.min(4, 1 + random.nextInt(8)));
    }

    private ByteString key(int length) {
        byte[] key = new byte[length];
        for (int at = 0; at < length; at++) {
            key[at] = LETTERS[random.nextInt(LETTERS.length)];
        }
        return ByteString.copyFrom(key);
    }

    private KeySpan span() {
        Bytes one = Bytes.wrap(key(random.nextInt(4)).toByteArray());
        Bytes other = Bytes.wrap(key().toByteArray());
        return switch (random.nextInt(6)) {
            case 0 -> KeySpan.prefix(one);
            case 1 -> KeySpan.from(one);
            case 2 -> KeySpan.between(one, other);
            default -> Arrays.compareUnsigned(one.array(), other.array()) < 0
                    ? KeySpan.between(one, other)
                    : KeySpan.between(other, one);
        };
    }

    private long revisionOf(PinnedView view) {
        long age = random.nextInt(3) == 0 ? 0 : random.nextInt(random.nextBoolean() ? 20 : 500);
        return Math.max(view.state().compactRevision(), view.revision() - age);
    }

    private void check(PinnedView view, int step) {
        KeySpan span = span();
        long revision = revisionOf(view);
        String where = "step " + step + ", " + span + " at " + revision + " of " + view.revision();
        assertThat(new KeyCount(view, span, OptionalLong.of(revision)).get()).as(where)
                .isEqualTo(walked(view, span, revision));
        // So few keys are walked in one slice, before the way through the feed has its turn.
        view.countTable().within(span, view.state(), revision, view.revision()).ifPresent(blocks -> {
            AddedKeys added = new AddedKeys(view, blocks.span(), revision, blocks.revision(), READ);
            while (!added.isDone()) {
                added.scan();
            }
            assertThat(blocks.keys() - added.added()).as(where).isEqualTo(walked(view, blocks.span(), revision));
            fromLaterBlocks += blocks.revision() > revision ? 1 : 0;
        });
        if (view.countTable().within(span, view.state(), revision, revision).isPresent()) {
            fromBlocks++;
            fromPastBlocks += revision < store.revision() ? 1 : 0;
        }
    }

    /** Reads only {@code versions}, which the table never sees. */
    private static long walked(PinnedView view, KeySpan span, long revision) {
        return view.read(READ, (database, state) -> {
            long count = 0;
            try (KeyWalk keys = new KeyWalk.Past(database, state.options(), span, revision, Order.ASCENDING)) {
                for (keys.start(span); keys.isValid(); keys.next()) {
                    count++;
                }
            }
            return count;
        });
    }
}
