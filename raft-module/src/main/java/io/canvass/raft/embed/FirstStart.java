package io.canvass.raft.embed;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.canvass.proto.raft.v1.ReportRequest;
import io.canvass.proto.raft.v1.ReportsGrpc;
import io.canvass.raft.bootstrap.Bootstrap;
import io.canvass.raft.bootstrap.BootstrapDecision;
import io.canvass.raft.bootstrap.BootstrapRefusal;
import io.canvass.raft.bootstrap.BootstrapSettings;
import io.canvass.raft.bootstrap.NodeReport;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.storage.Formation;
import io.canvass.raft.transport.GrowingLimit;
import io.canvass.raft.transport.NodeChannels;
import io.canvass.raft.transport.PeerAddress;
import io.canvass.raft.transport.PeerSecurity;
import io.canvass.raft.transport.ServicePort;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/**
 * Starts a replica whose data directory is empty. It polls the other voters until {@link Bootstrap} decides to form a
 * cluster or to join one.
 */
record FirstStart(String nodeId, Configuration voters, PeerAddress listen, PeerSecurity security) {
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);

    Formation decide(UUID directoryId, Duration timeout) throws InterruptedException {
        // The builder's list names every member, so there are no other members to listen for.
        BootstrapSettings settings =
                new BootstrapSettings(nodeId, voters, Optional.empty(), BootstrapSettings.Reach.OTHER_MACHINES, true, 0);
        ReportService reports = new ReportService(nodeId, () -> new NodeReport.Empty(voters, Optional.empty(), directoryId));
        try (ServicePort _ = new ServicePort(listen.host(), listen.port(), security, List.of(reports))) {
            long started = System.nanoTime();
            Bootstrap bootstrap = new Bootstrap(settings, directoryId, started);
            GrowingLimit limit = new GrowingLimit(CALL_TIMEOUT, System::nanoTime);
            while (true) {
                settings.others().forEach(other -> bootstrap.heard(other.key().nodeId(), ask(other, limit)));
                switch (bootstrap.decide(System.nanoTime())) {
                    case BootstrapDecision.Form form -> {
                        return Formation.founding(nodeId, form.clusterId(), false, form.first());
                    }
                    case BootstrapDecision.Join join -> {
                        return Formation.joining(nodeId, join.clusterId(), join.known(), Optional.of(directoryId));
                    }
                    case BootstrapDecision.Refuse refuse -> throw refused(refuse.reason());
                    case BootstrapDecision.Wait wait when System.nanoTime() - started > timeout.toNanos() -> throw timedOut(wait);
                    case BootstrapDecision.Wait _ -> Thread.sleep(PAUSE);
                }
            }
        }
    }

    /** Opens a new channel for each call. A reused channel could still be backing off after the other replica has started. */
    private NodeReport ask(Configuration.Member other, GrowingLimit limit) {
        long limitNanos = limit.nanos();
        String id = other.key().nodeId();
        ManagedChannel channel = NodeChannels.direct(other.address(), security.towards(id), CALL_TIMEOUT).build();
        try {
            var reports = ReportsGrpc.newBlockingStub(channel).withDeadlineAfter(limitNanos, TimeUnit.NANOSECONDS);
            return ReportService.decode(reports.report(ReportRequest.getDefaultInstance()), id);
        } catch (StatusRuntimeException | IllegalArgumentException e) {
            if (Status.fromThrowable(e).getCode() == Status.Code.DEADLINE_EXCEEDED) {
                limit.ranOut(limitNanos);
            }
            security.failed(e);
            Throwable cause = e.getCause();
            return new NodeReport.Silent(String.valueOf((cause == null ? e : cause).getMessage()));
        } finally {
            channel.shutdownNow();
        }
    }

    private IllegalStateException timedOut(BootstrapDecision.Wait wait) {
        String missing = wait.nodes().entrySet().stream()
                .map(node -> node.getKey() + (node.getValue() instanceof NodeReport.Silent(String why) ? " (" + why + ")" : ""))
                .collect(Collectors.joining(", "));
        return new IllegalStateException("All voters must be running when a cluster first starts, but " + nodeId
                + " still waits for " + missing + ". Start them, or raise firstStartTimeout.");
    }

    private IllegalStateException refused(BootstrapRefusal reason) {
        String why = reason instanceof BootstrapRefusal.DifferentList(String other, Configuration theirs)
                ? other + " lists the voters " + Bootstrap.list(theirs)
                : reason.toString();
        return new IllegalStateException(nodeId + " cannot form or join a cluster with the voters " + Bootstrap.list(voters)
                + ": " + why + ". Check the voters and the data directory of each replica.");
    }
}
