package io.canvass.raft.script;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.UUID;
import java.util.random.RandomGenerator;

import com.google.common.jimfs.Jimfs;
import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import io.canvass.raft.core.Lane;
import io.canvass.raft.core.LogBase;
import io.canvass.raft.core.LogPosition;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.Outcome;
import io.canvass.raft.core.RaftConfig;
import io.canvass.raft.core.ReplicaKey;
import org.jspecify.annotations.Nullable;

/**
 * The replicas, their network, a millisecond clock and the transcript. Messages and deadlines wait for a script
 * command. All other work happens immediately, unless the script slows it down.
 *
 * <p>T is 1,000 ms. The timers of replica i always last T + 100 i ms, so that their order is predictable.
 */
final class ScriptCluster implements AutoCloseable {
    static final long T = 1_000;
    private static final long HEARTBEAT = 100;
    private static final int MAX_EVENTS = 10_000;
    /** A correlation ID that no core uses. */
    private static final long UNASKED = Long.MAX_VALUE;

    private static final UUID CLUSTER = new UUID(0x0ca17a55L, 7);

    private final Map<String, ScriptedReplica> replicas = new LinkedHashMap<>();
    private final ScriptedNetwork post = new ScriptedNetwork();
    private final PriorityQueue<Turn> turns =
            new PriorityQueue<>(Comparator.comparingInt(Turn::rank).thenComparingLong(Turn::number));
    private final Map<LogPosition, List<Entry>> snapshots = new HashMap<>();
    private final FileSystem files = Jimfs.newFileSystem(com.google.common.jimfs.Configuration.unix());
    private @Nullable String failure;
    private long offered;
    private long disksLost;
    private final List<String> transcript = new ArrayList<>();
    private long now;

    ScriptCluster(ScriptSetup setup) {
        Entry bootstrap =
                new Entry(1, 0, EntryKind.CONFIGURATION, 0, setup.configuration().encode());
        List<String> names = setup.names();
        for (int i = 0; i < names.size(); i++) {
            RaftConfig config = setup.config(CLUSTER, key(names.get(i)), T, HEARTBEAT);
            replicas.put(names.get(i), new ScriptedReplica(this, config, always(100L * i - 1 + 100), bootstrap));
        }
    }

    static ReplicaKey key(String name) {
        return new ReplicaKey(name, new UUID(0xd1L, Long.parseLong(name.substring(1))));
    }

    /** A generator that always returns this value, capped to the requested range. */
    private static RandomGenerator always(long value) {
        return new RandomGenerator() {
            @Override
            public long nextLong() {
                throw new UnsupportedOperationException("The core draws bounded numbers only");
            }

            @Override
            public long nextLong(long bound) {
                return Math.min(value, bound - 1);
            }
        };
    }

    long now() {
        return now;
    }

    Collection<ScriptedReplica> replicas() {
        return replicas.values();
    }

    /** Replaces the node's disk with an empty one, which makes it a new replica. */
    void loseDisk(ScriptedReplica lost) {
        ReplicaKey fresh = new ReplicaKey(lost.name(), new UUID(0xd2L, ++disksLost));
        replicas.put(lost.name(), lost.withOtherDisk(fresh));
        tell(lost.name() + " has another, empty disk");
    }

    ScriptedReplica replica(String name) {
        ScriptedReplica replica = replicas.get(name);
        if (replica == null) {
            throw new ScriptException("There is no replica " + name);
        }
        return replica;
    }

    ScriptedNetwork post() {
        return post;
    }

    List<String> transcript() {
        return transcript;
    }

    void tell(String what) {
        transcript.add("    " + what);
    }

    void quote(String line) {
        transcript.add(line);
    }

    // ---- calls from replicas

    void send(ScriptedReplica from, Effect.Send send) {
        PendingMessage letter = post.letter(from.name(), from.life(), send);
        tell(post.send(letter) ? letter.toString() : letter + ": lost");
    }

    /** A thread that is ready to run. */
    private record Turn(int rank, long number, Runnable work) {}

    /** @param rank lower ranks run first */
    void offer(int rank, Runnable work) {
        turns.add(new Turn(rank, ++offered, work));
    }

    /** Runs the nodes' threads until each waits for a message, a deadline or a command. */
    void settle() {
        for (Turn next = turns.poll(); next != null; next = turns.poll()) {
            next.work().run();
        }
        if (failure != null) {
            throw new ScriptException(failure);
        }
    }

