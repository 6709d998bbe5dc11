package io.canvass.kv.etcd.lock;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import io.canvass.kv.etcd.call.Calls;
import io.canvass.kv.etcd.call.Headers;
import io.canvass.kv.node.service.Admission.Effect;
import io.canvass.kv.node.service.locks.KeyLocks;
import io.canvass.kv.node.service.locks.KeyWait;
import io.canvass.kv.node.service.locks.LeaderFeed;
import io.canvass.kv.node.support.etcd.EtcdKeys;
import io.canvass.proto.etcd.CampaignRequest;
import io.canvass.proto.etcd.CampaignResponse;
import io.canvass.proto.etcd.ElectionGrpc;
import io.canvass.proto.etcd.LeaderKey;
import io.canvass.proto.etcd.LeaderRequest;
import io.canvass.proto.etcd.LeaderResponse;
import io.canvass.proto.etcd.ProclaimRequest;
import io.canvass.proto.etcd.ProclaimResponse;
import io.canvass.proto.etcd.ResignRequest;
import io.canvass.proto.etcd.ResignResponse;
import io.canvass.proto.kv.v1.Result;
import io.grpc.stub.StreamObserver;
import org.springframework.stereotype.Component;

/** etcd's Election service. */
@Component
final class EtcdElections extends ElectionGrpc.ElectionImplBase {
    private final Calls calls;
    private final Headers headers;
    private final KeyLocks locks;

    EtcdElections(Calls calls, Headers headers, KeyLocks locks) {
        this.calls = calls;
        this.headers = headers;
        this.locks = locks;
    }

    @Override
    public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> out) {
        ByteString name = request.getName();
        KeyWait waiter = locks.campaign(name, request.getLease(), request.getValue());
        new WaitingCall<>(calls.open(out, Effect.WRITE), waiter, held -> elected(name, held), LockErrors.NOT_LEADER).start();
    }

    /** As in etcd, the header is that of the write, however long the candidate has waited. */
    private CampaignResponse elected(ByteString name, KeyWait.Held held) {
        return CampaignResponse.newBuilder()
                .setHeader(headers.at(held.queuedRevision()))
                .setLeader(LeaderKey.newBuilder()
                        .setName(name)
                        .setKey(ByteString.copyFrom(held.key().array()))
                        .setRev(held.createRevision())
                        .setLease(held.lease()))
                .build();
    }

    @Override
    public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> out) {
        calls.unary(out, Effect.WRITE, () -> {
            if (!request.hasLeader()) {
                throw LockErrors.NO_LEADER_KEY.asRuntimeException();
            }
            LeaderKey leader = request.getLeader();
            Result result = LockErrors.accepted(
                    () -> locks.proclaim(LockErrors.requireKey(leader.getKey()), leader.getRev(), leader.getLease(), request.getValue()));
            if (!result.getTxn().getSucceeded()) {
                throw LockErrors.NOT_LEADER.asRuntimeException();
            }
            return ProclaimResponse.newBuilder().setHeader(headers.at(result.getRevision())).build();
        });
    }

    @Override
    public void resign(ResignRequest request, StreamObserver<ResignResponse> out) {
        calls.unary(out, Effect.WRITE, () -> {
            if (!request.hasLeader()) {
                throw LockErrors.NO_LEADER_KEY.asRuntimeException();
            }
            LeaderKey leader = request.getLeader();
            Result result = LockErrors.accepted(() -> locks.resign(LockErrors.requireKey(leader.getKey()), leader.getRev()));
            return ResignResponse.newBuilder().setHeader(headers.at(result.getRevision())).build();
        });
    }

    @Override
    public void leader(LeaderRequest request, StreamObserver<LeaderResponse> out) {
        calls.unary(out, Effect.READ, () -> response(locks.leader(request.getName()).orElseThrow(LockErrors.NO_LEADER::asRuntimeException)));
    }

    @Override
    public void observe(LeaderRequest request, StreamObserver<LeaderResponse> out) {
        Calls.Stream<LeaderResponse> stream = calls.open(out, Effect.READ);
        stream.execute(() -> {
            LeaderFeed feed = locks.observe(request.getName());
            stream.onReady(feed::wake);
            report(feed, stream);
        });
    }

    private void report(LeaderFeed feed, Calls.Stream<LeaderResponse> stream) {
        feed.requireOpen();
        while (stream.isReady()) {
            Optional<KeyLocks.Leader> next = feed.poll();
            if (next.isEmpty()) {
                break;
            }
            stream.send(response(next.get()));
        }
        CompletableFuture<?> _ = feed.sleep().thenRun(() -> stream.execute(() -> report(feed, stream)));
    }

    private LeaderResponse response(KeyLocks.Leader leader) {
        return LeaderResponse.newBuilder().setHeader(headers.at(leader.revision())).setKv(EtcdKeys.entry(leader.entry())).build();
    }
}
