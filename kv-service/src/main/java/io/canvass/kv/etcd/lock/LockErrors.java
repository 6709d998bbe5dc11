package io.canvass.kv.etcd.lock;

import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import io.canvass.kv.etcd.call.EtcdError;
import io.canvass.kv.etcd.call.StoreRefusals;
import io.canvass.kv.node.service.RefusedCommand;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** The errors of locks and elections. etcd sends these with the code {@code UNKNOWN}, even if the KV service has another. */
final class LockErrors {
    static final Status SESSION_EXPIRED = Status.UNKNOWN.withDescription("mutex: session is expired");
    static final Status NOT_LEADER = Status.UNKNOWN.withDescription("election: not leader");
    static final Status NO_LEADER = Status.UNKNOWN.withDescription("election: no leader");
    static final Status NO_LEADER_KEY = Status.UNKNOWN.withDescription("\"leader\" field must be provided");

    private LockErrors() {}

    static ByteString requireKey(ByteString key) {
        if (key.isEmpty()) {
            throw unknown(EtcdError.EMPTY_KEY);
        }
        return key;
    }

    /** @throws StatusRuntimeException if the state machine refused the write */
    static Result accepted(Supplier<Result> write) {
        Result result = translated(write);
        if (result.hasRefused()) {
            throw of(result.getRefused());
        }
        return result;
    }

    static <T> T translated(Supplier<T> work) {
        try {
            return work.get();
        } catch (RefusedCommand e) {
            throw of(e.refused());
        }
    }

    private static StatusRuntimeException of(Refused refused) {
        return refused.getReason() == Refused.Reason.LEASE_NOT_FOUND ? unknown(EtcdError.LEASE_NOT_FOUND) : StoreRefusals.of(refused);
    }

    private static StatusRuntimeException unknown(EtcdError error) {
        return Status.UNKNOWN.withDescription(error.status().getDescription()).asRuntimeException();
    }
}
