package io.canvass.kv.node.simulation;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.Node;
import io.canvass.kv.node.service.Consistency;
import io.canvass.kv.node.service.Idempotent;
import io.canvass.kv.node.service.Pending;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.node.service.Refusal;
import io.canvass.kv.node.service.Repeat;
import io.canvass.kv.store.KvReader;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Compare;
import io.canvass.proto.kv.v1.Delete;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Txn;

/** Reads and writes a few shared keys. Checks guarantees 1 to 3: durable writes, linearizable reads and exact outcomes. */
final class KeyClient extends SimulatedClient {
    private static final int KEYS = 4;
    private static final int BURST = 12;
    private static final int EARLIER_GROUPS = 4;

    KeyClient(NodeRun world, int home) {
        super(world, "keys", home);
    }

    @Override
    void act() {
        ByteString key = text("k/" + random.nextInt(KEYS));
        switch (random.nextInt(16)) {
            case 0, 1, 2, 3 -> put(key);
            case 4 -> readBehindOthers(key);
            case 5, 6 -> compareAndSet(key);
            case 7 -> putOnce(key);
            case 8 -> burst(key);
            case 9 -> delete(key);
            default -> read(key);
        }
        succeeded();
    }

    /** One value in six is larger than a packet. A result needs memory only if it has the previous value. */
    private Put.Builder newPut(ByteString key) {
        return Put.newBuilder().setKey(key).setReturnPrevious(world.hasLittleMemory() && random.nextBoolean())
                .setValue(text(random.nextLong() + " ".repeat(random.nextInt(6) == 0 ? 2000 : 0)));
    }

    private void put(ByteString key) {
        Put put = newPut(key).build();
        long floor = history.acknowledged();
        applied(put, write("write", Command.newBuilder().setPut(put), put), floor);
    }

    private Result write(String what, Command.Builder command, Put put) {
        try {
            return call(what, (_, _) -> writeOn(cluster.process(server).orElseThrow(), command.build()));
        } catch (Refusal e) {
            if (e.kind() != Refusal.Kind.OUTCOME_UNKNOWN) {
                history.refused(bytes(put.getValue()));
            }
            throw e;
        }
    }

    /** Only the deadline, a snapshot or the replica's end may leave the outcome unknown. */
    private static Result writeOn(NodeProcess process, Command command) {
        Node node = process.node;
        long deadlineNanos = process.server.host().nanoTime() + process.settings.request().timeout().toNanos();
        int installs = process.state.installs();
        try {
            return node.services.writes.write(command, Repeat.UNSAFE);
        } catch (Refusal e) {
            boolean excused = process.state.installs() > installs || !process.server.isReplicaRunning()
                    || process.server.host().nanoTime() >= deadlineNanos;
            Checks.require(e.kind() != Refusal.Kind.OUTCOME_UNKNOWN || excused, "KnownOutcome", e::detail);
            throw e;
        }
    }

    private void applied(Put put, Result result, long floor) {
        long revision = history.revisionOf(bytes(put.getValue()));
        Checks.require(revision == result.getRevision() && !result.hasRefused(), "RightResult",
                () -> "the write of revision " + revision + " got the result " + result);
        Checks.require(revision > floor, "Linearizable", () -> "a write after revision " + floor + " got " + revision);
        history.acknowledge(revision);
    }

    private Optional<StoredValue> read(ByteString key) {
        if (random.nextInt(3) == 0) {
            return readInGroup(key);
        }
        boolean byLease = random.nextBoolean();
        return read("read", key, node -> node.services.reads.awaitFreshness(
                byLease && node.replication.offersLeaseReads() ? Consistency.LEASE : Consistency.LINEARIZABLE));
    }

    private Optional<StoredValue> readInGroup(ByteString key) {
        return read("read in a group", key, _ -> awaitGroup(server));
    }

    /** Begins on the node's event loop, as the etcd port and the fast path do. */
    private void awaitGroup(int reader) {
        NodeProcess process = cluster.process(reader).orElseThrow();
        ReadBarrier reads = process.node.services.reads;
        reads.await(CompletableFuture.completedFuture(process.clientLoop).thenComposeAsync(reads::beginInGroup, process.clientLoop));
    }