    /** Makes the current command fail. */
    void fail(String why) {
        failure = failure == null ? why : failure;
    }

    /** Records the entries that a snapshot covers, starting at index 1. */
    void keepSnapshot(LogPosition position, List<Entry> log) {
        snapshots.put(position, List.copyOf(log));
    }

    List<Entry> snapshot(LogBase base) {
        return Objects.requireNonNull(snapshots.get(base.position()), () -> "Nobody took a snapshot up to " + base.position());
    }

    /** In-memory storage for the snapshots that a replica sends and receives. */
    Path directoryOf(ScriptedReplica replica) {
        return files.getPath("/" + replica.name());
    }

    /** Ends all processes. */
    @Override
    public void close() {
        replicas.values().stream().filter(ScriptedReplica::isUp).forEach(ScriptedReplica::end);
        try {
            files.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    // ---- script commands

    /** Injects a transfer request on the leader's behalf. The leader ignores the response. */
    void order(ScriptedReplica leader, ScriptedReplica successor) {
        Message order = new Message.TransferRequest(
                CLUSTER,
                key(successor.name()),
                leader.core().hardState().epoch(),
                leader.core().status().end().index());
        send(leader, new Effect.Send(key(successor.name()), Lane.CONTROL, UNASKED, order, 0));
    }

    /** Delivers a message. With {@code again}, a duplicate stays in flight. */
    void deliver(PendingMessage letter, boolean again) {
        if (!again) {
            post.take(letter);
        }
        ScriptedReplica to = replica(letter.to());
        if (!to.isUp()) {
            tell(letter + ": nobody is there");
            return;
        }
        @Nullable Long correlation = post.correlation(letter, to.life());
        if (correlation == null) {
            tell(letter + ": who asked is gone");
            return;
        }
        handOver(letter, correlation);
    }

    /** Delivers a response as if it answered the newest request, even after the requester has restarted. */
    void mixUp(PendingMessage letter) {
        post.take(letter);
        handOver(letter, post.mixedUp(letter));
    }

    private void handOver(PendingMessage letter, long correlation) {
        ScriptedReplica to = replica(letter.to());
        ReplicaKey from = replica(letter.from()).config().self();
        to.deliver(from, letter.lane(), correlation, letter.message());
    }

    /** Delivers messages in the order of sending until none is left. */
    void deliverAll() {
        int count = 0;
        Optional<PendingMessage> next = deliverable();
        while (next.isPresent()) {
            requireEnd(++count);
            deliver(next.get(), false);
            next = deliverable();
        }
    }

    private static void requireEnd(int count) {
        if (count > MAX_EVENTS) {
            throw new ScriptException("More than " + MAX_EVENTS + " messages or timers in one command");
        }
    }

    private Optional<PendingMessage> deliverable() {
        return post.pending().stream().filter(letter -> !replica(letter.to()).isPaused()).findFirst();
    }

    /** Advances the clock to this replica's deadline and wakes only this replica. */
    void timer(ScriptedReplica replica) {
        if (replica.deadline() == Outcome.NEVER) {
            throw new ScriptException(replica.name() + " has no deadline");
        }
        now = Math.max(now, replica.deadline());
        replica.timer();
    }

    /** Advances the clock and wakes each replica at its deadlines. */
    void pass(long millis) {
        long end = now + millis;
        int count = 0;
        ScriptedReplica next = due(end);
        while (next != null) {
            requireEnd(++count);
            timer(next);
            next = due(end);
        }
        now = end;
    }

    /** Like {@link #pass}, but also delivers every message immediately. */
    void run(long millis) {
        long end = now + millis;
        deliverAll();
        int count = 0;
        ScriptedReplica next = due(end);
        while (next != null) {
            requireEnd(++count);
            timer(next);
            deliverAll();
            next = due(end);
        }
        now = end;
    }

    private @Nullable ScriptedReplica due(long end) {
        ScriptedReplica first = null;
        for (ScriptedReplica replica : replicas.values()) {
            boolean due = replica.isRunning() && replica.deadline() <= end;
            if (due && (first == null || replica.deadline() < first.deadline())) {
                first = replica;
            }
        }
        return first;
    }
}
