package io.canvass.kv.node.health;

import java.util.Comparator;
import java.util.Optional;

import io.canvass.kv.node.cluster.reports.Tolerance;
import io.canvass.kv.node.maintenance.backup.schedule.ScheduledBackups;
import io.canvass.kv.node.replication.RaftAccess;
import io.canvass.kv.node.replication.Reporter;
import io.canvass.kv.node.support.disk.FreeSpace;
import io.canvass.kv.store.KvReader;
import io.canvass.proto.kv.v1.ElectionsReport;
import io.canvass.proto.kv.v1.StatusReport;
import io.canvass.raft.runtime.RaftStatus;

/** Builds this node's reports from in-memory state. */
final class NodeReporter implements Reporter {
    private final NodeHealth health;
    private final RaftAccess raft;
    private final KvReader store;
    private final FreeSpace space;
    private final UsedSpace used;
    private final RequestCounts requests;
    private final Optional<ScheduledBackups> backups;
    private final String version;
    private final long startedMillis = System.currentTimeMillis();

    NodeReporter(
            NodeHealth health, RaftAccess raft, KvReader store, FreeSpace space, UsedSpace used, RequestCounts requests,
            Optional<ScheduledBackups> backups, String version) {
        this.health = health;
        this.raft = raft;
        this.store = store;
        this.space = space;
        this.used = used;
        this.requests = requests;
        this.backups = backups;
        this.version = version;
    }

    @Override
    public StatusReport status() {
        NodeStatus node = health.nodeStatus();
        RaftStatus status = node.status();
        StatusReport.Builder report = StatusReport.newBuilder()
                .setRole(role(node))
                .setEpoch(status.epoch())
                .setLeader(leader(node))
                .setHalted(status.halted().isPresent())
                .setVersion(version)
                .setStartedMillis(startedMillis)
                .setLastIndex(status.log().lastIndex())
                .setCommitIndex(status.log().commitIndex())
                .setAppliedIndex(status.log().appliedIndex())
                .setRevision(store.revision())
                .setReachable(status.quorum().reachable())
                .setRequests(requests.now());
        if (report.getLeader().isEmpty()) {
            report.setNoLeader(report.getHalted() ? "the replica has halted" : NoLeader.explain(node));
        }
        Tolerance tolerance = health.tolerance(status);
        report.addAllVoters(tolerance.voters());
        if (status.leads()) {
            tolerance.faults().forEach((id, fault) -> report.putVoterFaults(id, fault.text()));
        }
        raft.slowLeader().map(SlowLeaderReport::describe).ifPresent(report::setSlowLeader);
        disk().ifPresent(report::setDisk);
        backups.flatMap(ScheduledBackups::report).ifPresent(report::setBackup);
        status.peers().forEach(peer -> report.addLinks(link(status, peer)));
        return report.build();
    }

    @Override
    public ElectionsReport elections() {
        return ElectionMessages.of(raft.elections(), raft.voteAnswers(), raft.lapses())
                .setLeader(leader(health.nodeStatus()))
                .setNowMillis(health.host().currentTimeMillis())
                .build();
    }

    private static String leader(NodeStatus node) {
        return node.hasFreshLeader() && node.status().halted().isEmpty() ? node.status().leader().nodeId() : "";
    }

    private static String role(NodeStatus node) {
        if (node.status().halted().isPresent()) {
            return "HALTED";
        }
        String role = RaftReport.role(node);
        return role.equals("FOLLOWER") && !node.status().voter() ? "OBSERVER" : role;
    }

    private Optional<StatusReport.Disk> disk() {
        return space.disks().stream()
                .min(Comparator.comparingLong(disk -> disk.freeBytes() - disk.reserveBytes()))
                .map(disk -> StatusReport.Disk.newBuilder()
                        .setFreeBytes(disk.freeBytes())
                        .setTotalBytes(disk.totalBytes())
                        .setReserveBytes(disk.reserveBytes())
                        .setUsedBytes(used.bytes())
                        .setLow(space.shortage().isPresent())
                        .build());
    }

    private StatusReport.Link link(RaftStatus status, RaftStatus.Peer peer) {
        String id = peer.key().nodeId();
        String relay = peer.connected() ? raft.relays().getOrDefault(id, "") : "";
        boolean direct = peer.connected() && relay.isEmpty();
        StatusReport.Link.Builder link = StatusReport.Link.newBuilder()
                .setTo(id)
                .setState(!direct ? "down" : health.links().isSilent(id) ? "silent" : "up")
                .setRelay(relay)
                .setSinceMillis(peer.stableMillis())
                .setDetail(peer.detail());
        if (peer.contactAgeMillis() >= 0) {
            link.setContactMillis(peer.contactAgeMillis());
        }
        if (peer.matchIndex() >= 0) {
            link.setLag(RaftReport.lag(status, peer));
        }
        return link.build();
    }
}
