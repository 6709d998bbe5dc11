package io.canvass.kv.node.config;

import java.net.SocketOption;
import java.util.Map;

import jdk.net.ExtendedSocketOptions;

/**
 * TCP keepalive on the ports for clients. It keeps a quiet wait in the tables of firewalls and NAT, and ends it about
 * 90 s after its client has vanished. The systems' default is two hours.
 */
public final class TcpKeepAlive {
    /** The silence before the first probe, as in etcd. */
    public static final int IDLE_SECONDS = 30;

    public static final int INTERVAL_SECONDS = 10;
    public static final int PROBES = 6;

    /** The same for the JDK's sockets. Not every system supports these options. */
    public static final Map<SocketOption<Integer>, Integer> OPTIONS = Map.of(
            ExtendedSocketOptions.TCP_KEEPIDLE, IDLE_SECONDS,
            ExtendedSocketOptions.TCP_KEEPINTERVAL, INTERVAL_SECONDS,
            ExtendedSocketOptions.TCP_KEEPCOUNT, PROBES);

    private TcpKeepAlive() {}
}
