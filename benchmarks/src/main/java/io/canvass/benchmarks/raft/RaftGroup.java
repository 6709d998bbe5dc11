package io.canvass.benchmarks.raft;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** Three voters of one library in this JVM. They use loopback TCP, sync their logs, and have a state machine that does nothing. */
public interface RaftGroup {
    int REPLICAS = 3;
    String HOST = "127.0.0.1";
    /** Long enough that a garbage collection, which pauses all replicas, does not start an election. */
    int ELECTION_MILLIS = 3_000;

    void start(Path directory, int firstPort) throws IOException;

    boolean leads(int replica) throws IOException;

    /** Proposes directly on a replica. The future completes when that replica has applied the command. */
    CompletableFuture<?> propose(int replica, byte[] command) throws IOException;
}
