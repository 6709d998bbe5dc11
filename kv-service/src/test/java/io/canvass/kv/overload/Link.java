package io.canvass.kv.overload;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;

import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2WindowUpdateFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2GoAwayFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Settings;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2SettingsFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.AttributeKey;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;
import io.grpc.netty.shaded.io.netty.util.concurrent.Promise;

/** The way to one port: a pool of connections, as a proxy has. Only for the loop's thread. */
final class Link {
    enum Protocol {
        TCP,
        HTTP1,
        /** Falls back to HTTP/1.1 if the server chooses that. */
        HTTP2,
        GRPC
    }

    private static final int STREAMS = 100;
    /** More handshakes at once would overload only the processors, and keep the clients from reaching the budgets. */
    private static final int HANDSHAKES = 3;
    private static final AttributeKey<Boolean> REUSED = AttributeKey.valueOf("reused");

    /** The clients that wait for {@link #open}. They keep the count. */
    int opening;

    private final EventLoop loop;
    private final int port;
    private final Protocol protocol;
    private final SslContext http1;
    private final SslContext both;
    private final List<Shared> shared = new ArrayList<>();
    private final Deque<Channel> idle = new ArrayDeque<>();
    private final Deque<Promise<Channel>> queued = new ArrayDeque<>();
    private int handshakes;
    private long declinedUntilNanos = System.nanoTime();

    Link(EventLoop loop, int port, Protocol protocol, TrustManager trust) throws SSLException {
        this.loop = loop;
        this.port = port;
        this.protocol = protocol;
        http1 = tls(trust, "http/1.1");
        both = protocol == Protocol.GRPC ? tls(trust, "h2") : tls(trust, "h2", "http/1.1");
    }

    /** Netty's native TLS leaves the processors to the nodes. Every connection has a full handshake, as a new client has. */
    private static SslContext tls(TrustManager trust, String... offered) throws SSLException {
        return SslContextBuilder.forClient()
                .trustManager(trust)
                .endpointIdentificationAlgorithm(null)
                .applicationProtocolConfig(new ApplicationProtocolConfig(
                        ApplicationProtocolConfig.Protocol.ALPN, ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT, offered))
                .build();
    }

    /**
     * A stream's window. On the etcd port it holds a whole response. Otherwise the last bytes would wait until this
     * thread has worked through the socket's buffers, and a busy one would count as a slow client.
     */
    private int window() {
        return protocol == Protocol.GRPC ? 2 * Attempts.LARGE_BYTES : 1 << 20;
    }

    /** Returns a connection or stream that is ready for a request. */
    Future<Channel> open() {
        if (protocol == Protocol.TCP) {
            return connect(http1);
        }
        return shared.stream().filter(open -> open.streams < open.allowed).findFirst().map(Shared::stream)
                .orElseGet(() -> protocol == Protocol.HTTP1 || System.nanoTime() - declinedUntilNanos < 0 ? pooled() : new Shared().stream());
    }

    /** Takes back an HTTP/1.1 connection whose exchange is complete. */
    void reuse(Channel channel) {
        channel.attr(REUSED).set(true);
        idle.push(channel);
        serveQueue();
    }

    static boolean isReused(Channel channel) {
        return channel.hasAttr(REUSED);
    }

    private Future<Channel> pooled() {
        Promise<Channel> ready = loop.newPromise();
        queued.add(ready);
        serveQueue();
        return ready;
    }

    private void serveQueue() {
        idle.removeIf(channel -> !channel.isActive());
        while (!queued.isEmpty() && !idle.isEmpty()) {
            queued.remove().trySuccess(idle.pop());
        }
        while (!queued.isEmpty() && handshakes < HANDSHAKES && !loop.isShuttingDown()) {
            handshakes++;
            Promise<Channel> ready = queued.remove();
            then(connect(http1), ready, ready::trySuccess);
            var _ = ready.addListener(_ -> {
                handshakes--;
                serveQueue();
            });
        }
    }

