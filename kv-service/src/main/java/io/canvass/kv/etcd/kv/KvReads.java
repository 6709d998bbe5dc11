package io.canvass.kv.etcd.kv;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.Message;
import io.canvass.kv.etcd.call.Calls;
import io.canvass.kv.etcd.call.Headers;
import io.canvass.kv.etcd.call.PagedResponse;
import io.canvass.kv.node.service.Consistency;
import io.canvass.kv.node.service.GuardedQueries;
import io.canvass.kv.node.service.Pending;
import io.canvass.kv.node.service.RangeReads;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.node.service.ReadResult;
import io.canvass.kv.node.support.etcd.EtcdKeys;
import io.canvass.kv.store.KvReader;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.RangeResponse;
import io.canvass.proto.etcd.RequestOp;
import io.canvass.proto.etcd.TxnRequest;
import io.canvass.proto.etcd.TxnResponse;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.raft.core.Bytes;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * The calls of the KV service that this node answers from its own store. Call them inside a request. A response is a message or
 * a {@link PagedResponse}. Thread-safe.
 */
@Component
final class KvReads {
    private static final CompletableFuture<?> NOW = CompletableFuture.completedFuture(true);

    private final KvChecks checks;
    private final ReadBarrier barrier;
    private final GuardedQueries queries;
    private final RangeReads ranges;
    private final Headers headers;

    KvReads(KvChecks checks, ReadBarrier barrier, GuardedQueries queries, RangeReads ranges, Headers headers) {
        this.checks = checks;
        this.barrier = barrier;
        this.queries = queries;
        this.ranges = ranges;
        this.headers = headers;
    }

    /** One range request. It may begin on the event loop, and then end there or on a thread. */
    final class Read {
        private final RangeRequest request;
        private volatile @Nullable CompletableFuture<Void> confirmed;

        Read(RangeRequest request) {
            this.request = request;
        }

        /** Never blocks. The result is empty unless the request is for one key that is in memory. */
        Pending<Optional<Object>> begin() {
            checks.check(request);
            if (request.getSerializable()) {
                return new Pending<>(NOW, () -> {
                    barrier.awaitFreshness(Consistency.LOCAL);
                    return headers.isCaughtUp() ? cached() : Optional.empty();
                });
            }
            CompletableFuture<Void> round = barrier.beginInGroup(Calls.loop());
            confirmed = round;
            return new Pending<>(round, () -> {
                barrier.await(round);
                return cached();
            });
        }

        private Optional<Object> cached() {
            return isOneKey() ? queries.getCached(key()).map(this::response) : Optional.empty();
        }

        Object get() {
            checks.check(request);
            CompletableFuture<Void> round = confirmed;
            if (round != null) {
                barrier.await(round);
            } else {
                awaitFreshness(request);
            }
            if (isOneKey()) {
                return response(queries.get(key()));
            }
            Txn txn = Txn.newBuilder().addThen(Operation.newBuilder().setRange(TxnTranslation.range(request))).build();
            ReadResult result = ranges.read(txn, PagedResponse::entryBytes);
            TxnResponse whole = outline(result);
            RangeResponse range = whole.getResponses(0).getResponseRange();
            return sendable(range.toBuilder().setHeader(whole.getHeader()).build(), result.paged());
        }

        private boolean isOneKey() {
            return request.getRangeEnd().isEmpty() && request.getRevision() <= 0 && !request.getCountOnly()
                    && !request.getKeysOnly() && !hasBounds(request);
        }

        private Bytes key() {
            return Bytes.wrap(request.getKey().toByteArray());
        }

        private RangeResponse response(KvReader.Lookup lookup) {
            RangeResponse.Builder response = RangeResponse.newBuilder().setHeader(headers.at(lookup.revision()));
            lookup.value().ifPresent(entry -> response.addKvs(EtcdKeys.entry(entry)).setCount(1));
            return response.build();
        }
    }

    static boolean hasBounds(RangeRequest request) {
        return (request.getMinModRevision() | request.getMaxModRevision() | request.getMinCreateRevision()
                | request.getMaxCreateRevision()) != 0;
    }

    /** @param request a transaction without writes */
    Object txn(TxnRequest request) {
        checks.check(request);
        // Comparisons alone stay linearizable, because nothing in such a request asks for less.
        if (request.getSuccessCount() + request.getFailureCount() > 0
                && request.getSuccessList().stream().allMatch(KvReads::isSerializable)
                && request.getFailureList().stream().allMatch(KvReads::isSerializable)) {
            awaitReturned();
        } else {
            barrier.awaitFreshness(Consistency.LINEARIZABLE);
        }
        ReadResult result = ranges.read(TxnTranslation.command(request), PagedResponse::entryBytes);
        return sendable(outline(result), result.paged());
    }

    private static boolean isSerializable(RequestOp operation) {
        return operation.getRequestRange().getSerializable();
    }

    void awaitFreshness(RangeRequest request) {
        if (request.getSerializable()) {
            awaitReturned();
        } else {
            barrier.awaitFreshness(Consistency.LINEARIZABLE);
        }
    }

    private void awaitReturned() {
        barrier.awaitFreshness(Consistency.LOCAL);
        headers.awaitReturned();
    }

    private TxnResponse outline(ReadResult result) {
        return TxnTranslation.response(result.done(), headers.at(result.revision()));
    }

    static Object sendable(Message outline, List<ReadResult.Entries> paged) {
        return paged.isEmpty() ? outline : new PagedResponse(outline, paged.stream().map(KvReads::items).toList());
    }

    private static PagedResponse.Items items(ReadResult.Entries entries) {
        return new PagedResponse.Items(entries.encodedBytes(), sink -> entries.forEach(entry -> sink.accept(EtcdKeys.entry(entry))));
    }
}
