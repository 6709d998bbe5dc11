package io.canvass.kv.etcd.call;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;

import io.canvass.kv.node.support.tasks.ClientClock;

/** The transport of one call. Times are those of the port's {@code ClientClock}. Thread-safe. */
public interface Link {
    /** The client's IP address. */
    String address();

    /** The client's verified chain, leaf first; empty if it showed none. */
    List<X509Certificate> certificates();

    /** Whether responses are sent as JSON. */
    default boolean isJson() {
        return false;
    }

    /** The connection's event loop. It polls its sockets before it runs a task that it has scheduled for later. */
    ScheduledExecutorService loop();

    /** Pings a client that has been quiet for this long, and returns whether the answer is overdue. HTTP/1.1 has no pings. */
    boolean ignoresPing(Duration quiet, Duration limit);

    /** Whether the node has read from the connection since then, and has not caught up with its client. Ask on the loop. */
    boolean hasUnreadInputSince(long nanos);

    /** Whether the call's input may be behind that of others, because its connection has received much since then. Ask on the loop. */
    boolean isInputBusySince(long nanos);

    /** Like {@link #isInputBusySince}, for output that the client is ready to take. */
    boolean isOutputBusySince(long nanos);

    /** From now until the call is over, its connection is not idle. Called at most once, on the loop. */
    void admitted();

    /** Ends the call without a status, and drops its unsent output. The call's listener is then cancelled. */
    void abort();
}
