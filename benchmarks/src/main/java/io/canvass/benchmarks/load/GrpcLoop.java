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
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/** Runs gRPC connections to etcd on one thread, in a closed loop. A lost connection fails the run. */
final class GrpcLoop implements Callable<Tally> {
    private static final int INPUT_BYTES = 64 * 1024;

    private final LoadOptions options;
    private final EventLoop.Schedule schedule;
    private final List<URI> targets;
    private final IntSupplier keys;
    private final Tally tally = new Tally();
    private final List<Link> links = new ArrayList<>();

    GrpcLoop(LoadOptions options, EventLoop.Schedule schedule, List<URI> targets, IntSupplier keys) {
        this.options = options;
        this.schedule = schedule;
        this.targets = targets;
        this.keys = keys;
    }

    @Override
    public Tally call() throws IOException {
        try (Selector selector = Selector.open()) {
            for (URI target : targets) {
                exchange(connect(target, selector));
            }
            long deadline = schedule.toNanos() + TimeUnit.SECONDS.toNanos(options.timeoutSeconds());
            while (!schedule.isOver(System.nanoTime()) || (inFlight() > 0 && System.nanoTime() - deadline < 0)) {
                selector.select(100);
                for (SelectionKey selection : selector.selectedKeys()) {
                    exchange(selection);
                }
                selector.selectedKeys().clear();
            }
            for (int i = inFlight(); i > 0; i--) {
                tally.failed("no answer in " + options.timeoutSeconds() + " s");
            }
            return tally;
        } finally {
            for (Link link : links) {
                link.channel().close();
            }
        }
    }

    private SelectionKey connect(URI target, Selector selector) throws IOException {
        SocketChannel channel = SocketChannel.open(new InetSocketAddress(target.getHost(), target.getPort()));
        Link link = new Link(channel, new GrpcSession(options, target, schedule, tally), ByteBuffer.allocateDirect(INPUT_BYTES));
        links.add(link);
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
        return channel.register(selector, SelectionKey.OP_READ, link);
    }

    private void exchange(SelectionKey selection) throws IOException {
        Link link = (Link) selection.attachment();
        if (link.channel().read(link.input()) < 0) {
            throw new EOFException("The server closed the connection");
        }
        long now = System.nanoTime();
        link.session().consume(link.input().flip(), now);
        link.input().compact();
        if (!schedule.isOver(now)) {
            link.session().startCalls(keys, now);
        }
        ByteBuffer output = link.session().output();
        if (output.position() > 0) {
            link.channel().write(output.flip());
            output.compact();
        }
        selection.interestOps(output.position() > 0 ? SelectionKey.OP_READ | SelectionKey.OP_WRITE : SelectionKey.OP_READ);
    }

    private int inFlight() {
        return links.stream().mapToInt(link -> link.session().inFlight()).sum();
    }

    private record Link(SocketChannel channel, GrpcSession session, ByteBuffer input) {}
}
