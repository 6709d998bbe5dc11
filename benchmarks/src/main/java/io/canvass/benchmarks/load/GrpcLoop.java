package io.canvass.benchmarks.load;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/** Runs a workload on connections to etcd's gRPC API, on one thread. A lost connection fails the run. */
final class GrpcLoop implements LoadRun.Loop {
    private static final int INPUT_BYTES = 64 * 1024;
    private static final int TICK_MILLIS = 10;
    private static final int SETUP_SECONDS = 120;

    private final LoadOptions options;
    private final Tally tally = new Tally();
    private final List<Link> links = new ArrayList<>();
    private final Selector selector = Selector.open();
    private final GrpcWorkload workload;

    GrpcLoop(LoadOptions options, List<URI> targets, IntSupplier keys) throws IOException {
        this.options = options;
        targets.forEach(target -> links.add(new Link(target)));
        List<GrpcSession> sessions = links.stream().map(link -> link.session).toList();
        workload = switch (options.op()) {
            case PUT, FILL -> new Callers(options, sessions, tally, _ -> new KeyCalls.Put(options, keys));
            case GET -> new Callers(options, sessions, tally, _ -> new KeyCalls.Get(options, keys));
            case PAGE -> new Callers(options, sessions, tally, caller -> new PagedList(options, caller));
            case TXN -> new CompareAndPut(options, sessions, tally);
            case WATCH -> new FanOut(options, sessions, tally);
            case KEEPALIVE -> new KeepAlives(options, sessions, tally);
        };
    }

    @Override
    public void prepare() throws IOException {
        for (Link link : links) {
            link.connect(selector);
        }
        workload.prepare();
        if (!drain(SETUP_SECONDS) || !tally.errors().isEmpty()) {
            throw new IOException("The load could not be prepared: " + workload.pending() + " responses are missing. Errors: " + tally.errors());
        }
    }

    @Override
    public Tally run(EventLoop.Schedule schedule) throws IOException {
        workload.start(schedule, System.nanoTime());
        for (long now = System.nanoTime(); !schedule.isOver(now); now = System.nanoTime()) {
            workload.tick(now);
            exchange();
        }
        if (!drain(options.timeoutSeconds())) {
            tally.failed("no answer in " + options.timeoutSeconds() + " s", workload.pending());
        }
        return tally;
    }

    @Override
    public void cleanUp() throws IOException {
        if (workload.pending() == 0) {
            workload.cleanUp();
            drain(SETUP_SECONDS);
        }
    }

    @Override
    public void close() throws IOException {
        for (SelectionKey selection : selector.keys()) {
            selection.channel().close();
        }
        selector.close();
    }

    /** Returns whether all responses arrived in time. */
    private boolean drain(int seconds) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (workload.pending() > 0 && System.nanoTime() - deadline < 0) {
            exchange();
        }
        return workload.pending() == 0;
    }

    private void exchange() throws IOException {
        // A response on one connection may have started a call on another.
        for (SelectionKey selection : selector.keys()) {
            write(selection);
        }
        selector.select(TICK_MILLIS);
        for (SelectionKey selection : selector.selectedKeys()) {
            Link link = (Link) selection.attachment();
            if (((SocketChannel) selection.channel()).read(link.input) < 0) {
                throw new EOFException("The server closed the connection");
            }
            link.session.consume(link.input.flip(), System.nanoTime());
            link.input.compact();
            write(selection);
        }
        selector.selectedKeys().clear();
    }

    private static void write(SelectionKey selection) throws IOException {
        ByteBuffer output = ((Link) selection.attachment()).session.output();
        if (output.position() > 0) {
            ((SocketChannel) selection.channel()).write(output.flip());
            output.compact();
            selection.interestOps(output.position() > 0 ? SelectionKey.OP_READ | SelectionKey.OP_WRITE : SelectionKey.OP_READ);
        }
    }

    private static final class Link {
        final URI target;
        final GrpcSession session;
        final ByteBuffer input = ByteBuffer.allocateDirect(INPUT_BYTES);

        Link(URI target) {
            this.target = target;
            session = new GrpcSession(target.getRawAuthority());
        }

        void connect(Selector selector) throws IOException {
            SocketChannel channel = SocketChannel.open(new InetSocketAddress(target.getHost(), target.getPort()));
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false).register(selector, SelectionKey.OP_READ, this);
        }
    }
}
