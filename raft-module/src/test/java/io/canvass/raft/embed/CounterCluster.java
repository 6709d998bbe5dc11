package io.canvass.raft.embed;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import io.canvass.raft.runtime.LogPolicy;
import io.canvass.raft.transport.Ports;

import static org.awaitility.Awaitility.await;

/** Three embedded counters with real disks and sockets. Their logs keep only a few entries. */
final class CounterCluster implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofSeconds(60);
    static final List<String> IDS = List.of("a", "b", "c");

    private record Running(Replica replica, Counter counter) {}

    private final Path folder;
    private final List<Integer> ports = List.of(Ports.next(), Ports.next(), Ports.next());
    private final Map<String, Running> running = new ConcurrentHashMap<>();

    CounterCluster(Path folder) {
        this.folder = folder;
    }

    String address(String id) {
        return "127.0.0.1:" + ports.get(IDS.indexOf(id));
    }

    ReplicaBuilder builder(String id) {
        ReplicaBuilder builder = Replica.builder(id, folder.resolve(id))
                .electionTimeout(Duration.ofSeconds(3))
                .requestTimeout(PATIENCE)
                .logPolicy(new LogPolicy(folder.resolve(id).resolve("snapshots"), 1 << 20, 10, 1 << 20, 5, 1 << 20, 1000, 0));
        IDS.forEach(voter -> builder.voter(voter, address(voter)));
        return builder;
    }

    void startAll() throws Exception {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<Replica> started : threads.invokeAll(IDS.stream().<Callable<Replica>>map(id -> () -> start(id)).toList())) {
                started.get();
            }
        }
    }

    Replica start(String id) throws InterruptedException {
        Counter counter = new Counter();
        Replica replica = builder(id).start(counter);
        running.put(id, new Running(replica, counter));
        return replica;
    }

    /** Stops a replica without a transfer of leadership. */
    void stop(String id) {
        replica(id).node().close();
        running.remove(id);
    }

    Replica replica(String id) {
        return running(id).replica();
    }

    long add(String id, long amount) throws InterruptedException {
        return Counter.number(replica(id).propose(Counter.bytes(amount)));
    }

    long read(String id) throws InterruptedException {
        return replica(id).read(running(id).counter()::value);
    }

    String leader() {
        return await().atMost(PATIENCE)
                .until(() -> running.keySet().stream().filter(id -> replica(id).node().leadership().here()).findAny(), Optional::isPresent)
                .orElseThrow();
    }

    String follower() {
        return leader().equals("a") ? "b" : "a";
    }

    private Running running(String id) {
        return Objects.requireNonNull(running.get(id));
    }

    void stopAll() {
        running.keySet().forEach(this::stop);
    }

    @Override
    public void close() {
        running.values().forEach(one -> one.replica().close());
    }
}
