package io.canvass.kv.e2e.harness;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

import javax.net.ssl.SSLContext;

import io.canvass.proto.etcd.KVGrpc;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.grpc.netty.shaded.io.netty.handler.ssl.JdkSslContext;
import io.grpc.stub.MetadataUtils;

/** A gRPC connection to one node's etcd port, with the TLS and token of an {@link Access}. */
public final class EtcdConnection implements AutoCloseable {
    /** Handshakes with a starting node would slow its start. */
    private static final Duration REDIAL_PAUSE = Duration.ofSeconds(1);

    private final String name;
    private final ManagedChannel channel;
    private final AtomicLong redialedNanos = new AtomicLong(System.nanoTime());

    public EtcdConnection(LocalNode node, Access access) {
        this(node.id(), "127.0.0.1", node.etcdPort(), access);
    }

    EtcdConnection(String node, String address, int port, Access access) {
        name = "etcd port of " + node;
        SSLContext tls = access.tls();
        NettyChannelBuilder builder = tls == null
                ? NettyChannelBuilder.forAddress(address, port).usePlaintext()
                : NettyChannelBuilder.forAddress(address, port).overrideAuthority("localhost").sslContext(forHttp2(tls));
        Metadata token = new Metadata();
        if (!access.token().isEmpty()) {
            token.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), access.token());
        }
        channel = builder.intercept(MetadataUtils.newAttachHeadersInterceptor(token)).build();
    }

    /** gRPC by itself would wait up to two minutes before it connects to a restarted node. */
    public Channel channel() {
        long last = redialedNanos.get();
        if (System.nanoTime() - last > REDIAL_PAUSE.toNanos() && redialedNanos.compareAndSet(last, System.nanoTime())) {
            channel.resetConnectBackoff();
        }
        return channel;
    }

    public KVGrpc.KVBlockingStub kv(Duration timeout) {
        return KVGrpc.newBlockingStub(channel()).withDeadlineAfter(timeout);
    }

    @Override
    public String toString() {
        return name;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    private static JdkSslContext forHttp2(SSLContext tls) {
        ApplicationProtocolConfig h2 = new ApplicationProtocolConfig(
                ApplicationProtocolConfig.Protocol.ALPN, ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT, "h2");
        return new JdkSslContext(tls, true, null, IdentityCipherSuiteFilter.INSTANCE, h2, ClientAuth.NONE, null, false);
    }
}
