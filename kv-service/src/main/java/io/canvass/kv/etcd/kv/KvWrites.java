package io.canvass.kv.etcd.kv;

import java.util.function.Function;

import io.canvass.kv.etcd.call.EtcdError;
import io.canvass.kv.etcd.call.EtcdKeys;
import io.canvass.kv.etcd.call.Headers;
import io.canvass.kv.etcd.call.StoreRefusals;
import io.canvass.kv.service.Consistency;
import io.canvass.kv.service.LargeDeletes;
import io.canvass.kv.service.Pending;
import io.canvass.kv.service.ReadBarrier;
import io.canvass.kv.service.Repeat;
import io.canvass.kv.service.Writes;
import io.canvass.kv.store.model.Branches;
import io.canvass.kv.store.model.Commands;
import io.canvass.proto.etcd.CompactionRequest;
import io.canvass.proto.etcd.CompactionResponse;
import io.canvass.proto.etcd.DeleteRangeRequest;
import io.canvass.proto.etcd.DeleteRangeResponse;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.PutResponse;
import io.canvass.proto.etcd.ResponseHeader;
import io.canvass.proto.etcd.TxnRequest;
import io.canvass.proto.etcd.TxnResponse;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Compact;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Txn;
import org.springframework.stereotype.Component;

/** The calls of the KV service that go through the log. Call them inside a request. Thread-safe. */
@Component
public final class KvWrites {
    private final KvChecks checks;
    private final Writes writes;
    private final LargeDeletes deletes;
    private final ReadBarrier reads;
    private final Headers headers;

    KvWrites(KvChecks checks, Writes writes, LargeDeletes deletes, ReadBarrier reads, Headers headers) {
        this.checks = checks;
        this.writes = writes;
        this.deletes = deletes;
        this.reads = reads;
        this.headers = headers;
    }

    /** Blocks only if the request asks for the previous value. */
    public Pending<PutResponse> put(PutRequest request) {
        checks.check(request);
        return begin(
                Command.newBuilder().setPut(TxnTranslation.put(request)),
                result -> TxnTranslation.response(result.getWritten(), headerOf(result)));
    }

    /** Blocks while it reads the sizes of the values that the transaction returns. */
    public Pending<TxnResponse> txn(TxnRequest request) {
        checks.check(request);
        Txn txn = TxnTranslation.command(request);
        boolean large = Branches.everyOperation(txn).stream().anyMatch(operation -> operation.hasDeleteRange() || operation.hasTakeRange())
                && writes.supports(Commands.ETCD_USERS_VERSION);
        return begin(
                Command.newBuilder().setTxn(large ? txn.toBuilder().setLargeDeletes(true).build() : txn),
                result -> TxnTranslation.response(result.getTxn(), headerOf(result)));
    }

    public DeleteRangeResponse deleteRange(DeleteRangeRequest request) {
        checks.check(request);
        Result result = StoreRefusals.accepted(request.getRangeEnd().isEmpty()
                ? writes.write(Command.newBuilder().setDelete(TxnTranslation.delete(request)).build(), Repeat.UNSAFE)
                : deletes.delete(EtcdKeys.range(request.getKey(), request.getRangeEnd()), request.getPrevKv()));
        return TxnTranslation.response(result.getDeleted(), headerOf(result));
    }

    public CompactionResponse compact(CompactionRequest request) {
        if (request.getRevision() < 0) {
            throw EtcdError.COMPACTED.exception();
        }
        Compact compact = Compact.newBuilder().setRevision(request.getRevision()).setMustAdvance(true).build();
        Result result = StoreRefusals.accepted(writes.write(Command.newBuilder().setCompact(compact).build(), Repeat.SAFE));
        // A compaction uses no revision, so later calls on this node could not wait for it.
        reads.awaitFreshness(Consistency.LINEARIZABLE);
        return CompactionResponse.newBuilder().setHeader(headerOf(result)).build();
    }

    private <R> Pending<R> begin(Command.Builder command, Function<Result, R> response) {
        Pending<Result> write = writes.begin(command.build(), Repeat.UNSAFE);
        return new Pending<>(write.done(), () -> response.apply(StoreRefusals.accepted(write.get())));
    }

    private ResponseHeader headerOf(Result result) {
        return headers.at(result.getRevision());
    }
}
