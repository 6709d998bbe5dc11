package io.canvass.kv.node.config;

import org.springframework.util.unit.DataSize;

/**
 * The limits that this node enforces. They are the settings, lowered where the heap or the limit on open files could not
 * serve them all at once. docs/design/overload.md explains the shares.
 *
 * @param watches open streams of keys, locks and elections, and long polls
 * @param waiters requests that wait for a lock, an election or a revision
 * @param bodyBytes request bodies in memory, each counted once
 * @param resultBytes responses in memory, each counted once
 * @param watchBufferBytes changes buffered for all watch streams
 * @param activeRequests requests that hold a thread and Tomcat's full buffers
 * @param connections open connections on the HTTP port; always more than can wait
 * @param slowClientBytes incomplete headers, and output that clients have not taken
 * @param logBytes uncommitted log entries on a leader, and forwarded writes in flight on a follower
 * @param responseBytes the etcd port's lists, which are read while their clients take them; 0 if that port is off
 * @param http2Streams the streams that HTTP/2 connections may reserve; 0 if HTTP/2 is off
 * @param leases the leases of the whole cluster, which every node keeps on its heap
 * @param files how the file descriptors are divided
 */
public record Capacity(
        int watches,
        int waiters,
        long bodyBytes,
        long resultBytes,
        long watchBufferBytes,
        int activeRequests,
        int connections,
        long slowClientBytes,
        long logBytes,
        long responseBytes,
        int http2Streams,
        int leases,
        FileShares files) {
    private static final long KIB = 1 << 10;
    private static final long MIB = 1 << 20;

    /** The heap of an idle node, including the store's cache of recent keys. */
    static final long BASE_BYTES = 36 * MIB;

    /** A stream of HTTP/2 with a body: twice its window of 64 KiB, the buffers of its request and its response, and its threads. */
    public static final long STREAM_BYTES = 212 * KIB;
    /** A lease in the lease clock's table, with its part of a page. */
    public static final int LEASE_BYTES = 86;
    /** A body is copied into the command and into the log entry. */
    static final int BODY_COPIES = 3;
    /** A result is read from the store and then encoded. */
    static final int RESULT_COPIES = 2;
    /** The log takes the bodies of this many nodes, so that large writes cannot crowd small ones out of it. */
    private static final int LOG_PER_BODY = 4;

    /**
     * The maximum share of the heap for connections and waiting requests. They live long, and the serial and parallel collectors keep
     * such objects in two thirds of the heap. Once that part is full, every collection is a full one.
     */
    private static final int CONNECTIONS_PERCENT = 43;
    /**
     * The part of that share which stays free. With less, a full heap of 256 MiB has a full collection every few seconds, and a
     * slow one outlasts the election timeout.
     */
    private static final long SPARE_BYTES = 32 * MIB;
    /** The share of the remaining heap that the other budgets divide. The garbage collector needs the rest. */
    private static final int USABLE_PERCENT = 80;

    /** The state machine's own limit. */
    private static final int MAX_LEASES = 1_000_000;
    /** The share of the heap for leases. It gives the chart's heap {@link #MAX_LEASES}. */
    private static final int LEASE_PERCENT = 11;
    /**
     * Leases make no garbage, and most stores have few. So they first take the heap that the other budgets leave free,
     * down to this share of the whole heap or {@link #SPARE_BYTES}. Only the rest lowers those budgets.
     */
    private static final int LEAST_FREE_PERCENT = 10;

    // Shares of the usable heap, including all copies. The log takes another 30%: uncommitted entries, and half as much in
    // committed ones, which its queues and its cache share.
    private static final int ACTIVE_PERCENT = 22;
    private static final int BODY_PERCENT = 15;
    private static final int RESULT_PERCENT = 18;
    private static final int WATCH_BUFFER_PERCENT = 8;
    private static final int SLOW_CLIENT_PERCENT = 6;

    /** The share of the remaining heap for HTTP/2. It comes from the budgets for data, so no limit on clients falls. */
    private static final int HTTP2_PERCENT = 25;
    /** The share of the budgets for data that the etcd port's lists take. It limits the keys of a sorted list. */
    private static final int RESPONSE_PERCENT = 18;
    /** One connection in this many is kept from waiting requests. */
    private static final int FREE_CONNECTION_SHARE = 5;
    /** If not all waiting requests fit, watches come first, but waiters keep one place in this many. */
    private static final int WAITER_SHARE = 6;

    private static final long LEAST_SHARED_BYTES = 16 * MIB;
    private static final int LEAST_ACTIVE_REQUESTS = 32;

    /** What becomes of Tomcat's buffers while a request waits. */
    public enum Buffers {
        DROPPED,
        KEPT
    }

    /**
     * The settings of the HTTP port, and the heap that they cost.
     *
     * @param maxConnections {@code server.tomcat.max-connections}; negative for no limit
     */
    public record Port(int maxConnections, boolean tls, boolean http2, Buffers buffers) {
        public static final Port DEFAULT = new Port(12_000, false, false);

        /** Tomcat's buffers for TLS. */
        private static final long BUFFER_BYTES = 64 * KIB;

        public Port(int maxConnections, boolean tls, boolean http2) {
            this(maxConnections, tls, http2, Buffers.DROPPED);
        }

        int wantedConnections() {
            return maxConnections < 0 ? Integer.MAX_VALUE : maxConnections;
        }

        /** An idle connection. */
        long connectionBytes() {
            return 2 * KIB + (tls ? 10 * KIB : 0);
        }

        /** A waiting request, without its connection. */
        long waitingBytes() {
            return buffers == Buffers.DROPPED ? 25 * KIB / 2 : 114 * KIB + (tls ? BUFFER_BYTES : 0);
        }

        /** A request on a thread, without its body and result, and its part of Tomcat's caches and of the fast path. */
        long activeBytes() {
            return 96 * KIB + (tls ? BUFFER_BYTES : 0);
        }
    }

    /** The settings of watches, lowered to this capacity. */
    public KvProperties.Watch fit(KvProperties.Watch asked) {
        return new KvProperties.Watch(watches, asked.bufferSize(), asked.bufferRevisions(),
                DataSize.ofBytes(watchBufferBytes), asked.progressInterval(), asked.maxWait());
    }

    /** The capacity of this process, with a plain HTTP port of the default size. */
    public static Capacity of(KvProperties settings) {
        return of(settings, Port.DEFAULT, Resources.ofThisProcess());
    }

    public static Capacity of(KvProperties settings, Port port, Resources resources) {
        FileShares files = FileShares.of(resources.openFiles());
        long shared = sharedBytes(resources);
        long spare = percent(shared, CONNECTIONS_PERCENT) - longLivedBytes(resources);
        EtcdCapacity etcd = EtcdCapacity.of(settings.etcd(), port, resources);
        long room = longLivedBytes(resources) - etcd.heapBytes();
        long open = Math.min(port.wantedConnections(), files.clients() - etcd.connections());
        // Each waiting request also pays for its part of the connections that stay free.
        long perWaiting = port.waitingBytes() + port.connectionBytes() * FREE_CONNECTION_SHARE / (FREE_CONNECTION_SHARE - 1);
        long waiting = Math.min(room / perWaiting, open - Math.ceilDiv(open, FREE_CONNECTION_SHARE));
        int wantedWatches = settings.watch().maxStreams();
        int waiters = Math.clamp(Math.max(waiting - wantedWatches, waiting / WAITER_SHARE), 1, settings.lock().maxWaiting());
        int watches = Math.clamp(waiting - waiters, 1, wantedWatches);
        long waitingBytes = (watches + waiters) * port.waitingBytes();
        int connections = (int) Math.min(open, (room - waitingBytes) / port.connectionBytes());

        long remaining = shared - spare - etcd.heapBytes() - waitingBytes - connections * port.connectionBytes();
        long http2Bytes = port.http2() ? percent(remaining, HTTP2_PERCENT) : 0;
        int leases = (int) Math.min(percent(shared, LEASE_PERCENT) / LEASE_BYTES, MAX_LEASES);
        long free = spare + percent(remaining, 100 - USABLE_PERCENT);
        long leastFree = Math.max(spare, percent(resources.heapBytes(), LEAST_FREE_PERCENT));
        long forLeases = Math.max(0, (long) leases * LEASE_BYTES - Math.max(0, free - leastFree));
        long usable = percent(remaining, USABLE_PERCENT) - forLeases;
        long data = percent(remaining - http2Bytes, USABLE_PERCENT) - forLeases;
        long lists = settings.etcd().isOn() ? percent(data, RESPONSE_PERCENT) : 0;
        long rest = data - lists;
        long largest = Math.max(settings.value().maxSize().toBytes(), settings.request().maxSize().toBytes());
        long bodyBytes = Math.max(percent(rest, BODY_PERCENT) / BODY_COPIES, 2 * largest);
        long active = Math.max(percent(usable, ACTIVE_PERCENT) / port.activeBytes(), LEAST_ACTIVE_REQUESTS);
        long resultBytes = Math.max(percent(rest, RESULT_PERCENT) / RESULT_COPIES, 2 * largest);
        KvProperties.Watch watch = settings.watch();
        return new Capacity(
                watches,
                waiters,
                bodyBytes,
                resultBytes,
                Math.clamp(percent(rest, WATCH_BUFFER_PERCENT), watch.bufferSize().toBytes(), watch.maxBufferedSize().toBytes()),
                (int) Math.min(active, open),
                connections,
                percent(usable, SLOW_CLIENT_PERCENT),
                LOG_PER_BODY * bodyBytes,
                lists / RESULT_COPIES,
                (int) (http2Bytes / STREAM_BYTES),
                leases,
                files);
    }

    /** The heap for the connections and waiting requests of all ports. */
    static long longLivedBytes(Resources resources) {
        long share = percent(sharedBytes(resources), CONNECTIONS_PERCENT);
        return share - Math.min(SPARE_BYTES, share / 2);
    }

    private static long sharedBytes(Resources resources) {
        return Math.max(resources.heapBytes() - BASE_BYTES, LEAST_SHARED_BYTES);
    }

    private static long percent(long bytes, int share) {
        return bytes / 100 * share;
    }
}
