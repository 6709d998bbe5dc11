package io.canvass.raft.simulation;

import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

import io.canvass.raft.bootstrap.Bootstrap;
import io.canvass.raft.bootstrap.BootstrapDecision;
import io.canvass.raft.bootstrap.BootstrapSettings;
import io.canvass.raft.bootstrap.Greeting;
import io.canvass.raft.bootstrap.NodeReport;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.ReplicaKey;

/**
 * Starts a server that lost its disk, with the cluster's original settings. It queries its voter list, records incoming
 * calls and uses the production bootstrap decision. It must never form a second cluster.
 */
final class EmptyStart {
    private static final long LISTEN_NANOS = 2 * RunOptions.TIMEOUT_NANOS;
    private static final long SLOWEST_ROUND_NANOS = RunOptions.TIMEOUT_NANOS / 5;

    private final Simulation simulation;
    private final SimulatedReplica replica;
    private final RandomGenerator random;
    private Configuration list;
    private Bootstrap bootstrap;

    EmptyStart(Simulation simulation, SimulatedReplica replica, RandomGenerator random, Configuration list) {
        this.simulation = simulation;
        this.replica = replica;
        this.random = random;
        this.list = list;
        this.bootstrap = bootstrapWith(list);
    }

    private Bootstrap bootstrapWith(Configuration voters) {
        BootstrapSettings settings = new BootstrapSettings(
                replica.key().nodeId(),
                voters,
                Optional.of(RunOptions.CLUSTER),
                BootstrapSettings.Reach.OTHER_MACHINES,
                false,
                LISTEN_NANOS);
        return new Bootstrap(settings, replica.key().directoryId(), simulation.now());
    }

    /** Queries all listed servers until the decision is made. */
    void begin() {
        for (Configuration.Member other : list.voters()) {
            if (!other.key().nodeId().equals(replica.key().nodeId())) {
                bootstrap.heard(other.key().nodeId(), reportOf(simulation.replica(other.key().nodeId())));
            }
        }
        simulation.replicas().stream().filter(this::reaches).forEach(this::call);
        switch (bootstrap.decide(simulation.now())) {
            case BootstrapDecision.Join join -> {
                replica.trace("joins " + join.known());
                replica.joins(join.known());
            }
            case BootstrapDecision.Wait(Map<String, NodeReport> nodes, long _) -> {
                if (nodes.values().stream().anyMatch(NodeReport.Formatted.class::isInstance)) {
                    simulation.tally().count(Tally.Count.EMPTY_START_WAITS_FOR_THE_FIRST_LEADER);
                }
                again();
            }
            case BootstrapDecision.Refuse refusal -> {
                replica.trace("refuses to start: " + refusal.reason());
                configureByHand();
                again();
            }
            case BootstrapDecision.Form form -> throw new InvariantViolation(
                    "OneClusterStaysOne", replica.key() + " forms a second cluster: " + form);
        }
    }

    private void again() {
        simulation.agenda().in(1 + random.nextLong(SLOWEST_ROUND_NANOS), this::begin);
    }

    private boolean reaches(SimulatedReplica other) {
        return other != replica && other.isRunning() && simulation.network().isLinked(other, replica);
    }

    private NodeReport reportOf(SimulatedReplica other) {
        if (!reaches(other)) {
            return new NodeReport.Silent("no answer");
        }
        long index = other.core().status().configurationIndex();
        return other.memory().size() > 1 || other.isForeign()
                ? new NodeReport.Formed(RunOptions.CLUSTER, other.latestConfiguration(), index)
                : new NodeReport.Formatted(RunOptions.CLUSTER, other.latestConfiguration());
    }

    /** Members keep trying to connect to all members that they know. */
    private void call(SimulatedReplica member) {
        for (Configuration.Member called : member.latestConfiguration().members()) {
            if (called.key().nodeId().equals(replica.key().nodeId())) {
                ReplicaKey known = called.key().directoryId().equals(ReplicaKey.UNASSIGNED)
                        ? Simulation.keyOf(replica.number(), 0)
                        : called.key();
                bootstrap.called(new Greeting(RunOptions.CLUSTER, member.key(), known));
            }
        }
    }

    /** Does what the error message asks of the operator: configures a voter list taken from a running member. */
    private void configureByHand() {
        simulation.replicas().stream()
                .filter(SimulatedReplica::isUp)
                .map(SimulatedReplica::latestConfiguration)
                .filter(known -> known.voters().stream().anyMatch(one -> !one.key().nodeId().equals(replica.key().nodeId())))
                .findFirst()
                .ifPresent(known -> {
                    list = Configuration.ofVoters(known.voters().stream()
                            .filter(one -> !one.key().nodeId().equals(replica.key().nodeId()))
                            .map(one -> new Configuration.Member(ReplicaKey.ofNode(one.key().nodeId()), one.address()))
                            .toList());
                    bootstrap = bootstrapWith(list);
                });
    }
}
