package io.canvass.embedding;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.RaftConfig;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.RaftListener;
import io.canvass.raft.runtime.RaftNode;
import io.canvass.raft.runtime.RaftNodeConfig;
import io.canvass.raft.storage.Formation;
import io.canvass.raft.storage.RaftStore;
import io.canvass.raft.storage.RocksRaftStore;
import io.canvass.raft.transport.GrpcTransport;
import io.canvass.raft.transport.Ports;
import io.canvass.raft.transport.TransportConfig;

/** Two replicas in one process, connected by gRPC. */
final class Replicas implements AutoCloseable {
    /** Long enough that a busy machine does not replace the first leader. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(3);

    private final UUID clusterId = UUID.randomUUID();
    private final List<RaftNode<Integer>> nodes = new ArrayList<>();
    private final List<Counter> counters = List.of(new Counter(), new Counter());

    Replicas(Path folder) {
        List<Integer> ports = List.of(Ports.next(), Ports.next());
        Configuration voters = Configuration.ofVoters(IntStream.range(0, 2)
                .mapToObj(i -> new Configuration.Member(ReplicaKey.ofNode("n" + i), "127.0.0.1:" + ports.get(i)))
                .toList());
        for (int i = 0; i < 2; i++) {
            nodes.add(start(folder, "n" + i, ports.get(i), voters, counters.get(i)));
        }
    }

    private RaftNode<Integer> start(Path folder, String id, int port, Configuration voters, Counter counter) {
        RaftStore store = RocksRaftStore.open(folder.resolve(id), Formation.founding(id, clusterId, true, voters));
        ReplicaKey self = store.identity().replica();
        return RaftNode.start(
                RaftNodeConfig.of(RaftConfig.of(clusterId, self, ELECTION_TIMEOUT.toNanos())),
                store,
                GrpcTransport.open(TransportConfig.of(clusterId, self, "127.0.0.1", port)),
                counter,
                RaftListener.NONE);
    }

    List<RaftNode<Integer>> nodes() {
        return nodes;
    }

    List<Integer> counts() {
        return counters.stream().map(Counter::commands).toList();
    }

    @Override
    public void close() {
        nodes.forEach(RaftNode::close);
    }
}
