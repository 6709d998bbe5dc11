package io.canvass.kv.etcd.lease;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

import com.google.protobuf.UnsafeByteOperations;
import io.canvass.kv.etcd.call.Calls;
import io.canvass.kv.etcd.call.EtcdError;
import io.canvass.kv.etcd.call.Headers;
import io.canvass.kv.etcd.call.StoreRefusals;
import io.canvass.kv.node.service.Admission.Effect;
import io.canvass.kv.node.service.LeaseOperations;
import io.canvass.kv.node.service.Renewals;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.proto.etcd.LeaseGrantRequest;
import io.canvass.proto.etcd.LeaseGrantResponse;
import io.canvass.proto.etcd.LeaseGrpc;
import io.canvass.proto.etcd.LeaseKeepAliveRequest;
import io.canvass.proto.etcd.LeaseKeepAliveResponse;
import io.canvass.proto.etcd.LeaseLeasesRequest;
import io.canvass.proto.etcd.LeaseLeasesResponse;
import io.canvass.proto.etcd.LeaseRevokeRequest;
import io.canvass.proto.etcd.LeaseRevokeResponse;
import io.canvass.proto.etcd.LeaseStatus;
import io.canvass.proto.etcd.LeaseTimeToLiveRequest;
import io.canvass.proto.etcd.LeaseTimeToLiveResponse;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Bytes;
import io.grpc.stub.StreamObserver;
import org.springframework.stereotype.Component;

/** Grants, renews, revokes and describes leases. etcd counts TTLs in seconds. */
@Component
final class EtcdLeases extends LeaseGrpc.LeaseImplBase {
    private static final long MIN_TTL_SECONDS = 2;
    private static final long MAX_TTL_SECONDS = 9_000_000_000L;

    private final Calls calls;
    private final Headers headers;
    private final LeaseOperations leases;
    private final Renewals renewals;

    EtcdLeases(Calls calls, Headers headers, LeaseOperations leases, Renewals renewals) {
        this.calls = calls;
        this.headers = headers;
        this.leases = leases;
        this.renewals = renewals;
    }

    @Override
    public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> out) {
        calls.unary(out, Effect.WRITE, () -> {
            if (request.getTTL() > MAX_TTL_SECONDS) {
                throw EtcdError.TTL_TOO_LARGE.exception();
            }
            long ttlMillis = Math.min(Math.max(request.getTTL(), MIN_TTL_SECONDS) * 1000, ApplyLimits.MAX_TTL_MILLIS);
            Result result =
                    StoreRefusals.accepted(request.getID() == 0 ? leases.grant(ttlMillis) : leases.grant(ttlMillis, request.getID()));
            return LeaseGrantResponse.newBuilder()
                    .setHeader(headers.at(result.getRevision()))
                    .setID(result.getLease().getId())
                    .setTTL(ttlSeconds(ttlMillis))
                    .build();
        });
    }

    /** Rounds up, because {@code /v1} grants leases of less than a second, and 0 would mean that the lease has ended. */
    static long ttlSeconds(long ttlMillis) {
        return Math.ceilDiv(ttlMillis, 1000);
    }

    @Override
    public void leaseRevoke(LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> out) {
        calls.unary(out, Effect.WRITE, () -> {
            if (request.getID() == 0) {
                throw EtcdError.LEASE_NOT_FOUND.exception();
            }
            Result result = StoreRefusals.accepted(leases.revoke(request.getID()));
            return LeaseRevokeResponse.newBuilder().setHeader(headers.at(result.getRevision())).build();
        });
    }

    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(StreamObserver<LeaseKeepAliveResponse> out) {
        Executor loop = Calls.loop();
        Calls.Stream<LeaseKeepAliveResponse> stream = calls.open(out, Effect.WRITE);
        return new KeepAliveStream(stream, ids -> renewals.renew(ids, loop), headers, calls::statusOf).start();
    }

    @Override
    public void leaseTimeToLive(LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> out) {
        calls.unary(out, Effect.READ, () -> {
            LeaseTimeToLiveResponse.Builder response = LeaseTimeToLiveResponse.newBuilder().setID(request.getID()).setTTL(-1);
            Optional<LeaseOperations.Timed> timed = leases.timed(request.getID());
            if (timed.isPresent()) {
                response.setTTL(timed.get().remainingMillis().orElseThrow(EtcdError.LEADER_CHANGED::exception) / 1000)
                        .setGrantedTTL(ttlSeconds(timed.get().lease().getTtlMillis()));
                for (Bytes key : request.getKeys() ? leases.keys(request.getID()) : List.<Bytes>of()) {
                    response.addKeys(UnsafeByteOperations.unsafeWrap(key.array()));
                }
            }
            return response.setHeader(headers.now()).build();
        });
    }

    @Override
    public void leaseLeases(LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> out) {
        calls.unary(out, Effect.READ, () -> {
            LeaseLeasesResponse.Builder response = LeaseLeasesResponse.newBuilder();
            for (long id : leases.ids()) {
                response.addLeases(LeaseStatus.newBuilder().setID(id));
            }
            return response.setHeader(headers.now()).build();
        });
    }
}
