package io.canvass.kv.aot;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import io.canvass.proto.etcd.Compare;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.KeyValue;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.RequestOp;
import io.canvass.proto.etcd.TxnRequest;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.ssl.SslBundle;

/** The gRPC calls that train a node's etcd port. They share one connection, as those of etcd's clients do. Thread-safe. */
final class EtcdLoad implements AutoCloseable {
    private static final int TIMEOUT_SECONDS = 60;

    private final ManagedChannel channel;

    EtcdLoad(int port, SslBundle trust, String token) {
        // Without a configuration, Netty would log every frame.
        LoggingSystem.get(EtcdLoad.class.getClassLoader()).setLogLevel(LoggingSystem.ROOT_LOGGER_NAME, LogLevel.WARN);
        // gRPC would load BoringSSL, which crashes a JVM with musl on arm64.
        System.setProperty("io.grpc.netty.shaded.io.netty.handler.ssl.noOpenSsl", "true");
        ChannelCredentials tls = TlsChannelCredentials.newBuilder().trustManager(trust.getManagers().getTrustManagers()).build();
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        channel = Grpc.newChannelBuilderForAddress("127.0.0.1", port, tls)
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .proxyDetector(_ -> null)
                .directExecutor()
                .build();
    }

    /** Reads the key and writes it. Some writes are conditional, in the form that kube-apiserver uses. */
    void readAndWrite(String key, String value) {
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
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
            // A slow machine can lose its leader, which is no reason to go without a cache.
            Status.Code code = e.getStatus().getCode();
            if (code != Status.Code.UNAVAILABLE && code != Status.Code.RESOURCE_EXHAUSTED) {
                throw e;
            }
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
