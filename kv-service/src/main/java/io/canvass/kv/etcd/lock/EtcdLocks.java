package io.canvass.kv.etcd.lock;

import com.google.protobuf.ByteString;
import io.canvass.kv.etcd.call.Calls;
import io.canvass.kv.etcd.call.Headers;
import io.canvass.kv.node.service.Admission.Effect;
import io.canvass.kv.node.service.locks.KeyLocks;
import io.canvass.kv.node.service.locks.KeyWait;
import io.canvass.proto.etcd.LockGrpc;
import io.canvass.proto.etcd.LockRequest;
import io.canvass.proto.etcd.LockResponse;
import io.canvass.proto.etcd.UnlockRequest;
import io.canvass.proto.etcd.UnlockResponse;
import io.canvass.proto.kv.v1.Result;
import io.grpc.stub.StreamObserver;
import org.springframework.stereotype.Component;

/** etcd's Lock service. */
@Component
final class EtcdLocks extends LockGrpc.LockImplBase {
    private final Calls calls;
    private final Headers headers;
    private final KeyLocks locks;

    EtcdLocks(Calls calls, Headers headers, KeyLocks locks) {
        this.calls = calls;
        this.headers = headers;
        this.locks = locks;
    }

    @Override
    public void lock(LockRequest request, StreamObserver<LockResponse> out) {
        KeyWait waiter = locks.lock(request.getName(), request.getLease());
        new WaitingCall<>(calls.open(out, Effect.WRITE), waiter, this::locked, LockErrors.SESSION_EXPIRED).start();
    }

    private LockResponse locked(KeyWait.Held held) {
        return LockResponse.newBuilder().setHeader(headers.at(held.revision())).setKey(ByteString.copyFrom(held.key().array())).build();
    }

    @Override
    public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> out) {
        calls.unary(out, Effect.WRITE, () -> {
            Result result = LockErrors.accepted(() -> locks.unlock(LockErrors.requireKey(request.getKey())));
            return UnlockResponse.newBuilder().setHeader(headers.at(result.getRevision())).build();
        });
    }
}
