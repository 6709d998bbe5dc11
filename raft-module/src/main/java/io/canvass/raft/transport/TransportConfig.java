package io.canvass.raft.transport;

import java.time.Duration;
import java.util.UUID;

import io.canvass.raft.core.ReplicaKey;

/**
 * The settings of a transport. An invalid value causes an {@link IllegalArgumentException} that states the allowed
 * range.
 *
 * @param clusterId peers of other clusters are refused, so that their epochs cannot disrupt this one
 * @param self this replica, including its directory ID
 * @param bindHost the local address to listen on, or {@code 0.0.0.0} for all
 * @param bindPort 0 for an ephemeral port
 * @param maxMessageBytes the largest frame to send or accept; must be the same on all members
 * @param connectTimeout the limit for a first attempt, including DNS, TCP and the handshake. See {@link GrowingLimit}
 * @param keepAliveInterval how long a peer may be silent before it is sent an HTTP/2 ping
 * @param keepAliveTimeout how long a ping (on Linux, any data) may go unacknowledged before the connection is closed.
 *     A ping may get up to 10 s instead, so that a slow peer keeps its connections
 * @param protocolVersion the highest protocol version to announce, up to 32,767. An application may number the
 *     versions of its own commands above {@link #PROTOCOL_VERSION}
 */
public record TransportConfig(
        UUID clusterId,
        ReplicaKey self,
        String bindHost,
        int bindPort,
        int maxMessageBytes,
        Duration connectTimeout,
        Duration keepAliveInterval,
        Duration keepAliveTimeout,
        int protocolVersion) {
    public static final int MIN_MESSAGE_BYTES = 64 << 10;
    public static final int MAX_MESSAGE_BYTES = 256 << 20;
    public static final int DEFAULT_MESSAGE_BYTES = 16 << 20;
    public static final Duration MIN_CONNECT_TIMEOUT = Duration.ofMillis(50);
    public static final Duration MAX_CONNECT_TIMEOUT = Duration.ofMinutes(1);
    public static final Duration DEFAULT_CONNECT_TIMEOUT = Duration.ofSeconds(2);

    /** gRPC's minimum client ping interval. */
    public static final Duration MIN_KEEP_ALIVE_INTERVAL = Duration.ofSeconds(10);

    public static final Duration MAX_KEEP_ALIVE_INTERVAL = Duration.ofMinutes(10);
    public static final Duration MIN_KEEP_ALIVE_TIMEOUT = Duration.ofMillis(100);
    public static final Duration MAX_KEEP_ALIVE_TIMEOUT = Duration.ofMinutes(1);
    public static final Duration DEFAULT_KEEP_ALIVE_TIMEOUT = Duration.ofSeconds(3);

    public static final int MAX_NODE_ID_LENGTH = 255;

    /** The protocol version of this library. A peer below it is refused. */
    public static final int PROTOCOL_VERSION = 13;

    /** The lower end of the range that a replica announces. So an older peer is told why it is refused. */
    public static final int OLDEST_PROTOCOL_VERSION = 0;

    private static final int MAX_PORT = 65_535;

    public TransportConfig {
        if (self.isNone() || self.directoryId().equals(ReplicaKey.UNASSIGNED)) {
            throw new IllegalArgumentException("A replica must have both a node id and a directory id, but got " + self);
        }
        if (self.nodeId().length() > MAX_NODE_ID_LENGTH) {
            throw new IllegalArgumentException("A node id must be at most " + MAX_NODE_ID_LENGTH + " characters long, not "
                    + self.nodeId().length());
        }
        if (bindHost.isBlank()) {
            throw new IllegalArgumentException("bindHost must not be blank; use 0.0.0.0 to listen on all addresses");
        }
        requireWithin("bindPort", bindPort, 0, MAX_PORT);
        requireWithin("maxMessageBytes", maxMessageBytes, MIN_MESSAGE_BYTES, MAX_MESSAGE_BYTES);
        requireWithin("connectTimeout", connectTimeout, MIN_CONNECT_TIMEOUT, MAX_CONNECT_TIMEOUT);
        requireWithin("keepAliveInterval", keepAliveInterval, MIN_KEEP_ALIVE_INTERVAL, MAX_KEEP_ALIVE_INTERVAL);
        requireWithin("keepAliveTimeout", keepAliveTimeout, MIN_KEEP_ALIVE_TIMEOUT, MAX_KEEP_ALIVE_TIMEOUT);
        requireWithin("protocolVersion", protocolVersion, OLDEST_PROTOCOL_VERSION, (int) Short.MAX_VALUE);
    }

    /** Returns settings with the default limits and the newest protocol version. */
    public static TransportConfig of(UUID clusterId, ReplicaKey self, String bindHost, int bindPort) {
        return new TransportConfig(
                clusterId,
                self,
                bindHost,
                bindPort,
                DEFAULT_MESSAGE_BYTES,
                DEFAULT_CONNECT_TIMEOUT,
                MIN_KEEP_ALIVE_INTERVAL,
                DEFAULT_KEEP_ALIVE_TIMEOUT,
                PROTOCOL_VERSION);
    }

    ServerSettings listening() {
        return new ServerSettings(
                bindHost, bindPort, maxMessageBytes, connectTimeout, keepAliveInterval, keepAliveTimeout);
    }

    private static <T extends Comparable<T>> void requireWithin(String name, T value, T min, T max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new IllegalArgumentException(name + " is " + value + "; it must be from " + min + " to " + max);
        }
    }
}
