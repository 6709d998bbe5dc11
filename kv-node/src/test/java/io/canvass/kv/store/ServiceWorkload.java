package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.canvass.kv.store.model.Commands;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Idempotency;
import io.canvass.proto.kv.v1.LeaseExpire;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import io.canvass.raft.simulation.InvariantViolation;
import io.canvass.raft.simulation.Machine;
import io.canvass.raft.simulation.Workload;

/**
 * Simulated clients of the whole store, and the checks on their results. Transactions span keys, so the store is
 * checked as one object. The simulator verifies that log order agrees with real time. This class verifies that every
 * result, read and feed matches {@link StoreModel} in log order. Together, these prove linearizability without a
 * search.
 */
final class ServiceWorkload implements Workload {
    /** These refusals leave the idempotency key unused. */
    private static final List<Refused.Reason> NOT_STORED = List.of(
            Refused.Reason.SINCE_UNKNOWN, Refused.Reason.DEADLINE_PASSED, Refused.Reason.PART_TOO_EARLY, Refused.Reason.PART_TOO_LATE,
            Refused.Reason.DUPLICATE_KEY);

    private record Read(long applied, List<StoredValue> items) {}

    private final World world;
    private final ServiceCommands commands = new ServiceCommands();
    private final Map<Long, List<Long>> asked = new HashMap<>();
    /** The applied entries by index, from whichever replica applied each first. */
    private final TreeMap<Long, Entry> log = new TreeMap<>();
    private final TreeMap<Long, Result> results = new TreeMap<>();
    private final List<Read> reads = new ArrayList<>();
    private final LeasesLast leases = new LeasesLast();
    private final List<LeaseExpire> lostExpiries = new ArrayList<>();
    private final FencingTokenCheck tokens = new FencingTokenCheck();
    private final List<FeedReader> readers = List.of(new FeedReader(1), new FeedReader(2), new FeedReader(3));
    private final Map<Integer, ServiceMachine> machines = new HashMap<>();

    ServiceWorkload(World world) {
        this.world = world;
    }

    @Override
    public Bytes write(long request) {
        asked.put(request, world.machineNanos());
        if (!lostExpiries.isEmpty() && lostExpiries.getLast().getEpoch() < log.lastEntry().getValue().epoch()) {
            // A former leader forwards its delayed expiry like any other write.
            return Bytes.wrap(Command.newBuilder().setLeaseExpire(lostExpiries.removeLast()).build().toByteArray());
        }
        return Bytes.wrap(commands.command(request).toByteArray());
    }

    @Override
    public void read(long request) {
        // The read already covers all keys.
    }

    @Override
    public void forget(long request) {
        asked.remove(request);
    }

    @Override
    public void answered(long request, Entry entry, Machine.Answer answer) {
        Command command = Commands.parse(entry.data());
        Result result = resultOf(answer);
        commands.told(command, result);
        tokens.told(command, result);
        Optional.ofNullable(asked.remove(request))
                .ifPresent(invoked -> leases.answered(entry.index(), command, result, invoked));
    }

    @Override
    public void haveRead(long request, Machine machine) {
        KvQueries.RangePage page = TestLog.range(((ServiceMachine) machine).store(), Bytes.EMPTY, 1000, Long.MAX_VALUE);
        commands.read(page.items());
        reads.add(new Read(machine.applied(), page.items()));
    }

    @Override
    public void due(int replica, long epoch, Bytes command) {
        Command due = Commands.parse(command);
        if (due.hasLeaseExpire()) {
            leases.judged(due.getLeaseExpire(), epoch, replica, world.machineNanos().get(replica));
        }
    }

    @Override
    public void applied(int replica, Entry entry, Machine.Answer answer) {
        Result result = resultOf(answer);
        Result first = results.putIfAbsent(entry.index(), result);
        if (first != null && !first.equals(result)) {
            throw new InvariantViolation(
                    "SameLogSameResults", "entry " + entry.index() + " came to " + first + " and to " + result);
        }
        if (first == null) {
            log.put(entry.index(), entry);
            if (entry.kind() == EntryKind.COMMAND) {
                Command command = Commands.parse(entry.data());
                tokens.applied(command, result);
                leases.applied(entry, command, result);
            }
        }
    }

