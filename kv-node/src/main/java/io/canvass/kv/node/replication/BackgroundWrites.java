package io.canvass.kv.node.replication;

import java.util.concurrent.CompletableFuture;

import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Result;

/** Replicates a node's own commands. They are exempt from the limits and metrics for client requests. Thread-safe. */
@FunctionalInterface
public interface BackgroundWrites {
    /** The future completes within the request timeout. */
    CompletableFuture<Result> write(Command command);
}
