package io.canvass.benchmarks.compare;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

import io.canvass.benchmarks.load.BlockingClient;
import io.canvass.benchmarks.load.LoadOptions;

/** The clients of one failover. They find the first acknowledged write among those that were sent after the fault. */
final class FirstWrite implements AutoCloseable {
    private final LoadOptions put;
    private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();
    private final CompletableFuture<Long> acknowledgedAtNanos = new CompletableFuture<>();
    private volatile boolean counting;

    FirstWrite(LoadOptions put) {
        this.put = put;
    }

    /** Starts a client that writes in a closed loop. After a failure, it moves to the next node at once. */
    void startWriter(List<URI> nodes, int first) {
        clients.execute(() -> {
            for (int attempt = first; !clients.isShutdown(); attempt++) {
                try (BlockingClient connection = new BlockingClient(put, nodes.get(attempt % nodes.size()))) {
                    boolean open = true;
                    while (open && !clients.isShutdown()) {
                        open = write(connection);
                    }
                } catch (IOException _) {
                    // Failures are expected until there is a new leader.
                }
            }
        });
    }

    /**
     * Call this when the old leader can no longer commit. Sends one write per interval to the survivors in turn. These writes
     * do not wait for each other, because one that was forwarded to the old leader can hang until its timeout.
     *
     * @return the {@link System#nanoTime} of the first acknowledgement, or empty if there was none within the limit
     */
    OptionalLong await(List<URI> survivors, Duration interval, Duration limit) throws InterruptedException {
        counting = true;
        long start = System.nanoTime();
        for (int i = 0; i < limit.dividedBy(interval) && !acknowledgedAtNanos.isDone(); i++) {
            URI target = survivors.get(i % survivors.size());
            clients.execute(() -> probe(target));
            TimeUnit.NANOSECONDS.sleep(start + (i + 1) * interval.toNanos() - System.nanoTime());
        }
        return acknowledgedAtNanos.isDone() ? OptionalLong.of(acknowledgedAtNanos.join()) : OptionalLong.empty();
    }

    /** Sends one write on a new connection, and returns whether it was acknowledged. */
    boolean probe(URI target) {
        try (BlockingClient connection = new BlockingClient(put, target)) {
            write(connection);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private boolean write(BlockingClient connection) throws IOException {
        boolean counts = counting;
        boolean open = connection.send(ThreadLocalRandom.current().nextInt(put.keys()));
        if (counts) {
            acknowledgedAtNanos.complete(System.nanoTime());
        }
        return open;
    }

    /** Interrupts the clients, which closes their connections. */
    @Override
    public void close() {
        clients.shutdownNow();
        clients.close();
    }
}
