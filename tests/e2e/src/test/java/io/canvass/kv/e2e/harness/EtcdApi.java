package io.canvass.kv.e2e.harness;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import io.canvass.proto.etcd.Event;
import io.canvass.proto.etcd.KeyValue;
import io.canvass.proto.etcd.LeaseGrantRequest;
import io.canvass.proto.etcd.LeaseGrpc;
import io.canvass.proto.etcd.LeaseKeepAliveRequest;
import io.canvass.proto.etcd.LeaseKeepAliveResponse;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.PutResponse;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.WatchCreateRequest;
import io.canvass.proto.etcd.WatchGrpc;
import io.canvass.proto.etcd.WatchRequest;
import io.canvass.proto.etcd.WatchResponse;
import io.grpc.Metadata;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;

/** The etcd API over gRPC. */
record EtcdApi(NamespacedNode node, EtcdConnection connection, Duration timeout) implements Api {
    /** Longer than an ordinary Ethernet frame. */
    private static final String OBJECT = "x".repeat(2000);

    @Override
    public Optional<String> get(String key) {
        RangeRequest range = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
        List<KeyValue> found = call(() -> connection.kv(timeout).range(range)).getKvsList();
        return found.isEmpty() ? ClientHistory.DELETED : Optional.of(found.getFirst().getValue().toStringUtf8());
    }

    @Override
    public void put(String key, String value) {
        call(() -> connection.kv(timeout).put(request(key, value).build()));
    }

    @Override
    public Optional<String> swap(String key, String value) {
        PutResponse response = call(() -> connection.kv(timeout).put(request(key, value).setPrevKv(true).build()));
        return response.hasPrevKv() ? Optional.of(response.getPrevKv().getValue().toStringUtf8()) : ClientHistory.DELETED;
    }

    @Override
    public void count(String key) {
        put(key, OBJECT);
    }

    @Override
    public BooleanSupplier grant(Duration ttl) {
        LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(ttl.toSeconds()).build();
        return new KeepAlive(call(() -> LeaseGrpc.newBlockingStub(connection.channel()).withDeadlineAfter(timeout).leaseGrant(grant)).getID());
    }

    @Override
    public String watch(String prefix, long fromRevision, boolean requireLeader, Consumer<Change> changes) {
        Metadata headers = new Metadata();
        if (requireLeader) {
            headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        }
        BlockingClientCall<WatchRequest, WatchResponse> call = WatchGrpc.newBlockingV2Stub(connection.channel())
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .watch();
        try {
            call.write(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(prefix))
                            .setRangeEnd(ByteString.copyFromUtf8(prefix.replaceFirst("/$", "0")))
                            .setStartRevision(fromRevision))
                    .build());
            WatchResponse response = call.read();
            for (; response != null && !response.getCanceled(); response = call.read()) {
                response.getEventsList().stream().map(Event::getKv).forEach(entry -> changes.accept(
                        new Change(entry.getModRevision(), entry.getKey().toStringUtf8(), entry.getVersion())));
            }
            return response == null ? "OK" : "Cancelled: " + response.getCancelReason();
        } catch (StatusException e) {
            return e.toString();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return e.toString();
        } finally {
            call.cancel("The watch has ended", null);
        }
    }

    @Override
    public void close() {
        connection.close();
    }

    @Override
    public String toString() {
        return node + "/etcd";
    }

    private static PutRequest.Builder request(String key, String value) {
        return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(ByteString.copyFromUtf8(value));
    }

    private static <T> T call(Supplier<T> request) {
        try {
            return request.get();
        } catch (StatusRuntimeException e) {
            boolean refused = "etcdserver: no leader".equals(e.getStatus().getDescription());
            throw new Failure(refused ? Http.Outcome.NOT_APPLIED : Http.Outcome.UNKNOWN, String.valueOf(e.getMessage()));
        }
    }

    /** Keeps one stream open, as etcd's clients do. If the stream ends, one renewal fails and the next opens a new stream. */
    private final class KeepAlive implements BooleanSupplier {
        private final long id;
        private BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream = open();

        KeepAlive(long id) {
            this.id = id;
        }

        @Override
        public boolean getAsBoolean() {
            try {
                stream.write(LeaseKeepAliveRequest.newBuilder().setID(id).build(), timeout.toMillis(), TimeUnit.MILLISECONDS);
                LeaseKeepAliveResponse response = stream.read(timeout.toMillis(), TimeUnit.MILLISECONDS);
                if (response == null) {
                    throw ended("The node has closed the stream");
                }
                return response.getTTL() > 0;
            } catch (StatusException | TimeoutException e) {
                throw ended(e.toString());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("Interrupted", e);
            }
        }

        private Failure ended(String reason) {
            stream.cancel(reason, null);
            stream = open();
            return new Failure(Http.Outcome.UNKNOWN, reason);
        }

        private BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> open() {
            return LeaseGrpc.newBlockingV2Stub(connection.channel()).leaseKeepAlive();
        }
    }
}
