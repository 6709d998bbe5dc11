package io.canvass.raft.transport;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import io.canvass.proto.raft.v1.TunnelFrame;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import org.jspecify.annotations.Nullable;

/**
 * Joins a connection to a tunnel's frames, at the caller and at the relay. The other end gets credit only for what the
 * connection has taken, so a slow reader holds one window in each direction. gRPC's own window is too large for that.
 *
 * <p>{@link #received} and {@link #close} may be called from any thread. The rest runs on the connection's loop.
 */
final class TunnelEnd extends SimpleChannelInboundHandler<ByteBuf> {
    static final int WINDOW_BYTES = 256 << 10;
    /** Below the smallest limit for a message. */
    private static final int FRAME_BYTES = TransportConfig.MIN_MESSAGE_BYTES / 2;

    private final Executor loop;
    private final Consumer<TunnelFrame> tunnel;
    /** What the other end may still send. */
    private final AtomicLong granted = new AtomicLong();

    private @Nullable Channel connection;
    private boolean closed;
    private ByteString unsent = ByteString.EMPTY;
    private long credit;
    private int written;

    TunnelEnd(Executor loop, Consumer<TunnelFrame> tunnel) {
        this.loop = loop;
        this.tunnel = tunnel;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        connection = context.channel();
        if (closed) {
            var _ = context.close();
        } else {
            grant(WINDOW_BYTES);
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
        unsent = unsent.concat(ByteString.copyFrom(bytes.nioBuffer()));
        send(context.channel());
    }

    /** The two peers report the loss of their connection themselves. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        var _ = context.close();
    }

    void received(TunnelFrame frame) {
        if (granted.addAndGet(-frame.getData().size()) < 0) {
            close();
            return;
        }
        onLoop(() -> {
            credit += Integer.toUnsignedLong(frame.getCredit());
            Channel open = connection;
            if (open != null && open.isActive()) {
                send(open);
                write(open, frame.getData());
            }
        });
    }

    void close() {
        onLoop(() -> {
            closed = true;
            if (connection != null) {
                var _ = connection.close();
            }
        });
    }

    private void send(Channel from) {
        while (credit > 0 && !unsent.isEmpty()) {
            ByteString data = unsent.substring(0, (int) Math.min(credit, Math.min(unsent.size(), FRAME_BYTES)));
            unsent = unsent.substring(data.size());
            credit -= data.size();
            tunnel.accept(TunnelFrame.newBuilder().setData(data).build());
        }
        from.config().setAutoRead(unsent.isEmpty());
    }

    private void write(Channel to, ByteString data) {
        int size = data.size();
        if (size > 0) {
            var _ = to.writeAndFlush(to.alloc().buffer(size).writeBytes(data.asReadOnlyByteBuffer()))
                    .addListener(done -> {
                        written += size;
                        if (done.isSuccess() && written >= WINDOW_BYTES / 4) {
                            grant(written);
                            written = 0;
                        }
                    });
        }
    }

    private void grant(int bytes) {
        granted.addAndGet(bytes);
        tunnel.accept(TunnelFrame.newBuilder().setCredit(bytes).build());
    }

    private void onLoop(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException _) {
            // The transport is closing, and its connections with it.
        }
    }
}
