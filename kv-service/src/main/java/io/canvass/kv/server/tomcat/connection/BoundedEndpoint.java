package io.canvass.kv.server.tomcat.connection;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.canvass.kv.http.error.ProblemReplies;
import io.canvass.kv.node.config.TcpKeepAlive;
import io.canvass.kv.node.support.tasks.ClientClock;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.apache.catalina.connector.Request;
import org.apache.coyote.Processor;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.NioEndpoint;
import org.apache.tomcat.util.net.SocketBufferHandler;
import org.apache.tomcat.util.net.SocketEvent;
import org.apache.tomcat.util.net.SocketProcessorBase;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.jspecify.annotations.Nullable;

/** Tomcat's socket endpoint, with limits on descriptors, on threads and on the memory of connections that wait. */
public class BoundedEndpoint extends NioEndpoint {
    /** The name of the limit when an idle connection is closed, or a request refused, to make room for new connections. */
    public static final String CONNECTIONS = "server.tomcat.max-connections";
    /** The name of the limit when a slow client is disconnected. */
    public static final String SLOW_CLIENTS = "slow-client-memory";

    /** Threads beyond the active requests, which answer probes and refuse the other requests. */
    static final int SPARE_THREADS = 32;
    /** How many closed sockets may still hold their descriptors, in addition to the spare descriptors. */
    private static final int LEAST_CLOSING = 16;
    /**
     * Idle connections keep their buffers while the number of connections is at most the limit of active requests
     * divided by this.
     */
    private static final int WARM_SHARE = 4;
    private static final int SHORT_QUEUE = 32;

    /** On a nearly full port, the requests that wait for a CPU may hold the limit of connections divided by this. */
    private static final int QUEUE_SHARE = 10;

    private static final int BUFFER_BYTES = 8 << 10;
    private static final long STOP_SECONDS = 2;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /**
     * The limits of one port.
     *
     * @param activeRequests requests that the application serves on threads at once
     * @param slowClientBytes see {@link Stalls}
     * @param spareFiles descriptors beyond the connections. Without them, a full port accepts only a few connections for each
     *     turn of the selector, and on a busy machine its backlog overflows
     */
    public record Limits(int connections, int activeRequests, long slowClientBytes, int spareFiles, int http2Streams) {}

    /** A protocol handler with such an endpoint. Tomcat does not expose a handler's endpoint. */
    public interface Owner {
        ClientClock clock();
    }

    private final ClientClock clock = new ClientClock();
    private final IdleConnections idle = new IdleConnections();
    private final VirtualThreadSchedulerMXBean scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
    private final ProbeThreads probes = new ProbeThreads();
    private final Overtaking overtaking = new Overtaking(this, probes);
    private final Queue<SocketChannel> closing = new ConcurrentLinkedQueue<>();
    private final AtomicInteger closingCount = new AtomicInteger();
    private Limits limits = new Limits(Integer.MAX_VALUE - 1, Integer.MAX_VALUE - SPARE_THREADS, Long.MAX_VALUE, 0, 0);
    private Semaphore threads = new Semaphore(Integer.MAX_VALUE);
    private Stalls stalls = new Stalls(Long.MAX_VALUE, () -> {});
    private @Nullable BoundedHttp2 http2;
    private @Nullable GuardedScheduler ticker;
    private Consumer<String> exceeded = _ -> {};
    private Supplier<ProblemReplies> replies = () -> {
        throw new IllegalStateException("A port without limits refuses nothing");
    };
    private volatile boolean congested;

    public BoundedEndpoint() {
        // A pooled channel would bring the state of its last connection.
        getSocketProperties().setBufferPool(0);
        // Tomcat allocates buffers of these sizes for each new connection, and createChannel ignores them.
        getSocketProperties().setAppReadBufSize(1);
        getSocketProperties().setAppWriteBufSize(1);
    }

    /**
     * Call this before the endpoint starts.
     *
     * @param onExceeded gets the name of the limit for each connection that is closed because of it
     */
    public void limit(Limits chosen, Consumer<String> onExceeded, Supplier<ProblemReplies> problems) {
        replies = problems;
        limits = chosen;
        exceeded = onExceeded;
        threads = new Semaphore(chosen.activeRequests() + SPARE_THREADS, true);
        stalls = new Stalls(chosen.slowClientBytes(), () -> onExceeded.accept(SLOW_CLIENTS));
        // The additional connection is the one that has been accepted, and waits for another one to close.
        setMaxConnections(chosen.connections() + 1);
    }

    protected final Limits limits() {
        return limits;
    }

    void offer(BoundedHttp2 protocol) {
        http2 = protocol;
    }

    Optional<BoundedHttp2> http2() {
        return Optional.ofNullable(http2);
    }

    void exceeded(String limit) {
        exceeded.accept(limit);
    }

    Stalls stalls() {
        return stalls;
    }

    public long slowClientBytes() {
        return stalls.bytes();
    }

