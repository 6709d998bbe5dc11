package io.canvass.kv.e2e.benchmark;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

import javax.net.ssl.SSLException;

import com.google.protobuf.ByteString;
import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.pool.AbstractChannelPoolHandler;
import io.grpc.netty.shaded.io.netty.channel.pool.SimpleChannelPool;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpClientCodec;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObjectAggregator;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpStatusClass;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;

/** Reads and writes over HTTP/1.1, on connections that stay open. */
final class RestCalls {
    private static final int MAX_RESPONSE_BYTES = 65_536;

    private final Servers servers;
    private final Supplier<String> token;
    private final IntSupplier anyKey;
    private final List<SimpleChannelPool> pools;

    /** @param contentType empty for none */
    record Request(HttpMethod method, String path, ByteString body, String contentType) {
        Request(HttpMethod method, String path, ByteString body) {
            this(method, path, body, "");
        }
    }

    RestCalls(Servers servers, Supplier<String> token, IntSupplier anyKey, EventLoop loop) throws SSLException {
        this.servers = servers;
        this.token = token;
        this.anyKey = anyKey;
        SslContext tls = servers.withCertificate(SslContextBuilder.forClient()).trustManager(Store.AUTHORITY.toFile()).build();
        Bootstrap client = new Bootstrap().group(loop).channel(EpollSocketChannel.class);
        pools = servers.nodes().stream()
                .map(node -> new SimpleChannelPool(client.clone().remoteAddress(node.id(), servers.restPort()), new AbstractChannelPoolHandler() {
                    @Override
                    public void channelCreated(Channel channel) {
                        channel.pipeline().addLast(tls.newHandler(channel.alloc(), node.id(), servers.restPort()), new HttpClientCodec(),
                                new HttpObjectAggregator(MAX_RESPONSE_BYTES), new Receiver());
                    }
                }))
                .toList();
    }

    CompletableFuture<?> get(int turn) {
        int key = anyKey.getAsInt();
        return send(turn, servers.restRead(Keys.name(key))).thenAccept(body -> Tally.check(Keys.isValueOf(key, servers.restValue(body)), body));
    }

    CompletableFuture<?> put(int turn) {
        int key = anyKey.getAsInt();
        return send(turn, servers.restWrite(Keys.name(key), Keys.newValue(key)))
                .thenAccept(body -> Tally.check(body.toStringUtf8().contains("\"revision\""), body));
    }

    CompletableFuture<ByteString> send(int turn, Request request) {
        int node = turn % pools.size();
        FullHttpRequest message = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1, request.method(), request.path(), Unpooled.wrappedBuffer(request.body().toByteArray()));
        message.headers().set(HttpHeaderNames.HOST, servers.nodes().get(node).id()).set(HttpHeaderNames.AUTHORIZATION, servers.authorization(token.get()));
        if (!request.body().isEmpty()) {
            message.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, request.body().size());
        }
        if (!request.contentType().isEmpty()) {
            message.headers().set(HttpHeaderNames.CONTENT_TYPE, request.contentType());
        }
        CompletableFuture<ByteString> answer = new CompletableFuture<>();
        Future<Channel> connection = pools.get(node).acquire();
        var _ = connection.addListener(_ -> {
            if (connection.isSuccess()) {
                connection.getNow().pipeline().get(Receiver.class).answer = answer;
                var _ = connection.getNow().writeAndFlush(message);
            } else {
                answer.completeExceptionally(connection.cause());
            }
        });
        return answer.whenComplete((_, _) -> {
            if (connection.isSuccess()) {
                var _ = pools.get(node).release(connection.getNow());
            }
        });
    }

    private static final class Receiver extends SimpleChannelInboundHandler<FullHttpResponse> {
        private CompletableFuture<ByteString> answer = new CompletableFuture<>();

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
            ByteString body = ByteString.copyFrom(response.content().nioBuffer());
            if (response.status().codeClass() == HttpStatusClass.SUCCESS) {
                answer.complete(body);
            } else {
                answer.completeExceptionally(new IOException(response.status() + " " + body.toStringUtf8()));
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            answer.completeExceptionally(new IOException("The node closed the connection"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable error) {
            var _ = context.close();
            answer.completeExceptionally(error);
        }
    }
}
