package io.canvass.kv.node.config;

/**
 * The etcd port's part of the heap and of the file descriptors. The HTTP port's {@link Capacity} shrinks by as much. Both ports
 * share the other budgets.
 *
 * @param connections open connections
 * @param calls open calls, including streams
 * @param backlogBytes direct memory for output that clients have not taken, and for input that waits
 * @param heapBytes what the connections and calls cost together
 */
public record EtcdCapacity(int connections, int calls, long backlogBytes, long heapBytes) {
    private static final EtcdCapacity OFF = new EtcdCapacity(0, 0, 0, 0);
    private static final long KIB = 1 << 10;
    private static final long MIB = 1 << 20;

    private static final int HEAP_PERCENT = 50;
    /** The rest pays for the watches and waiters of both ports, which cost more with TLS. 2 GiB then serve 5,000 and 1,000. */
    private static final int TLS_HEAP_PERCENT = 44;

    /** HTTP/2's state, with both header tables full. */
    private static final long CONNECTION_BYTES = 16 * KIB;

    private static final long TLS_BYTES = 10 * KIB;
    private static final long CALL_BYTES = 4 * KIB;
    private static final int CALLS_PER_CONNECTION = 4;

    /** Enough for a few busy clients, however low the limit on connections is. */
    private static final int LEAST_CALLS = 1024;

    /** The JVM's default limit on direct memory equals the heap. */
    private static final int BACKLOG_SHARE = 16;

    /** @param port the HTTP port, whose TLS settings apply */
    public static EtcdCapacity of(KvProperties.Etcd settings, Capacity.Port port, Resources resources) {
        if (!settings.isOn()) {
            return OFF;
        }
        long connectionBytes = CONNECTION_BYTES + (port.tls() ? TLS_BYTES : 0);
        long heap = Capacity.longLivedBytes(resources) / 100 * (port.tls() ? TLS_HEAP_PERCENT : HEAP_PERCENT);
        long affordable = Math.min(
                heap / (connectionBytes + CALLS_PER_CONNECTION * CALL_BYTES), FileShares.of(resources.openFiles()).clients() / 2);
        int connections = Math.clamp(affordable, 1, settings.maxConnections());
        long left = (heap - connections * connectionBytes) / CALL_BYTES;
        int calls = (int) Math.min(left, Math.max(LEAST_CALLS, (long) CALLS_PER_CONNECTION * settings.maxConnections()));
        long backlogBytes = Math.clamp(resources.heapBytes() / BACKLOG_SHARE, 8 * MIB, 64 * MIB);
        return new EtcdCapacity(connections, calls, backlogBytes, connections * connectionBytes + calls * CALL_BYTES);
    }
}
