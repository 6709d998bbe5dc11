package io.canvass.kv.node.health;

import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

import io.canvass.kv.node.replication.RaftAccess;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.runtime.RaftListener;
import io.canvass.raft.runtime.RaftStatus;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;

/** Metrics for each peer. A series exists as long as the peer is a member. */
final class PeerMeters implements RaftListener {
    /**
     * The {@code overwrite} argument that keeps the existing series of current members. If those series were registered
     * again, a concurrent scrape could see duplicates and fail.
     */
    private static final boolean KEEP = false;

    private final String self;
    private final Supplier<RaftAccess> raft;
    private final MultiGauge contact;
    private final MultiGauge connected;
    private final MultiGauge lag;

    /**
     * @param self this node's ID, which gets no series
     * @param raft resolved lazily, because the first membership event arrives before the replica is available
     */
    PeerMeters(MeterRegistry registry, String self, Supplier<RaftAccess> raft) {
        this.self = self;
        this.raft = raft;
        this.contact = MultiGauge.builder("kv.peer.contact")
                .baseUnit("seconds")
                .description("Time since the last message from this member; NaN if there was none")
                .register(registry);
        this.connected = MultiGauge.builder("kv.peer.connected")
                .description("1 while there is a connection to this member")
                .register(registry);
        this.lag = MultiGauge.builder("kv.peer.lag")
                .description("Number of log entries by which this member lags behind the leader; only the leader"
                        + " reports it, other nodes report NaN")
                .register(registry);
    }

    @Override
    public void membersChanged(Configuration configuration) {
        List<String> peers = configuration.members().stream()
                .map(member -> member.key().nodeId())
                .filter(id -> !id.equals(self))
                .toList();
        rows(contact, peers, peer -> peer.contactAgeMillis() < 0 ? Double.NaN : peer.contactAgeMillis() / 1000.0);
        rows(connected, peers, peer -> peer.connected() ? 1 : 0);
        lag.register(
                peers.stream()
                        .map(id -> row(id, it -> it.valueOf(id, it::lagOf)))
                        .toList(),
                KEEP);
    }

    private void rows(MultiGauge gauge, List<String> peers, ToDoubleFunction<RaftStatus.Peer> value) {
        gauge.register(
                peers.stream().map(id -> row(id, it -> it.valueOf(id, (_, peer) -> value.applyAsDouble(peer)))).toList(),
                KEEP);
    }

    private MultiGauge.Row<PeerMeters> row(String id, ToDoubleFunction<PeerMeters> value) {
        return MultiGauge.Row.of(Tags.of("peer", id), this, value);
    }

    @FunctionalInterface
    private interface OfPeer {
        double value(RaftStatus status, RaftStatus.Peer peer);
    }

    private double valueOf(String id, OfPeer value) {
        RaftStatus status = raft.get().status();
        return status.peers().stream()
                .filter(peer -> peer.key().nodeId().equals(id))
                .mapToDouble(peer -> value.value(status, peer))
                .findFirst()
                .orElse(Double.NaN);
    }

    private double lagOf(RaftStatus status, RaftStatus.Peer peer) {
        return peer.matchIndex() < 0 ? Double.NaN : RaftReport.lag(status, peer);
    }
}
