package io.canvass.kv.node.cluster.control;

import java.time.Duration;

import io.canvass.kv.node.replication.ReplicationException;
import io.canvass.proto.kv.v1.AdminReply;
import io.canvass.proto.kv.v1.AdminRequest;
import io.canvass.proto.kv.v1.ClusterDescription;

/** Runs admin requests from any node. Thread-safe. */
public interface ClusterAdmin {
    /**
     * Sends a request to the leader and blocks until it responds. The request is retried until {@code timeout} while no
     * leader is ready, but never after a change may have started.
     *
     * @param request the request; the cluster ID and timeout are filled in
     * @return the leader's final response
     * @throws ReplicationException if no leader responded in time; its reason says whether the change may have happened
     */
    AdminReply ask(AdminRequest request, Duration timeout) throws InterruptedException;

    /**
     * Asks the leader once for its view of the cluster. If that fails, returns this node's own view. The result says which
     * node provided it.
     *
     * @param timeout how long to wait for the leader
     */
    ClusterDescription describe(Duration timeout) throws InterruptedException;
}