    /** Reads its own write on a node where an older group of reads may still wait for its confirmation. */
    private void readBehindOthers(ByteString key) {
        int writer = server;
        int reader = random.nextInt(run.voters());
        server = reader;
        CompletableFuture<?> _ = send((_, _) -> {
            IntStream.range(0, EARLIER_GROUPS).forEach(_ -> awaitGroup(reader));
            return true;
        });
        server = writer;
        put(key);
        server = reader;
        readInGroup(key);
    }

    private Optional<StoredValue> read(String what, ByteString key, Consumer<Node> barrier) {
        long floor = history.acknowledged();
        KvReader.Lookup found = call(what, (node, _) -> {
            barrier.accept(node);
            return node.services.queries.get(bytes(key));
        });
        Checks.require(found.revision() >= floor && found.value().equals(history.valueAt(bytes(key), found.revision())),
                "Linearizable", () -> "a read after revision " + floor + " found " + found);
        history.acknowledge(found.revision());
        return found.value();
    }

    private void compareAndSet(ByteString key) {
        long expected = read(key).map(StoredValue::modRevision).orElse(0L);
        Put put = newPut(key).build();
        Txn.Builder txn = Txn.newBuilder()
                .addCompare(Compare.newBuilder().setKey(key).setRelation(Compare.Relation.EQUAL).setModRevision(expected))
                .addThen(Operation.newBuilder().setPut(put));
        long floor = history.acknowledged();
        Result result = write("transaction", Command.newBuilder().setTxn(txn), put);
        boolean won = result.getTxn().getSucceeded();
        if (won) {
            applied(put, result, floor);
        } else {
            history.refused(bytes(put.getValue()));
        }
        long met = history.valueAt(bytes(key), result.getRevision() - (won ? 1 : 0)).map(StoredValue::modRevision).orElse(0L);
        Checks.require(won == (met == expected) && result.getRevision() >= floor, "Linearizable",
                () -> "a comparison with revision " + expected + " met " + met + ", and came to " + result);
    }

    private void delete(ByteString key) {
        long floor = history.acknowledged();
        Command delete = Command.newBuilder().setDelete(Delete.newBuilder().setKey(key)).build();
        long revision = call("deletion", (node, _) -> node.services.writes.write(delete, Repeat.UNSAFE)).getRevision();
        Checks.require(revision >= floor && history.valueAt(bytes(key), revision).isEmpty(), "Linearizable",
                () -> "a deletion after revision " + floor + " got " + revision);
        history.acknowledge(revision);
    }

    /** Sends a write with an idempotency key to two nodes, whatever the first one answers. */
    private void putOnce(ByteString key) {
        Put put = newPut(key).build();
        Command command = Command.newBuilder().setPut(put).build();
        Optional<Idempotent> once = Optional.of(new Idempotent(text("key" + random.nextLong()), OptionalLong.empty()));
        Request<Result> write = (node, _) -> node.services.writes.write(command, once, Repeat.SAFE);
        long floor = history.acknowledged();
        try {
            applied(put, call("write with an idempotency key", write), floor);
        } catch (Refusal _) {
            // This is what the key is for.
        }
        server = (server + 1) % run.voters();
        applied(put, call("repeated write", write), floor);
    }

    /** Many writes in flight fill the queues of forwarding and of the watches. */
    private void burst(ByteString key) {
        List<Put> puts = Stream.generate(() -> newPut(key).build()).limit(world.hasBursts() ? BURST : 2).toList();
        long floor = history.acknowledged();
        List<Result> results = call("burst of writes", (node, _) -> puts.stream()
                .map(put -> node.services.writes.begin(Command.newBuilder().setPut(put).build(), Repeat.UNSAFE))
                .toList().stream().map(Pending::get).toList());
        IntStream.range(0, puts.size()).forEach(i -> applied(puts.get(i), results.get(i), floor));
    }
}
