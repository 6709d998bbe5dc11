package io.canvass.kv.etcd.call;

import io.canvass.kv.node.config.KvProperties;
import io.grpc.Status;

/**
 * What one message may contain. Parsers enforce it, because a small message can describe a large tree of objects.
 *
 * @param grpcBytes exceeds the largest write, so that such a write gets etcd's own error
 * @param jsonBytes the same message in base64
 * @param elements nested messages and items of lists
 */
public record RequestLimits(int grpcBytes, int jsonBytes, int elements) {
    /** etcd allows 128 levels of transactions, and each level has two messages. */
    public static final int MAX_DEPTH = 2 * 128 + 4;

    static final String PROPERTY = "kv.etcd.max-request-size";

    private static final int GRPC_EXTRA_BYTES = 512 << 10;

    public static RequestLimits of(KvProperties settings) {
        int grpcBytes = Math.toIntExact(settings.etcd().maxRequestSize().toBytes()) + GRPC_EXTRA_BYTES;
        // An operation has two messages. With twice as many, the exact check decides near the limit.
        return new RequestLimits(grpcBytes, grpcBytes / 2 * 3, 4 * settings.etcdTxnEntries() + MAX_DEPTH);
    }

    /** The error for too many elements or levels. Only a transaction can have many. */
    public static Status tooComplex() {
        return EtcdError.TOO_MANY_OPERATIONS.ofLimit("kv.txn.max-ops");
    }
}
