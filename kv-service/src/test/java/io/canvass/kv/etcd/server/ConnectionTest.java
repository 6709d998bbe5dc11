package io.canvass.kv.etcd.server;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.canvass.kv.etcd.call.Backlog;
import io.canvass.kv.node.support.tasks.ClientClock;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.ServerChannel;
import io.netty.channel.SimpleChannelInboundHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;

/** What the rule for slow clients needs from a real event loop, which here reads one small buffer in each round. */
@Tag("full")
class ConnectionTest {
    private static final int READ_BYTES = 64;

    private final Loops loops = new Loops();
    private final ClientClock clock = new ClientClock();
    private final CompletableFuture<Connection> accepted = new CompletableFuture<>();
    private final AtomicInteger received = new AtomicInteger();

    @AfterEach
    void stop() {
        loops.close();
    }

    private Socket connect() throws Exception {
        ChannelFactory<ServerChannel> sockets = loops::newServerChannel;
        Channel listener = new ServerBootstrap()
                .group(loops.acceptor(), loops.workers())
                .channelFactory(sockets)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        Connection connection = new Connection(channel, mock(Backlog.class), clock);
                        channel.config().setRecvByteBufAllocator(new FixedRecvByteBufAllocator(READ_BYTES).maxMessagesPerRead(1));
                        channel.pipeline().addLast(connection, new SimpleChannelInboundHandler<ByteBuf>() {
                            @Override
                            protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
                                received.addAndGet(bytes.readableBytes());
                            }
                        });
                        accepted.complete(connection);
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0).sync().channel();
        return new Socket(InetAddress.getLoopbackAddress(), ((InetSocketAddress) listener.localAddress()).getPort());
    }

    @Test
    void aTaskThatIsOverdueOnABusyLoopSeesTheInputThatArrivedMeanwhile() throws Exception {
        int bytes = 100 * READ_BYTES + 1;
        try (Socket client = connect()) {
            Connection connection = accepted.get();
            long noticed = System.nanoTime();

            CompletableFuture<Boolean> secondLook = new CompletableFuture<>();
            connection.loop().submit(() -> {
                Future<?> _ = connection.loop()
                        .schedule(() -> secondLook.complete(connection.hasUnreadInputSince(noticed)), 1, TimeUnit.MILLISECONDS);
                client.getOutputStream().write(new byte[bytes]);
                Thread.sleep(100);
                return null;
            }).get();

            assertThat(secondLook.get()).isTrue();
            await().atMost(Duration.ofMinutes(1)).until(() -> received.get() == bytes);
            assertThat(connection.loop().submit(() -> connection.hasUnreadInputSince(noticed)).get()).isFalse();
        }
    }

    @Test
    void aPingIsOverdueOnlyAfterTheLoopCouldHaveReadItsAnswer() throws Exception {
        Duration limit = Duration.ofSeconds(1);
        loops.drive(clock, () -> true);
        try (Socket _ = connect()) {
            Connection connection = accepted.get();
            CompletableFuture<Boolean> pinged = new CompletableFuture<>();
            connection.pingWith(() -> pinged.complete(true));

            Future<Boolean> afterLongTask = connection.loop().submit(() -> {
                boolean _ = connection.ignoresPing(Duration.ofNanos(-1), limit);
                Thread.sleep(limit.plusMillis(100));
                return connection.ignoresPing(Duration.ZERO, limit);
            });

            assertThat(afterLongTask.get()).isFalse();
            assertThat(pinged).succeedsWithin(Duration.ofMinutes(1));
            await().atMost(Duration.ofMinutes(1)).until(() -> connection.ignoresPing(Duration.ZERO, limit));
        }
    }

    @Test
    void aClientThatFreezesAfterAFullBufferHasNothingUnread() throws Exception {
        try (Socket client = connect()) {
            Connection connection = accepted.get();
            client.getOutputStream().write(new byte[READ_BYTES]);
            await().atMost(Duration.ofMinutes(1)).until(() -> received.get() == READ_BYTES);
            long noticed = System.nanoTime();

            assertThat(connection.loop().submit(() -> connection.hasUnreadInputSince(noticed)).get()).isFalse();
        }
    }
}