    private Future<Channel> connect(SslContext tls) {
        Promise<Channel> ready = loop.newPromise();
        ChannelFuture connected = new Bootstrap().group(loop).channel(NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 0)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (protocol != Protocol.TCP) {
                            SslHandler handler = tls.newHandler(channel.alloc());
                            handler.setHandshakeTimeoutMillis(Attempts.ANSWER.toMillis());
                            then(handler.handshakeFuture(), ready, ready::trySuccess);
                            channel.pipeline().addLast(handler);
                        }
                        channel.pipeline().addLast("errors", new ChannelInboundHandlerAdapter() {
                            @Override
                            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                                if (context.pipeline().get("frames") != null) {
                                    System.out.println("An HTTP/2 connection failed: " + cause);
                                }
                                var _ = context.close();
                            }
                        });
                    }
                })
                .connect(InetAddress.getLoopbackAddress(), port);
        then(connected, ready, _ -> {
            if (protocol == Protocol.TCP) {
                ready.trySuccess(connected.channel());
            }
        });
        return ready;
    }

    private static <T> void then(Future<T> step, Promise<Channel> result, Consumer<T> next) {
        var _ = step.addListener(_ -> {
            if (step.isSuccess()) {
                next.accept(step.getNow());
            } else {
                result.tryFailure(step.cause());
            }
        });
    }

    /** Opens streams once it knows the server's limits, and closes with its last stream. */
    private final class Shared extends SimpleChannelInboundHandler<Object> {
        private final Promise<Channel> settled = loop.newPromise();
        private int streams;
        private long allowed = STREAMS;
        private boolean declined;

        Shared() {
            shared.add(this);
            var _ = settled.addListener(_ -> shared.removeIf(open -> open.settled.cause() != null));
            then(connect(both), settled, channel -> {
                if ("h2".equals(channel.pipeline().get(SslHandler.class).applicationProtocol())) {
                    channel.pipeline()
                            .addBefore("errors", "frames", Http2FrameCodecBuilder.forClient().gracefulShutdownTimeoutMillis(0)
                                    .initialSettings(Http2Settings.defaultSettings().initialWindowSize(window())).build())
                            .addBefore("errors", "streams", new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()))
                            .addBefore("errors", "shared", this)
                            .flush();
                } else {
                    shared.remove(this);
                    declined = true;
                    declinedUntilNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(2);
                    settled.trySuccess(channel);
                }
            });
        }

        Future<Channel> stream() {
            boolean first = streams++ == 0;
            Promise<Channel> ready = loop.newPromise();
            then(settled, ready, parent -> {
                if (declined) {
                    then(first ? settled : pooled(), ready, ready::trySuccess);
                } else {
                    then(new Http2StreamChannelBootstrap(parent).open(), ready, stream -> {
                        var _ = stream.closeFuture().addListener(_ -> loop.execute(() -> left(parent)));
                        ready.trySuccess(stream);
                    });
                }
            });
            return ready;
        }

        private void left(Channel parent) {
            if (--streams == 0) {
                shared.remove(this);
                var _ = parent.close();
            }
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, Object frame) {
            if (frame instanceof Http2GoAwayFrame end) {
                System.out.println("An HTTP/2 connection got GOAWAY " + end.errorCode() + ": " + end.content().toString(StandardCharsets.UTF_8));
                shared.remove(this);
            } else if (frame instanceof Http2SettingsFrame limits && !settled.isDone()) {
                allowed = Math.min(STREAMS, Objects.requireNonNullElse(limits.settings().maxConcurrentStreams(), allowed));
                // Otherwise one stream that is not read would stop the others.
                var _ = context.writeAndFlush(new DefaultHttp2WindowUpdateFrame(64 << 20));
                settled.trySuccess(context.channel());
            }
        }

        @Override
        public void channelUnregistered(ChannelHandlerContext context) {
            shared.remove(this);
            settled.tryFailure(new IOException("closed before the settings"));
        }
    }
}
