package io.canvass.raft.runtime;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import io.canvass.raft.core.HardState;
import io.canvass.raft.core.Lane;
import io.canvass.raft.core.LogBase;
import io.canvass.raft.core.LogPosition;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.RaftConfig;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.StoredState;
import io.canvass.raft.core.Token;
import io.canvass.raft.core.VoteError;
import io.canvass.raft.core.VoteRefusal;
import io.canvass.raft.storage.Formation;
import io.canvass.raft.storage.RaftStore;
import io.canvass.raft.storage.RocksRaftStore;
import io.canvass.raft.storage.StorageIdentity;
import io.canvass.raft.transport.Transport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A leader reads old entries for a follower, and another leader truncates them before the disk answers. */
@Tag("full")
class SlowReadTest {
    private static final UUID CLUSTER = new UUID(1, 2);
    private static final ReplicaKey N2 = new ReplicaKey("n2", new UUID(2, 2));
    private static final ReplicaKey N3 = new ReplicaKey("n3", new UUID(3, 3));
    private static final long TIMEOUT_NANOS = 3_000_000_000L;

    @TempDir
    Path directory;

    private record Sent(ReplicaKey to, Lane lane, long correlation, Message message) {}

    private record Given(ReplicaKey from, Lane lane, long correlation, Message message) implements Transport.Inbound {
        @Override
        public void release() {}
    }

    /** The peers n2 and n3, controlled by the test. */
    private static final class Wire implements Transport {
        private final ConcurrentLinkedQueue<Sent> sent = new ConcurrentLinkedQueue<>();
        private volatile @Nullable Listener listener;

        @Override
        public void start(Listener receiver, long starts) {
            listener = receiver;
        }

        @Override
        public void connect(Configuration configuration) {}

        @Override
        public void send(ReplicaKey to, Lane lane, long correlation, Message message) {
            sent.add(new Sent(to, lane, correlation, message));
        }

        @Override
        public boolean prepare(ReplicaKey to, Lane lane) {
            return false;
        }

        @Override
        public Map<String, PeerConnection> peers() {
            return Map.of();
        }

        @Override
        public Map<String, Long> refusals() {
            return Map.of();
        }

        @Override
        public void close() {}

        void deliver(ReplicaKey from, Lane lane, long correlation, Message message) {
            Objects.requireNonNull(listener).received(new Given(from, lane, correlation, message));
        }

        <T extends Message> Sent awaitSent(ReplicaKey to, Class<T> kind, Predicate<T> which) {
            return await().atMost(LocalGroup.PATIENCE)
                    .until(
                            () -> sent.stream()
                                    .filter(one -> one.to().matches(to)
                                            && kind.isInstance(one.message())
                                            && which.test(kind.cast(one.message())))
                                    .findFirst(),
                            found -> found.isPresent())
                    .orElseThrow();
        }
    }

    /** A store whose reads block until the test releases them. */
    private record SlowReads(RaftStore store, CountDownLatch begun, CountDownLatch go, CompletableFuture<Thread> reader)
            implements RaftStore {
        @Override
        public StorageIdentity identity() {
            return store.identity();
        }

        @Override
        public Configuration bootstrap() {
            return store.bootstrap();
        }

        @Override
        public boolean formed() {
            return store.formed();
        }

        @Override
        public StoredState recovered(long appliedIndex) {
            return store.recovered(appliedIndex);
        }

        @Override
        public void write(List<Effect.Persist> batch) {
            store.write(batch);
        }

        @Override
        public void installing(LogBase base) {
            store.installing(base);
        }

        @Override
        public long sizeBytes() {
            return store.sizeBytes();
        }

        @Override
        public void close() {
            store.close();
        }

        @Override
        public List<Entry> read(long from, long to, int maxBytes) {
            begun.countDown();
            try {
                go.await();
                return store.read(from, to, maxBytes);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            } finally {
                reader.complete(Thread.currentThread());
            }
        }
    }

    private static final Configuration VOTERS = Configuration.ofVoters(List.of(
            new Configuration.Member(ReplicaKey.ofNode("n1"), "127.0.0.1:1"),
            new Configuration.Member(ReplicaKey.ofNode("n2"), "127.0.0.1:2"),
            new Configuration.Member(ReplicaKey.ofNode("n3"), "127.0.0.1:3")));

