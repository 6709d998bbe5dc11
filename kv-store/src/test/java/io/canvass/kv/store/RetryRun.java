package io.canvass.kv.store;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Compare;
import io.canvass.proto.kv.v1.Refused.Reason;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Entry;

import static io.canvass.kv.store.KeyedCommands.by;
import static io.canvass.kv.store.KeyedCommands.get;
import static io.canvass.kv.store.KeyedCommands.keyed;
import static io.canvass.kv.store.KeyedCommands.operation;
import static io.canvass.kv.store.KeyedCommands.right;
import static io.canvass.kv.store.KeyedCommands.txn;
import static io.canvass.kv.store.TestLog.put;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * One seeded run of clients whose writes are copied, delayed and reordered, against a real store with its real limits. A
 * reader floods the store with small and large results meanwhile. Each write has its own key, whose version shows how often
 * the write was applied, whatever the results say.
 *
 * <p>The model knows only the manual: a copy of a write with a deadline may arrive at any time, and any other copy within
 * ten minutes.
 */
final class RetryRun implements AutoCloseable {
    private static final long PROMISED_MILLIS = Duration.ofMinutes(10).toMillis();
    private static final List<String> WRITERS = List.of("a", "b", "c");
    private static final int STEPS = 200;
    private static final int LINES = 40;

    private final Path directory;
    private final SplittableRandom random;
    private final UnaryOperator<Command> fault;
    private final List<Write> writes = new ArrayList<>();
    private final List<Batch> batches = new ArrayList<>();
    private final Map<String, Integer> seen = new TreeMap<>();
    private KvStore store;
    private long nowMillis;
    private long floods;

    private static final class Write {
        private final String key;
        private final boolean hasDeadline;
        private final long sentMillis;
        /** What the client has sent so far. The network may deliver each of them any number of times. */
        private final List<Command> attempts = new ArrayList<>();
        private Optional<Result> first = Optional.empty();

        Write(String key, boolean hasDeadline, long sentMillis) {
            this.key = key;
            this.hasDeadline = hasDeadline;
            this.sentMillis = sentMillis;
        }
    }

    /** Every line writes its number to the same key. */
    private static final class Batch {
        private final String key;
        private final String principal;
        private long done;
        private long lastMillis;

        Batch(String key, String principal, long lastMillis) {
            this.key = key;
            this.principal = principal;
            this.lastMillis = lastMillis;
        }
    }

    /** @param fault changes each command before it is applied */
    RetryRun(Path directory, long seed, UnaryOperator<Command> fault) {
        this.directory = directory;
        this.random = new SplittableRandom(seed);
        this.fault = fault;
        store = KvStore.open(directory.resolve("state"));
        WRITERS.forEach(name -> apply(KeyedCommands.principal(name, right(Right.READ, ""), right(Right.WRITE, ""))));
        apply(KeyedCommands.principal("reader", right(Right.READ, "")));
        apply(put("huge", "x".repeat(1_000_000)));
    }

    /** Returns how often each kind of answer occurred. */
    Map<String, Integer> run(int rounds) {
        for (int round = 0; round < rounds; round++) {
            steps();
            floodWithLargeResults();
            steps();
            floodWithSmallResults();
            steps();
            passMinutes(7);
            steps();
            passMinutes(6);
            steps();
        }
        runPastExpiry();
        return seen;
    }

    /** Needs no flood to lose the results. */
    void runPastExpiry() {
        steps();
        passMinutes(25 * 60);
        steps();
    }

    /** Needs neither deadlines nor series. */
    void runWithinTheMinimumAge() {
        IntStream.range(0, STEPS).forEach(_ -> deliver(newWrite()));
        floodWithLargeResults();
        writes.forEach(this::deliver);
    }

    private void steps() {
        for (int i = 0; i < STEPS; i++) {
            nowMillis += random.nextInt(200);
            int dice = random.nextInt(100);
            if (dice < 15 || writes.isEmpty()) {
                deliver(newWrite());
            } else if (dice < 18) {
                // Its first copy is delayed too.
                newWrite();
            } else if (dice < 68) {
                int recent = random.nextBoolean() ? writes.size() : Math.min(writes.size(), 60);
                deliver(writes.get(writes.size() - 1 - random.nextInt(recent)));
            } else if (dice < 90) {
                deliverLine();
            } else if (dice < 98) {
                apply(List.of(put("gate", random.nextBoolean() ? "open" : "shut"), put("large", nowMillis + "x".repeat(1000))));
            } else if (dice < 99) {
                apply(TestLog.compact(store.revision()));
            } else {
                restart();
            }
        }
        writes.forEach(this::check);
    }

    /** The writers share idempotency keys. */
    private Write newWrite() {
        int number = writes.size();
        Write write = new Write("write/" + number, random.nextBoolean(), nowMillis);
        Command command = by(WRITERS.get(number % WRITERS.size()), keyed("key" + number / WRITERS.size(), command(write.key)));
        write.attempts.add(write.hasDeadline ? KeyedCommands.since(0, command) : command);
        writes.add(write);
        return write;
    }

    private Command command(String key) {
        return switch (random.nextInt(5)) {
            case 0 -> TestLog.add(key, 1);
            case 1 -> txn(Stream.of(get("large"), operation(put(key, "v"))));
            case 2 -> txn(Stream.concat(Stream.generate(() -> get("large")).limit(100), Stream.of(operation(put(key, "v")))));
            default -> Command.newBuilder()
                    .setTxn(Txn.newBuilder()
                            .addCompare(Compare.newBuilder()
                                    .setKey(ByteString.copyFromUtf8("gate"))
                                    .setRelation(Compare.Relation.EQUAL)
                                    .setValue(ByteString.copyFromUtf8("open")))
                            .addThen(operation(put(key, "v"))))
                    .build();
        };
    }

