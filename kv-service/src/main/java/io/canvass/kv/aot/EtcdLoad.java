package io.canvass.kv.aot;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import io.canvass.proto.etcd.Compare;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.KeyValue;
import io.canvass.proto.etcd.LeaseGrantRequest;
import io.canvass.proto.etcd.LeaseGrpc;
import io.canvass.proto.etcd.LeaseKeepAliveRequest;
import io.canvass.proto.etcd.LeaseKeepAliveResponse;
import io.canvass.proto.etcd.LeaseRevokeRequest;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.RequestOp;
import io.canvass.proto.etcd.TxnRequest;
import io.canvass.proto.etcd.WatchCreateRequest;
import io.canvass.proto.etcd.WatchGrpc;
import io.canvass.proto.etcd.WatchRequest;
import io.canvass.proto.etcd.WatchResponse;
import io.grpc.ChannelCredentials;
import io.grpc.Deadline;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.ssl.SslBundle;

/** The gRPC calls that train the etcd ports. A client's calls to a node share one connection, as with etcd's clients. Thread-safe. */
final class EtcdLoad implements AutoCloseable {
    private static final int TIMEOUT_SECONDS = 60;
    private static final int TTL_SECONDS = 60;
    private static final int RENEWALS = 8;

    private final int recordingPort;
    private final SslBundle trust;
    private final String token;
    private final List<ManagedChannel> channels;

    /** @param ports the nodes' etcd ports, with that of the recording node first */
    EtcdLoad(List<Integer> ports, SslBundle trust, String token) {
        // Without a configuration, Netty would log every frame.
        LoggingSystem.get(EtcdLoad.class.getClassLoader()).setLogLevel(LoggingSystem.ROOT_LOGGER_NAME, LogLevel.WARN);
        // gRPC would load BoringSSL, which crashes a JVM with musl on arm64.
        System.setProperty("io.grpc.netty.shaded.io.netty.handler.ssl.noOpenSsl", "true");
        this.recordingPort = ports.getFirst();
        this.trust = trust;
        this.token = token;
        channels = ports.stream().map(this::connect).toList();
    }

    /** New credentials have no session to resume, so each connection needs a full handshake. */
    private ManagedChannel connect(int port) {
        ChannelCredentials tls = TlsChannelCredentials.newBuilder().trustManager(trust.getManagers().getTrustManagers()).build();
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        return Grpc.newChannelBuilderForAddress("127.0.0.1", port, tls)
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .proxyDetector(_ -> null)
                .directExecutor()
                .build();
    }

    /** Reads the key and writes it. Some writes are conditional, in the form that kube-apiserver uses. */
    void readAndWrite(int node, String key, String value) {
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channels.get(node)).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        RangeRequest get = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
        PutRequest put = PutRequest.newBuilder().setKey(get.getKey()).setValue(ByteString.copyFromUtf8(value)).build();
        try {
            long revision = kv.range(get).getKvsList().stream().mapToLong(KeyValue::getModRevision).sum();
            if (ThreadLocalRandom.current().nextInt(4) > 0) {
                kv.put(put);
            } else {
                kv.txn(TxnRequest.newBuilder()
                        .addCompare(Compare.newBuilder().setKey(get.getKey()).setTarget(Compare.CompareTarget.MOD).setModRevision(revision))
                        .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                        .addFailure(RequestOp.newBuilder().setRequestRange(get))
                        .build());
            }
        } catch (StatusRuntimeException e) {
            requireTransient(e.getStatus());
        }
    }

    /** Connects to the recording node, watches a key, writes that key with a lease, and renews and revokes the lease. */
    void startAndStopAnInstance() throws InterruptedException {
        ManagedChannel channel = connect(recordingPort);
        Deadline deadline = Deadline.after(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        ByteString key = ByteString.copyFromUtf8("train/instances/" + UUID.randomUUID());
        try {
            BlockingClientCall<WatchRequest, WatchResponse> watch = WatchGrpc.newBlockingV2Stub(channel).withDeadline(deadline).watch();
            watch.write(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(key)).build());
            watch.read();
            LeaseGrpc.LeaseBlockingV2Stub leases = LeaseGrpc.newBlockingV2Stub(channel).withDeadline(deadline);
            long lease = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build()).getID();
            KVGrpc.newBlockingV2Stub(channel).withDeadline(deadline).put(PutRequest.newBuilder().setKey(key).setLease(lease).build());
            BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> renewals = leases.leaseKeepAlive();
            for (int i = 0; i < RENEWALS; i++) {
                renewals.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
                renewals.read();
            }
            leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
        } catch (StatusException e) {
            requireTransient(e.getStatus());
        } finally {
            channel.shutdownNow();
        }
    }

    /**
     * Tolerates temporary errors. On a slow machine the cluster can lose its leader, which must not fail the training.
     */
    private static void requireTransient(Status status) {
        if (status.getCode() != Status.Code.UNAVAILABLE && status.getCode() != Status.Code.RESOURCE_EXHAUSTED) {
            throw status.asRuntimeException();
        }
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
