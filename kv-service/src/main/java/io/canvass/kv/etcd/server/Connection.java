package io.canvass.kv.etcd.server;

import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLPeerUnverifiedException;

import io.canvass.kv.etcd.call.Backlog;
import io.canvass.kv.etcd.gateway.HttpPeer;
import io.canvass.kv.node.support.tasks.ClientClock;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import org.jspecify.annotations.Nullable;

/**
 * One client's connection, in either protocol. It reads nothing while the client does not take its output, because each request
 * or ping would add to that output. Only the event loop changes it, apart from the time of a ping.
 */
final class Connection extends ChannelInboundHandlerAdapter implements HttpPeer {
    /** What Netty holds for a connection that is not writable, and the answers to its last read. */
    private static final long BLOCKED_BYTES = 128 << 10;

    private final Channel channel;
    private final Backlog backlog;
    private final ClientClock clock;
    private final String address;
    private List<X509Certificate> certificates = List.of();
    private int calls;
    private boolean inputWanted = true;

    /** When the last read happened, if it filled its buffer; 0 if it emptied the socket. */
    private long fullReadNanos;

    /** When the last call ended, or the connection began; 0 during a call. */
    private volatile long idleSinceNanos;

    /** When the connection stopped being writable; 0 while it is writable. */
    private volatile long blockedSinceNanos;

    private volatile boolean identified;
    private volatile @Nullable Runnable ping;
    private volatile long heardNanos;

    /** When the unanswered ping was sent; 0 if there is none. */
    private volatile long pingedNanos;

    Connection(Channel channel, Backlog backlog, ClientClock clock) {
        this.channel = channel;
        this.backlog = backlog;
        this.clock = clock;
        idleSinceNanos = clock.nanos();
        heardNanos = idleSinceNanos;
        address = channel.remoteAddress() instanceof InetSocketAddress remote ? remote.getAddress().getHostAddress() : "";
    }

    /** Call it when the first bytes have arrived, which is after any TLS handshake. */
    void identify() {
        identified = true;
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls == null) {
            return;
        }
        try {
            certificates = Arrays.stream(tls.engine().getSession().getPeerCertificates()).map(X509Certificate.class::cast).toList();
        } catch (SSLPeerUnverifiedException _) {
            // The client showed no certificate.
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        heard();
        fullReadNanos = message instanceof ByteBuf bytes && !bytes.isWritable() ? heardNanos : 0;
        context.fireChannelRead(message);
    }

    @Override
    public boolean hasUnreadInputSince(long nanos) {
        // The clock may have stood still since then.
        return fullReadNanos != 0 && fullReadNanos - nanos >= 0;
    }

    private void heard() {
        heardNanos = clock.nanos();
        pingedNanos = 0;
    }

    void pingWith(Runnable send) {
        ping = send;
    }

    @Override
    public boolean ignoresPing(Duration quiet, Duration limit) {
        long now = clock.nanos();
        Runnable send = ping;
        if (send != null && pingedNanos == 0 && now - heardNanos > quiet.toNanos()) {
            pingedNanos = now;
            onLoop(send);
        }
        return since(pingedNanos, now) > limit.toNanos();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (channel.isWritable()) {
            // A ping may be far behind in the output that the client is taking.
            heard();
        }
        setBlocked(channel.isActive() && !channel.isWritable() ? clock.nanos() : 0);
        context.fireChannelWritabilityChanged();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        setBlocked(0);
        context.fireChannelInactive();
    }

    private void setBlocked(long sinceNanos) {
        backlog.addOutput((sinceNanos == 0 ? 0 : BLOCKED_BYTES) - (blockedSinceNanos == 0 ? 0 : BLOCKED_BYTES));
        blockedSinceNanos = sinceNanos;
        adjustReading();
    }

    @Override
    public void pauseInput() {
        inputWanted = false;
        adjustReading();
    }

    @Override
    public void resumeInput() {
        inputWanted = true;
        adjustReading();
    }

    private void adjustReading() {
        channel.config().setAutoRead(inputWanted && blockedSinceNanos == 0);
    }

    @Override
    public void callBegan() {
        calls++;
        idleSinceNanos = 0;
    }

    @Override
    public void callEnded() {
        if (--calls == 0) {
            idleSinceNanos = clock.nanos();
        }
    }

    boolean isIdentified() {
        return identified;
    }

    /** For how long the connection has had no call; 0 during one. */
    long idleNanos(long now) {
        return since(idleSinceNanos, now);
    }

    /** For how long the connection has not been writable. */
    long blockedNanos(long now) {
        return since(blockedSinceNanos, now);
    }

    private static long since(long thenNanos, long now) {
        return thenNanos == 0 ? 0 : Math.max(1, now - thenNanos);
    }

    @Override
    public String address() {
        return address;
    }

    @Override
    public List<X509Certificate> certificates() {
        return certificates;
    }

    @Override
    public ScheduledExecutorService loop() {
        return channel.eventLoop();
    }

    @Override
    public ClientClock clock() {
        return clock;
    }

    @Override
    public void onLoop(Runnable task) {
        try {
            channel.eventLoop().execute(task);
        } catch (RejectedExecutionException _) {
            // The port has closed, with all its connections.
        }
    }

    /** Makes the HTTP/2 handler send GOAWAY, and close the connection after its last call or at the limit. Any thread may call it. */
    void sendAway(Duration limit) {
        onLoop(() -> {
            Future<?> deadline = channel.eventLoop().schedule(this::close, limit.toNanos(), TimeUnit.NANOSECONDS);
            ChannelFuture _ = channel.closeFuture().addListener(_ -> deadline.cancel(false));
            ChannelFuture _ = channel.close();
        });
    }

    /** Closes the socket at once. The handlers of HTTP/2 and TLS would first wait for the client. */
    @Override
    public void close() {
        onLoop(() -> channel.unsafe().close(channel.voidPromise()));
    }
}
