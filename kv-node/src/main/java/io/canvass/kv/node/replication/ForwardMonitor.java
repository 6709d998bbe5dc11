package io.canvass.kv.node.replication;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

import io.canvass.raft.runtime.RaftStatus;

/**
 * Prepares the forwarding streams for a change of leader. It keeps a stream open to every connected voter, so that the first
 * write to a new leader waits for no connection. It also takes back the writes that wait for a replaced leader.
 */
final class ForwardMonitor implements Runnable {
    /** How often to reopen streams, for example to a voter that has restarted. */
    static final Duration INTERVAL = Duration.ofSeconds(1);

    private final RaftAccess raft;
    private final ForwardClient forwards;
    private final Delays delays;
    private final long electionTimeoutMillis;

    ForwardMonitor(RaftAccess raft, ForwardClient forwards, Delays delays, Duration electionTimeout) {
        this.raft = raft;
        this.forwards = forwards;
        this.delays = delays;
        this.electionTimeoutMillis = electionTimeout.toMillis();
    }

    @Override
    public void run() {
        RaftStatus status = raft.status();
        for (RaftStatus.Peer peer : status.peers()) {
            String id = peer.key().nodeId();
            if (status.leader().isKnown() && !status.leader().nodeId().equals(id)) {
                recall(id, peer.contactAgeMillis());
            }
            if (peer.voter() && peer.connected()) {
                forwards.open(id);
            }
        }
    }

    /** A leader that has handed over still answers its writes, so they are abandoned only when it has been silent too long. */
    private void recall(String formerLeader, long silentMillis) {
        forwards.recallUnsent(formerLeader);
        if (forwards.sentTo(formerLeader) == 0) {
            return;
        }
        if (silentMillis < 0 || silentMillis >= electionTimeoutMillis) {
            forwards.abandonSent(formerLeader);
        } else {
            delays.after(TimeUnit.MILLISECONDS.toNanos(electionTimeoutMillis - silentMillis), this);
        }
    }
}
