package io.canvass.raft.transport;

import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

import io.canvass.proto.raft.v1.RelayGrpc;
import io.canvass.proto.raft.v1.TunnelFrame;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.group.ChannelGroup;
import io.grpc.netty.shaded.io.netty.channel.group.DefaultChannelGroup;
import io.grpc.netty.shaded.io.netty.channel.local.LocalAddress;
import io.grpc.netty.shaded.io.netty.channel.local.LocalChannel;
import io.grpc.netty.shaded.io.netty.channel.local.LocalServerChannel;

/**
 * An address inside this JVM that leads to one peer through a relay. gRPC dials it like the peer's own, so TLS and the
 * handshake run from end to end. Each tunnel has its own connection to the relay, so that no heartbeat waits behind a
 * snapshot. Thread-safe.
 */
final class Detour {
    private final String relay;
    private final Supplier<Optional<ManagedChannel>> toRelay;
    private final TunnelFrame opening;
    private final LocalAddress address = new LocalAddress(UUID.randomUUID().toString());
    private final ChannelGroup connections;
    private volatile String failure = "";

    /** @param toRelay creates a channel, unless the direct link to the relay is down */
    Detour(PeerContext context, String peer, String relay, Supplier<Optional<ManagedChannel>> toRelay) {
        this.relay = relay;
        this.toRelay = toRelay;
        opening = TunnelFrame.newBuilder()
                .setOpen(TunnelFrame.Open.newBuilder()
                        .setClusterId(WireValues.uuid(context.config().clusterId()))
                        .setFrom(WireValues.key(context.config().self()))
                        .setTo(peer))
                .build();
        EventLoopGroup loop = context.eventLoops().detours();
        connections = new DefaultChannelGroup(loop.next(), true);
        connections.add(new ServerBootstrap()
                .group(loop)
                .channel(LocalServerChannel.class)
                .childHandler(new ChannelInitializer<LocalChannel>() {
                    @Override
                    protected void initChannel(LocalChannel connection) {
                        accept(connection);
                    }
                })
                .bind(address)
                .channel());
    }

    LocalAddress address() {
        return address;
    }

    /** Adds the relay, and why its last tunnel ended, to the reason for which a connection failed. */
    String explain(String why) {
        return "Through " + relay + ": " + why + failure;
    }

    void close() {
        var _ = connections.close();
    }

    private void accept(LocalChannel connection) {
        connections.add(connection);
        ManagedChannel channel = toRelay.get().orElse(null);
        if (channel == null) {
            failure = ". The relay is not connected";
            var _ = connection.close();
            return;
        }
        ClientCall<TunnelFrame, TunnelFrame> call = channel.newCall(RelayGrpc.getTunnelMethod(), CallOptions.DEFAULT);
        TunnelEnd end = new TunnelEnd(connection.eventLoop(), call::sendMessage);
        call.start(new ClientCall.Listener<>() {
            @Override
            public void onMessage(TunnelFrame frame) {
                end.received(frame);
                call.request(1);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                failure = connection.isOpen() ? ". The tunnel ended: " + status.getDescription() : "";
                end.close();
            }
        }, new Metadata());
        call.sendMessage(opening);
        call.request(1);
        connection.pipeline().addLast(end);
        var _ = connection.closeFuture().addListener(_ -> channel.shutdownNow());
    }
}
