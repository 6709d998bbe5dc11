package io.canvass.kv.etcd.gateway;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.etcd.gateway.Probes.Answer;
import io.canvass.kv.node.config.InvalidSettingException;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.support.tasks.ClientClock;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.concurrent.DefaultThreadFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.context.SmartLifecycle;
import org.springframework.stereotype.Component;

/**
 * Serves only the {@link Probes}, without TLS, on {@code kv.etcd.metrics-port}. Each connection gets one answer. The port has its own
 * thread and its own limit, so that callers without a certificate cannot displace the clients of the etcd port.
 */
@Component
final class MetricsPort implements SmartLifecycle {
    private static final int MAX_CONNECTIONS = 32;
    private static final long CLOSE_SECONDS = 5;

    private final KvProperties settings;
    private final ServerProperties http;
    private final Probes probes;
    private final ClientClock clock = new ClientClock();
    /** Oldest first. Only the loop uses it. */
    private final SequencedSet<Channel> open = new LinkedHashSet<>();

    private volatile @Nullable EventLoopGroup loop;

    MetricsPort(KvProperties settings, ServerProperties http, Probes probes) {
        this.settings = settings;
        this.http = http;
        this.probes = probes;
    }

    @Override
    public void start() {
        Integer port = settings.etcd().metricsPort();
        if (port == null) {
            return;
        }
        loop = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("kv-etcd-metrics", true), NioIoHandler.newFactory());
        clock.follow(loop, List.of(), () -> !open.isEmpty());
        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.ALLOCATOR, new UnpooledByteBufAllocator(false))
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accept(channel);
                    }
                })
                .bind(new InetSocketAddress(http.getAddress(), port))
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            stop();
            throw new InvalidSettingException(
                    "kv.etcd.metrics-port",
                    port.toString(),
                    "this node cannot listen on that port (" + bound.cause().getMessage() + ")",
                    "stop the process that holds the port, or choose another port");
        }
    }

    private void accept(Channel channel) {
        if (open.size() == MAX_CONNECTIONS) {
            close(open.removeFirst());
        }
        open.add(channel);
        clock.connected();
        Future<?> limit = clock.after(settings.request().headTimeout(), channel.eventLoop(), () -> close(channel));
        ChannelFuture _ = channel.closeFuture().addListener(_ -> {
            open.remove(channel);
            limit.cancel(false);
        });
        // Hand-written probes have bare line feeds, and no second request can hide behind them here.
        HttpDecoderConfig lenient = new HttpDecoderConfig().setStrictLineParsing(false);
        channel.pipeline().addLast(new HttpServerCodec(lenient), new OneRequest());
    }

    private static void close(Channel channel) {
        ChannelFuture _ = channel.close();
    }

    private final class OneRequest extends SimpleChannelInboundHandler<HttpRequest> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpRequest request) {
            Channel channel = context.channel();
            if (channel.config().isAutoRead()) {
                channel.config().setAutoRead(false);
                CompletableFuture<?> _ = answer(request).thenAccept(answer -> send(channel, answer));
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            close(context.channel());
        }
    }

    private CompletableFuture<Answer> answer(HttpRequest request) {
        QueryStringDecoder target = new QueryStringDecoder(request.uri());
        if (!request.decoderResult().isSuccess()) {
            return Probes.now(Answer.plain(400, "The request is malformed or too large."));
        }
        if (!Probes.PATHS.contains(target.rawPath())) {
            return Probes.now(Answer.plain(404, "Not Found. This port serves only /metrics and the probes."));
        }
        return request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD)
                ? probes.answer(target.rawPath(), target.rawQuery())
                : Probes.now(Answer.plain(405, "Method Not Allowed. Use GET."));
    }

    private static void send(Channel channel, Answer answer) {
        byte[] body = answer.text().getBytes(StandardCharsets.UTF_8);
        FullHttpResponse response =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(answer.status()), Unpooled.wrappedBuffer(body));
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, answer.type())
                .set(HttpHeaderNames.CONTENT_LENGTH, body.length)
                .set(HttpHeaderNames.ALLOW, "GET, HEAD")
                .set(HttpHeaderNames.CONNECTION, "close");
        ChannelFuture _ = channel.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void stop() {
        EventLoopGroup running = loop;
        loop = null;
        if (running != null) {
            running.shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
        }
    }

    @Override
    public boolean isRunning() {
        return loop != null;
    }

    /** Answers probes until the client ports have drained. */
    @Override
    public int getPhase() {
        return 0;
    }
}
