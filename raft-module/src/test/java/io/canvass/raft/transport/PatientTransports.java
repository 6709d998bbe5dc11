package io.canvass.raft.transport;

import java.time.Duration;
import java.util.UUID;

import io.canvass.raft.core.ReplicaKey;

/** Settings with which a slow or paused machine loses no handshake and no connection. */
public final class PatientTransports {
    private PatientTransports() {}

    public static TransportConfig config(UUID clusterId, ReplicaKey self, String host, int port) {
        return withLimits(
                TransportConfig.of(clusterId, self, host, port),
                TransportConfig.MAX_CONNECT_TIMEOUT,
                TransportConfig.MAX_KEEP_ALIVE_TIMEOUT);
    }

    static TransportConfig withLimits(TransportConfig usual, Duration connectTimeout, Duration keepAliveTimeout) {
        return new TransportConfig(
                usual.clusterId(), usual.self(), usual.bindHost(), usual.bindPort(), usual.maxMessageBytes(),
                connectTimeout, usual.keepAliveInterval(), keepAliveTimeout, usual.protocolVersion());
    }
}
