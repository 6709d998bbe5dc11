package io.canvass.benchmarks.libraries;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import io.canvass.benchmarks.raft.RaftGroup;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.embed.Replica;
import io.canvass.raft.embed.ReplicaBuilder;
import io.canvass.raft.embed.ReplicatedState;

/** The Raft module with its default settings. */
public final class CanvassGroup implements RaftGroup {
    private final List<Replica> replicas = new ArrayList<>();

    @Override
    public void start(Path directory, int firstPort) throws IOException {
        // The first start of a replica waits for the others.
        try (ExecutorService executor = Executors.newFixedThreadPool(REPLICAS)) {
            List<Future<Replica>> starting = new ArrayList<>();
            for (int i = 0; i < REPLICAS; i++) {
                ReplicaBuilder builder = Replica.builder("n" + i, directory.resolve("n" + i)).electionTimeout(Duration.ofMillis(ELECTION_MILLIS));
                for (int voter = 0; voter < REPLICAS; voter++) {
                    builder.voter("n" + voter, HOST + ":" + (firstPort + voter));
                }
                starting.add(executor.submit(() -> builder.start(new EmptyState())));
            }
            for (Future<Replica> replica : starting) {
                replicas.add(replica.get());
            }
        } catch (ExecutionException | InterruptedException e) {
            throw new IOException("A replica did not start", e);
        }
    }

    @Override
    public boolean leads(int replica) {
        return replicas.get(replica).node().leadership().here();
    }

    @Override
    public CompletableFuture<?> propose(int replica, byte[] command) {
        return replicas.get(replica).node().propose(Bytes.wrap(command));
    }

    private static final class EmptyState implements ReplicatedState {
        private static final byte[] EMPTY = {};

        @Override
        public byte[] apply(byte[] command) {
            return EMPTY;
        }

        @Override
        public byte[] snapshot() {
            return EMPTY;
        }

        @Override
        public void restore(byte[] snapshot) {}
    }
}