    /** A replica with uncommitted entries from epoch 1. */
    private void store(Path raft, Formation formation) {
        try (RaftStore store = RocksRaftStore.open(raft, formation)) {
            store.recovered(0);
            List<Entry> entries = new ArrayList<>();
            for (long index = 2; index <= 20; index++) {
                entries.add(new Entry(index, 1, EntryKind.COMMAND, 0, Bytes.ofUtf8("e" + index)));
            }
            store.write(List.of(new Effect.Persist(
                    new Token(1, 0),
                    new HardState(1, ReplicaKey.NONE, ReplicaKey.NONE),
                    new Effect.LogWrite(0, entries))));
        }
    }

    @Test
    void aReadOfEntriesThatAnotherLeaderTruncatedIsNotAStorageFailure() throws Exception {
        Path raft = directory.resolve("raft");
        Files.createDirectories(directory);
        Formation formation = Formation.founding("n1", CLUSTER, true, VOTERS);
        store(raft, formation);
        SlowReads store = new SlowReads(
                RocksRaftStore.open(raft, formation), new CountDownLatch(1), new CountDownLatch(1), new CompletableFuture<>());
        ReplicaKey self = store.identity().replica();
        Wire wire = new Wire();
        RaftNodeConfig config = new RaftNodeConfig(
                RaftConfig.of(CLUSTER, self, TIMEOUT_NANOS), Duration.ofSeconds(60), 100, Map.of(), null);
        try (RaftNode<Integer> node = RaftNode.start(config, store, wire, new RecordingMachine(), RaftListener.NONE)) {
            lead(wire);
            letN2AskForOldEntries(wire, self);
            store.begun().await();
            // Meanwhile n3 was elected with the vote of n2: both lack those entries.
            wire.deliver(N3, Lane.DATA, 1, replacement(self));
            wire.awaitSent(N3, Message.AppendResponse.class, answer -> matches(answer, 2));

            store.go().countDown();
            Thread reader = store.reader().get();
            await().atMost(LocalGroup.PATIENCE).until(() -> reader.getState() != Thread.State.RUNNABLE);

            // The result of the read was queued before this message, so it is handled first.
            wire.deliver(N3, Lane.DATA, 2, next(self));
            wire.awaitSent(N3, Message.AppendResponse.class, answer -> matches(answer, 3));
            assertThat(node.status().halted()).isEmpty();
        } finally {
            store.go().countDown();
        }
    }

    private static boolean matches(Message.AppendResponse answer, long index) {
        return answer.result().equals(new Message.AppendResult.Matched(index));
    }

    private static Message replacement(ReplicaKey self) {
        Entry first = new Entry(2, 3, EntryKind.LEADER_CHANGE, 0, Bytes.ofUtf8("n3"));
        return new Message.AppendRequest(CLUSTER, self, 3, 1, new LogPosition(0, 1), List.of(first), 1, 0, 0);
    }

    private static Message next(ReplicaKey self) {
        Entry second = new Entry(3, 3, EntryKind.COMMAND, 0, Bytes.ofUtf8("x"));
        return new Message.AppendRequest(CLUSTER, self, 3, 1, new LogPosition(3, 2), List.of(second), 1, 0, 0);
    }

    private static void lead(Wire wire) {
        Sent asked = wire.awaitSent(N2, Message.VoteRequest.class, Message.VoteRequest::preVote);
        grant(wire, asked, 1);
        grant(wire, wire.awaitSent(N2, Message.VoteRequest.class, request -> !request.preVote()), 2);
    }

    private static void grant(Wire wire, Sent asked, long epoch) {
        Message.VoteRequest request = (Message.VoteRequest) asked.message();
        wire.deliver(N2, asked.lane(), asked.correlation(), new Message.VoteResponse(
                epoch, ReplicaKey.NONE, true, request.preVote(), request.round(), VoteError.NONE, VoteRefusal.NONE));
    }

    /** n2 reports that it has only the first entry. */
    private static void letN2AskForOldEntries(Wire wire, ReplicaKey self) {
        Sent probe = wire.awaitSent(N2, Message.AppendRequest.class, request -> request.prev().index() == 20);
        answer(wire, self, probe, new Message.AppendResult.Mismatched(new LogPosition(0, 1)));
        probe = wire.awaitSent(N2, Message.AppendRequest.class, request -> request.prev().index() == 1);
        answer(wire, self, probe, new Message.AppendResult.Matched(1));
    }

    private static void answer(Wire wire, ReplicaKey self, Sent sent, Message.AppendResult result) {
        Message.AppendRequest request = (Message.AppendRequest) sent.message();
        wire.deliver(N2, sent.lane(), sent.correlation(), new Message.AppendResponse(
                2, self, request.session(), 0, request.sentAtNanos(), result));
    }
}
