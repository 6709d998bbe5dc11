package io.canvass.kv.e2e.benchmark;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.proto.etcd.LeaseGrantRequest;
import io.canvass.proto.etcd.LeaseGrantResponse;
import io.canvass.proto.etcd.LeaseGrpc;
import io.canvass.proto.etcd.LeaseKeepAliveRequest;
import io.canvass.proto.etcd.LeaseKeepAliveResponse;
import io.canvass.proto.etcd.LeaseLeasesRequest;
import io.canvass.proto.etcd.LeaseLeasesResponse;
import io.canvass.proto.etcd.LeaseRevokeRequest;
import io.canvass.proto.etcd.LockGrpc;
import io.canvass.proto.etcd.LockRequest;
import io.canvass.proto.etcd.UnlockRequest;
import io.grpc.stub.StreamObserver;

/** The leases of one run, and the calls that use them. */
final class Leases implements AutoCloseable {
    /** Longer than any run. */
    private static final int TTL_SECONDS = 120;
    private static final ByteString LOCK = ByteString.copyFromUtf8("lock");

    private final Store store;
    private final List<Long> ids;
    /** The leases that neither hold the lock nor wait for it. */
    private final Queue<Long> idle;

    Leases(Store store, int count) {
        this.store = store;
        LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build();
        ids = Answer.awaitAll(IntStream.range(0, count).mapToObj(turn ->
                Answer.of(LeaseGrpc.newStub(store.channel(turn))::leaseGrant, request).thenApply(LeaseGrantResponse::getID)));
        idle = new ArrayDeque<>(ids);
    }

    /** Otherwise they would expire during a later run. */
    static void revokeAll(Store store) {
        LeaseGrpc.LeaseStub leader = LeaseGrpc.newStub(store.asAdmin(store.leader()));
        LeaseLeasesResponse all = Answer.awaitAll(Stream.of(Answer.of(leader::leaseLeases, LeaseLeasesRequest.getDefaultInstance()))).getFirst();
        Answer.awaitAll(all.getLeasesList().stream()
                .map(lease -> Answer.of(leader::leaseRevoke, LeaseRevokeRequest.newBuilder().setID(lease.getID()).build())));
    }

    /** Each renewal has its own stream, because etcd serves those of one stream one after the other. */
    CompletableFuture<?> renew(int turn) {
        long id = ids.get(turn % ids.size());
        CompletableFuture<LeaseKeepAliveResponse> answer = Answer.of((request, responses) -> {
            StreamObserver<LeaseKeepAliveRequest> stream = LeaseGrpc.newStub(store.channel(turn)).leaseKeepAlive(responses);
            stream.onNext(request);
            stream.onCompleted();
        }, LeaseKeepAliveRequest.newBuilder().setID(id).build());
        return answer.thenAccept(renewed -> Tally.check(renewed.getID() == id && renewed.getTTL() == TTL_SECONDS, renewed));
    }

    /** Needs a lease for each caller. */
    CompletableFuture<?> lockAndUnlock(int turn) {
        long id = idle.remove();
        LockGrpc.LockStub node = LockGrpc.newStub(store.channel(turn));
        return Answer.of(node::lock, LockRequest.newBuilder().setName(LOCK).setLease(id).build())
                .thenCompose(held -> {
                    Tally.check(held.getKey().toStringUtf8().equals(LOCK.toStringUtf8() + "/" + Long.toHexString(id)), held);
                    return Answer.of(node::unlock, UnlockRequest.newBuilder().setKey(held.getKey()).build());
                })
                .whenComplete((_, _) -> idle.add(id));
    }

    @Override
    public void close() {
        revokeAll(store);
    }
}
