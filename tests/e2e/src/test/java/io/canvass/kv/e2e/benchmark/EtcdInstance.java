package io.canvass.kv.e2e.benchmark;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.LeaseGrantRequest;
import io.canvass.proto.etcd.LeaseGrpc;
import io.canvass.proto.etcd.LeaseKeepAliveRequest;
import io.canvass.proto.etcd.LeaseKeepAliveResponse;
import io.canvass.proto.etcd.LockGrpc;
import io.canvass.proto.etcd.LockRequest;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.RangeResponse;
import io.canvass.proto.etcd.WatchCreateRequest;
import io.canvass.proto.etcd.WatchGrpc;
import io.canvass.proto.etcd.WatchRequest;
import io.canvass.proto.etcd.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * An instance that behaves as etcd's Go client does. It has a connection to each node, and uses the ready ones in turn.
 * It renews on a lasting stream three times in a TTL, and gives a lease up after a TTL without an answer. All instances
 * share one token, which spares etcd a check of the password for each.
 */
final class EtcdInstance extends Instance {
    private static final ByteString WATCHED = ByteString.copyFromUtf8(CONFIGURATION);

    private final Store store;
    private final List<ManagedChannel> connections;
    private final AtomicInteger turn = new AtomicInteger(ThreadLocalRandom.current().nextInt(3));
    private volatile long revision;
    private volatile long lease;

    EtcdInstance(Store store, int number, Duration ttl, Consumer<String> events) {
        super(number, ttl, events);
        this.store = store;
        connections = store.nodes().stream().map(store::connect).toList();
    }

    private Channel next() {
        List<ManagedChannel> ready =
                connections.stream().filter(one -> one.getState(true) == ConnectivityState.READY).toList();
        List<ManagedChannel> usable = ready.isEmpty() ? connections : ready;
        return store.asApplication(usable.get(turn.getAndIncrement() % usable.size()));
    }

    @Override
    void watch() {
        RangeResponse first = KVGrpc.newBlockingStub(next()).withDeadlineAfter(CALL_LIMIT)
                .range(RangeRequest.newBuilder().setKey(WATCHED).build());
        revision = first.getHeader().getRevision();
        saw(first.getKvs(0).getValue().toStringUtf8());
        forever(this::follow);
    }

    private void follow() throws InterruptedException, StatusException {
        BlockingClientCall<WatchRequest, WatchResponse> stream =
                ClientCalls.blockingBidiStreamingCall(next(), WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
        stream.write(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(WATCHED).setStartRevision(revision + 1))
                .build());
        for (WatchResponse response = stream.read(); !response.getCanceled(); response = stream.read()) {
            response.getEventsList().forEach(event -> {
                revision = event.getKv().getModRevision();
                saw(event.getKv().getValue().toStringUtf8());
            });
        }
        stream.cancel("The watch has ended", null);
        throw new IllegalStateException("The node cancelled the watch");
    }

    @Override
    void report(String value) {
        if (lease == 0) {
            lease = grant();
            CompletableFuture<?> _ = keepAlive(lease).thenRun(() -> inBackground(() -> {
                lease = 0;
                repeat(() -> report(version()));
            }));
        }
        var _ = KVGrpc.newBlockingStub(next()).withDeadlineAfter(CALL_LIMIT).put(PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key)).setValue(ByteString.copyFromUtf8(value)).setLease(lease).build());
    }

    @Override
    CompletableFuture<?> acquire() {
        long id = grant();
        var _ = LockGrpc.newBlockingStub(next()).withDeadlineAfter(CALL_LIMIT)
                .lock(LockRequest.newBuilder().setName(ByteString.copyFromUtf8(lock)).setLease(id).build());
        return keepAlive(id);
    }

    private long grant() {
        return LeaseGrpc.newBlockingStub(next()).withDeadlineAfter(CALL_LIMIT)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(ttl.toSeconds()).build()).getID();
    }

    private CompletableFuture<?> keepAlive(long id) {
        return renewEvery(ttl.dividedBy(3), ttl, new Renewal(id));
    }

    @Override
    void disconnect() {
        connections.forEach(ManagedChannel::shutdownNow);
    }

    private final class Renewal implements Callable<Boolean> {
        private final LeaseKeepAliveRequest request;
        /** Null until a renewal has succeeded, and after one has failed. */
        private @Nullable BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> open;

        Renewal(long id) {
            request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
        }

        @Override
        public Boolean call() throws Exception {
            BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream = open != null
                    ? open
                    : ClientCalls.blockingBidiStreamingCall(
                            next(), LeaseGrpc.getLeaseKeepAliveMethod(), CallOptions.DEFAULT);
            open = null;
            stream.write(request);
            LeaseKeepAliveResponse renewed = requireNonNull(stream.read(ttl.toSeconds(), TimeUnit.SECONDS));
            open = stream;
            return renewed.getTTL() > 0;
        }
    }
}
