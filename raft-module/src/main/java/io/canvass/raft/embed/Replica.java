package io.canvass.raft.embed;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

import io.canvass.proto.raft.v1.ProposeResponse;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.RaftException;
import io.canvass.raft.runtime.RaftNode;
import io.canvass.raft.runtime.StateMachine;
import io.canvass.raft.transport.GrpcTransport;
import io.canvass.raft.transport.TransportException;
import org.jspecify.annotations.Nullable;

/**
 * One running replica of a {@link ReplicatedState} or a {@link StateMachine}. Every replica accepts commands and reads.
 * Thread-safe: calls block, and the commands of concurrent callers share disk syncs.
 */
public final class Replica implements AutoCloseable {
    /** The maximum size of a command, in bytes. */
    public static final int MAX_COMMAND_BYTES = 4 << 20;

    private static final Duration RETRY_PAUSE = Duration.ofMillis(20);

    private interface Attempt<T> {
        T run(long timeoutNanos) throws InterruptedException;
    }

    private final ReplicaKey key;
    private final RaftNode<Bytes> node;
    private final StateMachine<Bytes> machine;
    private final GrpcTransport transport;
    private final Forwarding forwarding;
    private final LeaderChanges changes;
    private final Duration electionTimeout;
    private final Duration requestTimeout;

    Replica(
            ReplicaKey key,
            ReplicaBuilder.Started<Bytes> started,
            StateMachine<Bytes> machine,
            Forwarding forwarding,
            LeaderChanges changes,
            Duration electionTimeout,
            Duration requestTimeout) {
        this.key = key;
        this.node = started.node();
        this.machine = machine;
        this.transport = started.transport();
        this.forwarding = forwarding;
        this.changes = changes;
        this.electionTimeout = electionTimeout;
        this.requestTimeout = requestTimeout;
    }

    /**
     * @param nodeId this replica's permanent name
     * @param directory where the replica stores its log and snapshot; created if it is missing
     */
    public static ReplicaBuilder builder(String nodeId, Path directory) {
        return new ReplicaBuilder(nodeId, directory);
    }

    /**
     * Replicates a command and returns its result. The command is then on the disks of a majority. A follower forwards it to the
     * leader. During an election the call waits, up to the request timeout. One call applies a command at most once.
     *
     * @throws RaftException if there is no result; {@link RaftException#outcome} says whether the command may have been applied
     * @throws IllegalArgumentException if the command is longer than {@link #MAX_COMMAND_BYTES}
     * @throws InterruptedException if the thread is interrupted; the command may have been applied
     */
    public byte[] propose(byte[] command) throws InterruptedException {
        if (command.length > MAX_COMMAND_BYTES) {
            throw new IllegalArgumentException("A command must be at most " + MAX_COMMAND_BYTES + " bytes long, not "
                    + command.length);
        }
        Bytes copy = Bytes.wrap(command.clone());
        return withLeader(timeoutNanos -> {
            try {
                return await(node.propose(copy), timeoutNanos).result().array();
            } catch (RaftException.NotLeader elsewhere) {
                return forward(copy, elsewhere, timeoutNanos);
            }
        });
    }

    private byte[] forward(Bytes command, RaftException.NotLeader elsewhere, long timeoutNanos) throws InterruptedException {
        if (elsewhere.leader().isNone()) {
            throw elsewhere;
        }
        String leader = elsewhere.leader().nodeId();
        ProposeResponse response;
        try {
            response = forwarding.send(transport.channelTo(leader), command, timeoutNanos, changes, () -> patienceNanos(leader));
        } catch (TransportException _) {
            // This replica does not know the leader's address yet.
            throw elsewhere;
        }
        return switch (response.getOutcomeCase()) {
            case RESULT -> response.getResult().toByteArray();
            case NOT_APPLIED -> throw elsewhere;
            case UNKNOWN, OUTCOME_NOT_SET ->
                throw new RaftException.OutcomeUnknown("No result received from " + leader + ": " + response.getUnknown());
        };
    }

    /** A leader that has handed over still answers, so a replaced leader is abandoned only when it has been silent too long. */
    private long patienceNanos(String asked) {
        ReplicaKey leader = node.leadership().leader();
        if (leader.isNone() || leader.nodeId().equals(asked)) {
            return Long.MAX_VALUE;
        }
        return node.status().peers().stream()
                .filter(peer -> peer.key().nodeId().equals(asked) && peer.contactAgeMillis() >= 0)
                .mapToLong(peer -> electionTimeout.minusMillis(peer.contactAgeMillis()).toNanos())
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    /**
     * Runs a query on this replica's state, once the state includes every command that was acknowledged before this
     * call. A {@link ReplicatedState} gets no command while the query runs, so keep it short. A {@link StateMachine}
     * does, so its query must be thread-safe.
     *
     * @throws RaftException if no leader confirms the read within the request timeout
     */
    public <T extends @Nullable Object> T read(Supplier<T> query) throws InterruptedException {
        withLeader(timeoutNanos -> await(node.readIndex(), timeoutNanos));
        return machine instanceof MemoryMachine memory ? memory.read(query) : query.get();
    }

    /** Retries an attempt that had no effect because the leader changed. */
    private <T> T withLeader(Attempt<T> attempt) throws InterruptedException {
        long deadline = System.nanoTime() + requestTimeout.toNanos();
        while (true) {
            CompletableFuture<?> change = changes.next();
            try {
                return attempt.run(deadline - System.nanoTime());
            } catch (RaftException.NotLeader | RaftException.Superseded e) {
                LeaderChanges.await(change, RETRY_PAUSE.toNanos());
                if (deadline - System.nanoTime() < RETRY_PAUSE.toNanos()) {
                    throw e;
                }
            }
        }
    }

    private <T> T await(CompletableFuture<T> future, long timeoutNanos) throws InterruptedException {
        try {
            return future.get(timeoutNanos, TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RaftException known ? known : new RaftException.OutcomeUnknown(e.toString());
        } catch (TimeoutException _) {
            throw new RaftException.OutcomeUnknown("No result within the request timeout of " + requestTimeout.toMillis() + " ms");
        }
    }

    /** This replica's node id and directory id. */
    public ReplicaKey key() {
        return key;
    }

    /** Returns the underlying node, which offers status, membership changes and leadership transfers. */
    public RaftNode<Bytes> node() {
        return node;
    }

    /** Stops the replica and frees its port and its directory. A leader first asks another voter to take over. */
    @Override
    public void close() {
        if (node.leadership().here() && node.configuration().voters().size() > 1) {
            // The transfer takes at most one election timeout. If it fails, the other voters hold a normal election.
            node.resign().handle((_, _) -> true).join();
        }
        node.close();
    }
}
