package io.canvass.kv.e2e.harness;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

import io.canvass.raft.simulation.Linearizability;
import io.canvass.raft.simulation.Operation;
import tools.jackson.databind.JsonNode;

/**
 * Records concurrent requests and responses for the simulator's linearizability checker. The checker requires that a
 * key never has the same value twice. So clients write unique values, create a key before they share it, and delete it
 * at most once.
 */
public final class ClientHistory {
    /** The value that represents a deleted key. */
    public static final Optional<String> DELETED = Optional.of("(deleted)");

    /** An operation, the node that was asked, and what the client learned of the outcome. */
    private record Asked(Operation operation, String node, Http.Outcome outcome) {}

    private final AtomicLong lastNanos = new AtomicLong(System.nanoTime());
    private final Collection<Asked> all = new ConcurrentLinkedQueue<>();

    /** A strictly increasing time in nanoseconds, which puts all requests and responses in one order. */
    public long now() {
        return lastNanos.updateAndGet(last -> Math.max(last + 1, System.nanoTime()));
    }

    /**
     * Records a read.
     *
     * @param invoked when the request was sent, by {@link #now}
     * @return the value that was read; empty if the read failed
     */
    public Optional<String> read(String node, String key, long invoked, Http.Reply reply) {
        Optional<String> value = reply.status() == 404 ? DELETED : Optional.of(reply.body()).filter(_ -> reply.isSuccess());
        // A read that failed says nothing about the key.
        value.ifPresent(_ -> read(node, key, invoked, value));
        return value;
    }

    /** Records a read that has returned this value. */
    public void read(String node, String key, long invoked, Optional<String> value) {
        add(node, sawValue(key, invoked, value), Http.Outcome.ACKNOWLEDGED);
    }

    /**
     * Records a write.
     *
     * @param sent the operation, without a result
     * @param reply the response to a request with {@code prev=true}, which includes the previous value
     */
    public Http.Outcome write(String node, Operation sent, Http.Reply reply) {
        return write(node, sent, reply.outcome(), switch (reply.outcome()) {
            case ACKNOWLEDGED -> before(sent, reply.json().path("prev"));
            case PRECONDITION_FAILED -> value(reply.json().path("current"));
            case NOT_APPLIED, UNKNOWN -> Optional.empty();
        });
    }

    /** @param found the value that the write has replaced, or that has failed its condition; empty if it has created the key */
    public Http.Outcome write(String node, Operation sent, Http.Outcome outcome, Optional<String> found) {
        Operation operation = switch (outcome) {
            case ACKNOWLEDGED ->
                new Operation(sent.key(), Operation.Kind.COMPARE_AND_SET, sent.invoked(), now(), sent.value(), found, true);
            case PRECONDITION_FAILED -> sawValue(sent.key(), sent.invoked(), found);
            case NOT_APPLIED, UNKNOWN -> sent;
        };
        add(node, operation, outcome);
        return outcome;
    }

    /** The history of the first key that is not linearizable, with one operation per line. */
    public Optional<String> violation() {
        // Omit rejected writes. If one was applied anyway, the checker sees a value that no operation wrote.
        List<Operation> judged = Linearizability.withoutUnseen(all.stream()
                .filter(asked -> asked.outcome() != Http.Outcome.NOT_APPLIED)
                .map(Asked::operation)
                .toList());
        return Linearizability.violatedKey(judged).map(this::describe);
    }

    /** A time in which the test has made writes impossible, by {@link System#nanoTime}. */
    public record Stop(long fromNanos, long toNanos) {}

    /** The longest time without an acknowledged write. The stops do not count. */
    public Duration longestPause(List<Stop> stops) {
        List<Long> times = all.stream()
                .filter(asked -> isAcknowledgedWrite(asked))
                .map(asked -> asked.operation().returned())
                .map(time -> time - stops.stream().mapToLong(stop -> Math.clamp(time, stop.fromNanos(), stop.toNanos()) - stop.fromNanos()).sum())
                .sorted()
                .toList();
        long longest = 0;
        for (int i = 1; i < times.size(); i++) {
            longest = Math.max(longest, times.get(i) - times.get(i - 1));
        }
        return Duration.ofNanos(longest);
    }

    public long acknowledgedWrites() {
        return all.stream().filter(ClientHistory::isAcknowledgedWrite).count();
    }

    /** Operation counts for the test's output. */
    public String summary() {
        Map<Http.Outcome, Long> byOutcome = all.stream()
                .collect(Collectors.groupingBy(Asked::outcome, () -> new EnumMap<>(Http.Outcome.class), Collectors.counting()));
        long keys = all.stream().map(asked -> asked.operation().key()).distinct().count();
        return all.size() + " operations on " + keys + " keys, " + acknowledgedWrites() + " acknowledged writes, outcomes "
                + byOutcome;
    }

    private void add(String node, Operation operation, Http.Outcome outcome) {
        all.add(new Asked(operation, node, outcome));
    }

    private Operation sawValue(String key, long invoked, Optional<String> value) {
        return new Operation(key, Operation.Kind.READ, invoked, now(), value, Optional.empty(), true);
    }

    /** The key's value before the write. Empty if the write created the key, because such a write expects no previous value. */
    private static Optional<String> before(Operation sent, JsonNode previous) {
        boolean creates = sent.kind() == Operation.Kind.COMPARE_AND_SET && sent.expected().isEmpty();
        return creates && !previous.isObject() ? Optional.empty() : value(previous);
    }

    private static Optional<String> value(JsonNode entry) {
        return entry.has("value") ? Optional.of(entry.path("value").asString()) : DELETED;
    }

    private static boolean isAcknowledgedWrite(Asked asked) {
        return asked.outcome() == Http.Outcome.ACKNOWLEDGED && asked.operation().kind() != Operation.Kind.READ;
    }

    private String describe(String key) {
        List<Asked> ofKey = all.stream()
                .filter(asked -> asked.operation().key().equals(key))
                .sorted(Comparator.comparingLong(asked -> asked.operation().invoked()))
                .toList();
        long begin = ofKey.getFirst().operation().invoked();
        return ofKey.stream().map(asked -> describe(asked, begin)).collect(Collectors.joining("\n", key + "\n", "\n"));
    }

    private static String describe(Asked asked, long begin) {
        Operation operation = asked.operation();
        String returned = operation.isPending() ? "never" : micros(operation.returned() - begin);
        String expected = operation.kind() == Operation.Kind.COMPARE_AND_SET ? operation.expected().orElse("(none)") + " -> " : "";
        return micros(operation.invoked() - begin) + " to " + returned + " " + asked.node() + " " + operation.kind() + " "
                + expected + operation.value().orElse("(none)") + " " + asked.outcome();
    }

    private static String micros(long nanos) {
        return nanos / 1000 + " µs";
    }
}