    private void deliver(Write write) {
        if (!write.hasDeadline && nowMillis > write.sentMillis + PROMISED_MILLIS) {
            return;
        }
        Command copy = random.nextInt(4) == 0 ? write.attempts.getFirst() : write.attempts.getLast();
        long before = version(write.key);
        Result result = apply(copy);
        Result plain = result.toBuilder().clearTimeMillis().clearReplayed().build();
        if (result.hasRefused()) {
            count(result.getRefused().getReason().name());
            assertThat(version(write.key)).as("%s was reported as not applied", write.key).isEqualTo(before);
            refused(write, copy, result);
        } else if (result.getReplayed()) {
            count(plain.getSerializedSize() > ApplyLimits.MAX_SMALL_RESULT_BYTES ? "replayed large" : "replayed");
            assertThat(write.first).as("the first result of %s", write.key).contains(plain);
        } else {
            count(isApplied(result) ? "applied" : "rejected");
            write.first = write.first.or(() -> Optional.of(plain));
        }
        check(write);
    }

    private void refused(Write write, Command copy, Result result) {
        switch (result.getRefused().getReason()) {
            case SINCE_UNKNOWN -> {
                if (write.attempts.size() == 1) {
                    write.attempts.add(KeyedCommands.since(result.getTimeMillis(), copy));
                }
            }
            case DEADLINE_PASSED ->
                assertThat(result.getTimeMillis()).isGreaterThan(copy.getIdempotency().getSinceMillis() + PROMISED_MILLIS);
            case RESULT_DISCARDED -> assertThat(write.first.map(Result::getRevision)).contains(result.getRevision());
            default -> throw new AssertionError(write.key + " was refused: " + result);
        }
    }

    private static boolean isApplied(Result result) {
        return result.hasAdded() || result.getTxn().getSucceeded();
    }

    private void check(Write write) {
        long applications = version(write.key);
        assertThat(applications).as("%s was applied twice", write.key).isLessThan(2);
        assertThat(applications == 1)
                .as("%s was reported as not applied, but was applied, or the reverse", write.key)
                .isEqualTo(write.first.filter(RetryRun::isApplied).isPresent());
    }

    /** Delivers the next line of a batch, a line that has overtaken it, or a line of a retry. */
    private void deliverLine() {
        batches.removeIf(batch -> nowMillis > batch.lastMillis + PROMISED_MILLIS);
        if (batches.size() < WRITERS.size()) {
            batches.add(new Batch("batch/" + store.state().appliedIndex(), WRITERS.get(random.nextInt(WRITERS.size())), nowMillis));
        }
        Batch batch = batches.get(random.nextInt(batches.size()));
        long line = Math.min(LINES, random.nextBoolean() ? batch.done + 1 + random.nextInt(2) : 1 + random.nextLong(batch.done + 1));
        Command command = keyed(batch.key + "#" + line, put(batch.key, Long.toString(line)));
        Result result = apply(by(batch.principal, KeyedCommands.part(batch.key, line, line - 1, command)));
        if (result.hasRefused()) {
            count(result.getRefused().getReason().name());
            assertThat(result.getRefused().getReason()).isEqualTo(line > batch.done + 1 ? Reason.PART_TOO_EARLY : Reason.PART_TOO_LATE);
        }
        if (line <= batch.done + 1) {
            batch.done = Math.max(batch.done, line);
            batch.lastMillis = nowMillis;
        }
        assertThat(version(batch.key)).as("line %d of %s ran twice, out of order or not at all", line, batch.key).isEqualTo(batch.done);
    }

    private void floodWithLargeResults() {
        Command read = txn(Stream.generate(() -> get("huge")).limit(8));
        IntStream.range(0, 10).forEach(_ -> apply(by("reader", keyed("flood" + floods++, read))));
    }

    private void floodWithSmallResults() {
        Command read = txn(Stream.of(get("none")));
        for (int sent = 0; sent < ApplyLimits.MAX_RECEIPTS; sent += 1000) {
            apply(Stream.generate(() -> by("reader", keyed("flood" + floods++, read))).limit(1000).toList());
        }
    }

    /** Also applies enough entries to evict everything that is due. */
    private void passMinutes(long minutes) {
        nowMillis += Duration.ofMinutes(minutes).toMillis();
        long evicted;
        do {
            evicted = ResultUsage.of(store).evicted();
            apply(Stream.generate(() -> TestLog.delete("none")).limit(100).toList());
        } while (ResultUsage.of(store).evicted() > evicted);
    }

    private void restart() {
        if (random.nextBoolean()) {
            Path copy = directory.resolve("copy-" + store.state().appliedIndex() + "-" + nowMillis);
            store.checkpoint(copy);
            store.install(copy);
        } else {
            store.close();
            store = KvStore.open(directory.resolve("state"));
        }
    }

    private Result apply(Command command) {
        return apply(List.of(command)).getFirst();
    }

    private List<Result> apply(List<Command> commands) {
        List<Entry> entries = new ArrayList<>();
        for (Command command : commands) {
            entries.add(TestLog.later(store.state().appliedIndex() + 1 + entries.size(), nowMillis, fault.apply(command)));
        }
        return store.apply(entries);
    }

    private long version(String key) {
        return store.get(Bytes.ofUtf8(key)).value().map(StoredValue::version).orElse(0L);
    }

    private void count(String answer) {
        seen.merge(answer, 1, Integer::sum);
    }

    @Override
    public void close() {
        store.close();
    }
}