    private static Result resultOf(Machine.Answer answer) {
        try {
            return Result.parseFrom(answer.result().array());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void stands(int replica, long life, Machine machine) {
        ServiceMachine store = (ServiceMachine) machine;
        machines.put(replica, store);
        for (LeaseExpire lost : store.takeLost()) {
            leases.judged(lost, lost.getEpoch(), replica, world.machineNanos().get(replica));
            lostExpiries.add(lost);
        }
        readers.forEach(reader -> reader.mayRead(replica, store));
    }

    @Override
    public void crashed(int replica) {
        machines.remove(replica);
    }

    // ---- checks

    @Override
    public void requireKept() {
        leases.requireNoneEndedEarly();
        machines.values().forEach(machine -> machine.overdue(3 * ServiceMachine.ELECTION_TIMEOUT_NANOS)
                .ifPresent(late -> {
                    throw new InvariantViolation("LeasesEnd", late);
                }));
        requireAtMostOnce();
        requireModelled();
    }

    /** The first result for an idempotency key. */
    private record First(ByteString digest, Result result) {}

    /** Checks that each idempotent command took effect once, and that all retries got the same result. */
    private void requireAtMostOnce() {
        Map<ByteString, First> first = new HashMap<>();
        Map<ByteString, Long> sums = new HashMap<>();
        log.forEach((index, entry) -> {
            if (entry.kind() != EntryKind.COMMAND) {
                return;
            }
            Command command = Commands.parse(entry.data());
            Result result = resultAt(index).toBuilder().clearTimeMillis().build();
            Idempotency once = command.getIdempotency();
            if (!command.hasIdempotency() || (!first.containsKey(once.getKey()) && NOT_STORED.contains(result.getRefused().getReason()))) {
                return;
            }
            First before = first.putIfAbsent(once.getKey(), new First(once.getDigest(), result));
            if (before != null && !isAgain(once, result, before)) {
                throw new InvariantViolation("AtMostOnce", "the key " + once.getKey().toStringUtf8() + " came to " + before
                        + " and, at " + index + ", to " + result);
            }
            if (result.hasAdded() && !result.getReplayed()) {
                long sum = sums.merge(command.getAdd().getKey(), command.getAdd().getAmount(), Long::sum);
                if (sum != result.getAdded().getValue()) {
                    throw new InvariantViolation("AtMostOnce", "a counter to which " + sum + " was added has the value "
                            + result.getAdded().getValue());
                }
            }
        });
    }

    private static boolean isAgain(Idempotency once, Result result, First before) {
        return before.digest().equals(once.getDigest())
                ? result.equals(before.result().toBuilder().setReplayed(true).build())
                : result.getRefused().getReason() == Refused.Reason.IDEMPOTENCY_KEY_REUSED;
    }

    /** Checks every result against a replay of the log on the model. */
    private void requireModelled() {
        StoreModel model = new StoreModel();
        Map<Long, List<Read>> readsAt = new HashMap<>();
        reads.forEach(read -> readsAt.computeIfAbsent(read.applied(), at -> new ArrayList<>()).add(read));
        for (Map.Entry<Long, Entry> one : log.entrySet()) {
            if (one.getValue().kind() == EntryKind.COMMAND) {
                Result expected = model.apply(one.getValue());
                Result was = TestLog.plain(resultAt(one.getKey()));
                if (!was.equals(expected)) {
                    throw new InvariantViolation("Linearizable", "entry " + one.getKey() + " is "
                            + Commands.parse(one.getValue().data()) + " and came to " + was + " instead of " + expected);
                }
            }
            for (Read read : readsAt.getOrDefault(one.getKey(), List.of())) {
                if (!read.items().equals(model.items(ByteString.EMPTY))) {
                    throw new InvariantViolation("Linearizable", "at entry " + one.getKey() + " was read " + read.items()
                            + " instead of " + model.items(ByteString.EMPTY));
                }
            }
        }
        readers.forEach(reader -> reader.requireInOrder(model));
    }

    private Result resultAt(long index) {
        Result result = results.get(index);
        if (result == null) {
            throw new IllegalStateException("No result of " + index);
        }
        return result;
    }
}
