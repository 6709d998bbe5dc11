package io.canvass.kv.node.simulation;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;

/** A node's channel to another. It dials again when its connection has broken. */
final class SimulatedChannel extends ManagedChannel {
    private final NodeCluster cluster;
    private final NodeProcess from;
    private final int to;
    private Optional<Connection> connection = Optional.empty();

    SimulatedChannel(NodeCluster cluster, NodeProcess from, int to) {
        this.cluster = cluster;
        this.from = from;
        this.to = to;
    }

    Optional<Connection> connection() {
        return connection;
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        Connection open = connection.filter(last -> !last.isBroken()).orElseGet(() -> new Connection(cluster, from, to));
        connection = Optional.of(open);
        return new SimulatedCall<>(cluster.run, open, method, options);
    }

    @Override
    public String authority() {
        return "n" + to;
    }

    @Override
    public ManagedChannel shutdown() {
        return this;
    }

    @Override
    public ManagedChannel shutdownNow() {
        return this;
    }

    @Override
    public boolean isShutdown() {
        return false;
    }

    @Override
    public boolean isTerminated() {
        return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return true;
    }
}
