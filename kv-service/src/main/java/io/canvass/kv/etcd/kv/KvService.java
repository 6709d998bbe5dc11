package io.canvass.kv.etcd.kv;

import java.util.Optional;

import io.canvass.kv.etcd.call.Calls;
import io.canvass.kv.etcd.call.PagedResponse;
import io.canvass.kv.node.service.Admission.Effect;
import io.canvass.kv.node.service.Pending;
import io.canvass.proto.etcd.DeleteRangeResponse;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.PutResponse;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.RangeResponse;
import io.canvass.proto.etcd.TxnRequest;
import io.canvass.proto.etcd.TxnResponse;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import org.springframework.stereotype.Component;

/** etcd's KV service. Thread-safe. */
@Component
final class KvService implements BindableService {
    private final Calls calls;
    private final KvReads reads;
    private final KvWrites writes;
    private final RangeChunks chunks;

    KvService(Calls calls, KvReads reads, KvWrites writes, RangeChunks chunks) {
        this.calls = calls;
        this.reads = reads;
        this.writes = writes;
        this.chunks = chunks;
    }

    /** The generated base class does not fit, because three methods may answer with a {@link PagedResponse}. */
    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(KVGrpc.SERVICE_NAME)
                .addMethod(PagedResponse.allowedIn(KVGrpc.getRangeMethod(), RangeResponse.class), ServerCalls.asyncUnaryCall(this::range))
                .addMethod(PagedResponse.allowedIn(KVGrpc.getTxnMethod(), TxnResponse.class), ServerCalls.asyncUnaryCall(this::txn))
                .addMethod(KVGrpc.getPutMethod(), ServerCalls.asyncUnaryCall(this::put))
                .addMethod(KVGrpc.getRangeStreamMethod(),
                        ServerCalls.asyncServerStreamingCall((request, out) -> calls.chunks(out, Effect.READ, send -> chunks.read(request, send))))
                .addMethod(PagedResponse.allowedIn(KVGrpc.getDeleteRangeMethod(), DeleteRangeResponse.class),
                        ServerCalls.asyncUnaryCall((request, out) -> calls.unary(out, Effect.WRITE, () -> writes.deleteRange(request))))
                .addMethod(KVGrpc.getCompactMethod(),
                        ServerCalls.asyncUnaryCall((request, out) -> calls.unary(out, Effect.ADMINISTER, () -> writes.compact(request))))
                .build();
    }

    private void range(RangeRequest request, StreamObserver<Object> out) {
        KvReads.Read read = reads.new Read(request);
        calls.quick(out, Effect.READ, read::begin, read::get);
    }

    private void txn(TxnRequest request, StreamObserver<Object> out) {
        if (KvChecks.isReadOnly(request)) {
            calls.unary(out, Effect.READ, () -> reads.txn(request));
        } else {
            calls.unary(out, Effect.WRITE, () -> writes.txn(request));
        }
    }

    private void put(PutRequest request, StreamObserver<PutResponse> out) {
        if (request.getPrevKv()) {
            calls.unary(out, Effect.WRITE, () -> writes.put(request).get());
            return;
        }
        calls.quick(out, Effect.WRITE, () -> {
            Pending<PutResponse> put = writes.put(request);
            return new Pending<>(put.done(), () -> Optional.of(put.get()));
        }, () -> writes.put(request).get());
    }
}
