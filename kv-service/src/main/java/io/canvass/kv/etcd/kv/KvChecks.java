package io.canvass.kv.etcd.kv;

import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.etcd.call.EtcdError;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.proto.etcd.Compare;
import io.canvass.proto.etcd.DeleteRangeRequest;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.RequestOp;
import io.canvass.proto.etcd.TxnRequest;
import io.grpc.Status;
import org.springframework.stereotype.Component;

/** Checks the form of requests, in etcd's order and with its errors. Thread-safe. */
@Component
final class KvChecks {
    private final int maxListed;

    KvChecks(KvProperties settings) {
        maxListed = settings.etcdTxnListEntries();
    }

    public void check(RangeRequest request) {
        requireKey(request.getKey());
        require(request.getSortOrder() != RangeRequest.SortOrder.UNRECOGNIZED
                && request.getSortTarget() != RangeRequest.SortTarget.UNRECOGNIZED, EtcdError.INVALID_SORT_OPTION);
    }

    void check(PutRequest request) {
        requireKey(request.getKey());
        require(!request.getIgnoreValue() || request.getValue().isEmpty(), EtcdError.VALUE_PROVIDED);
        require(!request.getIgnoreLease() || request.getLease() == 0, EtcdError.LEASE_PROVIDED);
    }

    void check(DeleteRangeRequest request) {
        requireKey(request.getKey());
    }

    /** Keys that are written twice are found later, by the checks of every command. */
    public void check(TxnRequest request) {
        check(request, maxListed, 1);
    }

    /** The lists of a nested transaction may be only as long as the room that the longest list around them leaves. */
    private void check(TxnRequest request, int room, int depth) {
        int longest = Math.max(request.getCompareCount(), Math.max(request.getSuccessCount(), request.getFailureCount()));
        require(longest <= room && depth <= ApplyLimits.MAX_TXN_DEPTH, EtcdError.TOO_MANY_OPERATIONS);
        for (Compare compare : request.getCompareList()) {
            requireKey(compare.getKey());
            if (compare.getResult() == Compare.CompareResult.UNRECOGNIZED || compare.getTarget() == Compare.CompareTarget.UNRECOGNIZED) {
                throw Status.INVALID_ARGUMENT.withDescription("canvass: A comparison has an unknown result or target.").asRuntimeException();
            }
        }
        operations(request).forEach(operation -> {
            switch (operation.getRequestCase()) {
                case REQUEST_RANGE -> check(operation.getRequestRange());
                case REQUEST_PUT -> check(operation.getRequestPut());
                case REQUEST_DELETE_RANGE -> check(operation.getRequestDeleteRange());
                case REQUEST_TXN -> check(operation.getRequestTxn(), room - longest, depth + 1);
                case REQUEST_NOT_SET -> throw EtcdError.KEY_NOT_FOUND.exception();
            }
        });
    }

    /** Whether no branch writes. */
    public static boolean isReadOnly(TxnRequest request) {
        return operations(request)
                .allMatch(operation -> operation.hasRequestRange() || (operation.hasRequestTxn() && isReadOnly(operation.getRequestTxn())));
    }

    private static Stream<RequestOp> operations(TxnRequest request) {
        return Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream());
    }

    private static void requireKey(ByteString key) {
        require(!key.isEmpty(), EtcdError.EMPTY_KEY);
    }

    private static void require(boolean holds, EtcdError otherwise) {
        if (!holds) {
            throw otherwise.exception();
        }
    }
}
