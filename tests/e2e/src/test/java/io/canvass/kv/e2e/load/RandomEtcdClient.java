package io.canvass.kv.e2e.load;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

import com.google.protobuf.ByteString;
import io.canvass.kv.e2e.harness.ClientHistory;
import io.canvass.kv.e2e.harness.EtcdConnection;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.proto.etcd.Compare;
import io.canvass.proto.etcd.DeleteRangeRequest;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.KeyValue;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.RangeResponse;
import io.canvass.proto.etcd.RequestOp;
import io.canvass.proto.etcd.TxnRequest;
import io.canvass.proto.etcd.TxnResponse;
import io.canvass.raft.simulation.Operation;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** Like {@link RandomClient}, over the etcd API. Not thread-safe. */
final class RandomEtcdClient {
    /** @param found as for {@link ClientHistory#write(String, Operation, Http.Outcome, Optional)} */
    private record Result(Http.Outcome outcome, Optional<String> found) {}

    private final String name;
    private final List<EtcdConnection> nodes;
    private final ClientHistory history;
    private final Random random;
    private final Duration timeout;
    private final AtomicLong acknowledged;
    private int values;

    /** @param acknowledged counts the acknowledged writes */
    RandomEtcdClient(
            String name, List<EtcdConnection> nodes, ClientHistory history, Random random, Duration timeout, AtomicLong acknowledged) {
        this.name = name;
        this.nodes = List.copyOf(nodes);
        this.history = history;
        this.random = random;
        this.timeout = timeout;
        this.acknowledged = acknowledged;
    }

    /** Sends one or two requests for one of the keys. */
    void step(SharedKeys keys) {
        SharedKeys.Key key = keys.any(random, created -> compareAndSet(created, 0, Optional.empty()));
        int draw = random.nextInt(100);
        if (draw < 40) {
            read(key.name());
        } else if (draw < 70) {
            put(key.name());
        } else if (draw < 99) {
            read(key.name()).ifPresent(found ->
                    compareAndSet(key.name(), found.isEmpty() ? 0 : found.getFirst().getModRevision(), value(found)));
        } else if (key.claimDelete()) {
            delete(key.name());
        }
    }

    /** Reads the key alone, as a range or in a transaction, because a node serves these differently. Empty if the read failed. */
    private Optional<List<KeyValue>> read(String key) {
        EtcdConnection node = anyNode();
        int form = random.nextInt(3);
        RangeRequest range = form == 0 ? range(key).toBuilder().setRangeEnd(bytes(key + "!")).build() : range(key);
        long invoked = history.now();
        try {
            RangeResponse response = form == 1
                    ? node.kv(timeout)
                            .txn(TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(range)).build())
                            .getResponses(0)
                            .getResponseRange()
                    : node.kv(timeout).range(range);
            history.read(node.toString(), key, invoked, value(response.getKvsList()));
            return Optional.of(response.getKvsList());
        } catch (StatusRuntimeException e) {
            outcome(e);
            return Optional.empty();
        }
    }

    private void put(String key) {
        PutRequest put = nextPut(key);
        write(key, Operation.Kind.WRITE, Optional.of(put.getValue().toStringUtf8()), Optional.empty(),
                kv -> new Result(Http.Outcome.ACKNOWLEDGED, value(kv.put(put).getPrevKv())));
    }

    private void delete(String key) {
        DeleteRangeRequest delete = DeleteRangeRequest.newBuilder().setKey(bytes(key)).setPrevKv(true).build();
        write(key, Operation.Kind.WRITE, ClientHistory.DELETED, Optional.empty(),
                kv -> new Result(Http.Outcome.ACKNOWLEDGED, value(kv.deleteRange(delete).getPrevKvsList())));
    }

    /** The transaction that Kubernetes sends. Returns whether it was acknowledged. */
    private boolean compareAndSet(String key, long modRevision, Optional<String> expected) {
        PutRequest put = nextPut(key);
        TxnRequest txn = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setKey(bytes(key)).setTarget(Compare.CompareTarget.MOD).setModRevision(modRevision))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                .addFailure(RequestOp.newBuilder().setRequestRange(range(key)))
                .build();
        return write(key, Operation.Kind.COMPARE_AND_SET, Optional.of(put.getValue().toStringUtf8()), expected, kv -> {
            TxnResponse response = kv.txn(txn);
            if (!response.getSucceeded()) {
                return new Result(Http.Outcome.PRECONDITION_FAILED, value(response.getResponses(0).getResponseRange().getKvsList()));
            }
            KeyValue previous = response.getResponses(0).getResponsePut().getPrevKv();
            if (previous.getModRevision() != modRevision) {
                throw new AssertionError("A transaction that expected revision " + modRevision + " has replaced " + previous);
            }
            return new Result(Http.Outcome.ACKNOWLEDGED, expected.isEmpty() ? expected : value(previous));
        });
    }

    private boolean write(
            String key, Operation.Kind kind, Optional<String> value, Optional<String> expected,
            Function<KVGrpc.KVBlockingStub, Result> call) {
        EtcdConnection node = anyNode();
        Operation sent = new Operation(key, kind, history.now(), Operation.NEVER, value, expected, false);
        Result result;
        try {
            result = call.apply(node.kv(timeout));
        } catch (StatusRuntimeException e) {
            result = new Result(outcome(e), Optional.empty());
        }
        if (history.write(node.toString(), sent, result.outcome(), result.found()) != Http.Outcome.ACKNOWLEDGED) {
            return false;
        }
        acknowledged.incrementAndGet();
        return true;
    }

    /** Throws an error that no fault explains. A restarted node may not know the token until it has caught up. */
    private static Http.Outcome outcome(StatusRuntimeException error) {
        Status status = error.getStatus();
        return switch (String.valueOf(status.getDescription())) {
            case "etcdserver: no leader", "etcdserver: too many requests", "etcdserver: invalid auth token" -> Http.Outcome.NOT_APPLIED;
            default -> {
                boolean ofConnection = status.getCause() != null || status.getCode() == Status.Code.CANCELLED;
                if (!ofConnection && status.getCode() != Status.Code.UNAVAILABLE && status.getCode() != Status.Code.DEADLINE_EXCEEDED) {
                    throw error;
                }
                yield Http.Outcome.UNKNOWN;
            }
        };
    }

    private PutRequest nextPut(String key) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(name + "-" + ++values)).setPrevKv(true).build();
    }

    private EtcdConnection anyNode() {
        return nodes.get(random.nextInt(nodes.size()));
    }

    private static RangeRequest range(String key) {
        return RangeRequest.newBuilder().setKey(bytes(key)).build();
    }

    private static Optional<String> value(List<KeyValue> found) {
        return found.isEmpty() ? ClientHistory.DELETED : value(found.getFirst());
    }

    private static Optional<String> value(KeyValue entry) {
        return entry.getKey().isEmpty() ? ClientHistory.DELETED : Optional.of(entry.getValue().toStringUtf8());
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
