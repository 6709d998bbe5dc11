package io.canvass.kv.etcd.gateway;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;

import io.canvass.kv.node.support.tasks.ClientClock;

/** The gateway's view of a connection. Methods that change it must run on its event loop, except where noted. */
public interface HttpPeer {
    String address();

    List<X509Certificate> certificates();

    ScheduledExecutorService loop();

    ClientClock clock();

    /** Runs the task later on the loop, unless the port has closed. Any thread may call it. */
    void onLoop(Runnable task);

    /** See {@link io.canvass.kv.etcd.call.Link#ignoresPing}. Any thread may call it. */
    boolean ignoresPing(Duration quiet, Duration limit);

    /** See {@link io.canvass.kv.etcd.call.Link#hasUnreadInputSince}. */
    boolean hasUnreadInputSince(long nanos);

    void pauseInput();

    void resumeInput();

    /** A connection without an admitted call may be closed in favour of a new one. */
    void callBegan();

    void callEnded();

    /** Drops unsent output. Any thread may call it. */
    void close();
}