    public HandshakeQueue handshakes() {
        return overtaking.handshakes();
    }

    public int openConnections() {
        return connections.size();
    }

    /** The clock of the port on which the request arrived. A connector of another kind has real time. */
    public static ClientClock clockOf(Request request) {
        return request.getConnector().getProtocolHandler() instanceof Owner port ? port.clock() : new ClientClock();
    }

    public ClientClock clock() {
        return clock;
    }

    /** Starts the port's clock. Virtual threads read the requests, so the clock stops while they wait for a CPU. */
    @Override
    public void startInternal() throws Exception {
        ticker = new GuardedScheduler("kv-http-clock");
        clock.follow(ticker, List.<Executor>of(Thread::startVirtualThread), () -> !connections.isEmpty());
        super.startInternal();
    }

    /** Waits briefly for requests on threads. One that reaches the servlet while Tomcat destroys it can deadlock with Tomcat. */
    @Override
    public void stopInternal() {
        super.stopInternal();
        if (ticker != null) {
            ticker.shutdownNow();
        }
        int all = limits.activeRequests() + SPARE_THREADS;
        try {
            if (threads.tryAcquire(all, STOP_SECONDS, TimeUnit.SECONDS)) {
                threads.release(all);
            }
            probes.awaitIdle(STOP_SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    protected NioChannel createChannel(SocketBufferHandler unused) {
        Connection connection = new Connection(this, new LazyBuffers(BUFFER_BYTES, BUFFER_BYTES));
        return isSSLEnabled() ? new LeanChannel.Secure(connection, this) : new LeanChannel.Plain(connection);
    }

    @Override
    protected boolean setSocketOptions(SocketChannel socket) {
        makeRoom();
        try {
            keepAlive(socket);
        } catch (IOException _) {
            // The client has already left, which the first read will show.
        }
        boolean accepted = super.setSocketOptions(socket);
        clock.connected();
        return accepted;
    }

    /** Tomcat has a setting that turns keepalive on, but none for its times. */
    private static void keepAlive(SocketChannel socket) throws IOException {
        socket.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        for (Map.Entry<SocketOption<Integer>, Integer> option : TcpKeepAlive.OPTIONS.entrySet()) {
            if (socket.supportedOptions().contains(option.getKey())) {
                socket.setOption(option.getKey(), option.getValue());
            }
        }
    }

    /** Waits only while every connection has a request in progress or has just become idle. */
    private void makeRoom() {
        while (isRunning() && !isPaused()) {
            int lingering = lingeringDescriptors();
            if (getConnectionCount() > limits.connections()) {
                if (idle.closeOldest()) {
                    exceeded.accept(CONNECTIONS);
                    continue;
                }
            } else if (getConnectionCount() + lingering - LEAST_CLOSING - limits.spareFiles() <= limits.connections()) {
                return;
            } else {
                getPoller().getSelector().wakeup();
            }
            LockSupport.parkNanos(RETRY_NANOS);
        }
    }

    /** A closed socket keeps its descriptor until the next turn of each selector that knows it. */
    private int lingeringDescriptors() {
        for (SocketChannel first = closing.peek(); first != null && !first.isRegistered(); first = closing.peek()) {
            closing.remove();
            closingCount.decrementAndGet();
        }
        return closingCount.get();
    }

    void opened(Connection connection) {
        idle.add(connection);
    }

    void closed(Connection connection) {
        closingCount.incrementAndGet();
        closing.add(connection.channel());
        idle.remove(connection);
    }

    @Override
    public boolean processSocket(SocketWrapperBase<NioChannel> wrapper, SocketEvent event, boolean dispatch) {
        Connection connection = Connection.of(wrapper).orElse(null);
        if (connection != null) {
            idle.remove(connection);
            if (event == SocketEvent.OPEN_READ && dispatch && overtaking.takes(connection)) {
                return true;
            }
        }
        return super.processSocket(wrapper, event, dispatch);
    }

    /** Hands the input to a virtual thread. Returns false if the port is stopping. */
    boolean queue(Connection connection) {
        connection.used();
        return super.processSocket(connection.wrapper(), SocketEvent.OPEN_READ, true);
    }

    boolean hasWaitingRequests() {
        return scheduler.getQueuedVirtualThreadCount() > 0;
    }

    /**
     * Whether a request would get a thread soon. Virtual threads that wait for a carrier have not taken their permits
     * yet.
     */
    boolean hasFreeThread() {
        return scheduler.getQueuedVirtualThreadCount() < Math.min(threads.availablePermits(), SHORT_QUEUE);
    }

    /**
     * Whether requests that wait for a processor are about to fill the port. It would then accept nobody, not even probes, until
     * they have been served. The state lasts until few are left, because the scheduler may run no other virtual threads while
     * new ones keep coming from the poller.
     */
    private boolean isCongested() {
        int share = limits.connections() / QUEUE_SHARE;
        int allowed = congested ? SPARE_THREADS : Math.max(share, SPARE_THREADS);
        congested = getConnectionCount() > limits.connections() - share
                && scheduler.getQueuedVirtualThreadCount() + threads.getQueueLength() > allowed;
        return congested;
    }

    boolean refuseIfCongested(Connection connection) {
        if (!isCongested() || !EarlyRefusal.suits(connection.peek())) {
            return false;
        }
        exceeded.accept(CONNECTIONS);
        try {
            EarlyRefusal.send(connection, limits.connections(), replies.get());
            discardRefused(connection);
        } catch (IOException _) {
            connection.wrapper().close();
        }
        return true;
    }

    void discardRefused(Connection connection) {
        boolean _ = discardUnread(connection, connection.wrapper());
        if (!connection.wrapper().isClosed()) {
            rest(connection);
        }
    }

    /** Returns true if the next input belongs to a new request. */
    private boolean discardUnread(Connection connection, SocketWrapperBase<NioChannel> wrapper) {
        UnreadBody body = connection.unread();
        if (body == null) {
            return true;
        }
        if (!body.discard(wrapper, clock)) {
            wrapper.close();
            return false;
        }
        if (!body.isDiscarded()) {
            wrapper.registerReadInterest();
            return false;
        }
        connection.unread(null);
        wrapper.setReadTimeout(getKeepAliveTimeout());
        return true;
    }

    /** Whether another thread than Tomcat's serves the connection now. */
    protected boolean isLent(SocketWrapperBase<NioChannel> wrapper) {
        return false;
    }

    /** Called with the connection's lock when input has arrived. Returns false if Tomcat must process it. */
    protected boolean lend(SocketWrapperBase<NioChannel> wrapper) {
        return false;
    }

    /** Like {@link #lend}, but on a request thread, so it may block. */
    protected boolean serve(SocketWrapperBase<NioChannel> wrapper) {
        return false;
    }

    /** Records that the connection waits for its client. No other thread may be using it. */
    protected final void rest(Connection connection) {
        if (connection.wrapper().getCurrentProcessor() instanceof LeanProcessor incomplete) {
            connection.awaitsHeaders(incomplete.getRequest().getStartTimeNanos());
            connection.holdsRequest(incomplete.shrinkIncomplete() + connection.dropBuffers());
        } else if (connection.isUpgraded()) {
            connection.holdsRequest(0);
        } else {
            connection.forgetProcessor();
            connection.holdsRequest(getConnectionCount() > limits.activeRequests() / WARM_SHARE ? connection.dropBuffers() : 0);
        }
        idle.add(connection);
    }

    @Override
    protected SocketProcessorBase<NioChannel> createSocketProcessor(SocketWrapperBase<NioChannel> wrapper, SocketEvent event) {
        return new Turn(wrapper, event);
    }

    /** Handles one event of a connection. Tomcat holds the connection's lock meanwhile. */
    private final class Turn extends SocketProcessor {
        Turn(SocketWrapperBase<NioChannel> wrapper, SocketEvent event) {
            super(wrapper, event);
        }

        @Override
        protected void doRun() {
            // Tomcat reuses this object as soon as its own doRun ends.
            SocketWrapperBase<NioChannel> wrapper = socketWrapper;
            Connection connection = Connection.of(wrapper).orElse(null);
            if (connection == null || isLent(wrapper)) {
                return;
            }
            boolean lent = false;
            if (event != SocketEvent.OPEN_READ || isParked(wrapper) || connection.isUpgraded()) {
                super.doRun();
            } else if (ProbeThreads.isCurrent()) {
                lent = !wrapper.isClosed() && read(connection, wrapper);
            } else {
                // A burst waits here, where it has no large buffers yet.
                threads.acquireUninterruptibly();
                try {
                    lent = !wrapper.isClosed() && read(connection, wrapper);
                } finally {
                    threads.release();
                }
            }
            if (!lent && !wrapper.isClosed() && !isParked(wrapper)) {
                rest(connection);
            }
        }

        /** Returns true if the connection was lent. */
        private boolean read(Connection connection, SocketWrapperBase<NioChannel> wrapper) {
            boolean cutShort = connection.buffers().widen();
            if (!connection.shakeHands() || !discardUnread(connection, wrapper)) {
                return false;
            }
            if (wrapper.getCurrentProcessor() == null) {
                connection.holdsRequest(0);
            }
            // Other bytes in the buffer are a request that the event loops have declined.
            if ((cutShort || connection.buffers().isReadBufferEmpty()) && lend(wrapper)) {
                return true;
            }
            if (serve(wrapper)) {
                return true;
            }
            super.doRun();
            // The rest may be in a buffer already, where the selector does not see it.
            if (connection.unread() != null) {
                processSocket(wrapper, SocketEvent.OPEN_READ, true);
            }
            return false;
        }

        private static boolean isParked(SocketWrapperBase<NioChannel> wrapper) {
            return wrapper.getCurrentProcessor() instanceof Processor processor && processor.isAsync();
        }
    }
}
