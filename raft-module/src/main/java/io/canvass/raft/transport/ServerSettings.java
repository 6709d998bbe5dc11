package io.canvass.raft.transport;

import java.time.Duration;

/**
 * The peer port's server settings. See {@link TransportConfig}.
 *
 * @param port 0 for an ephemeral port
 */
record ServerSettings(
        String host,
        int port,
        int maxMessageBytes,
        Duration connectTimeout,
        Duration keepAliveInterval,
        Duration keepAliveTimeout) {}
