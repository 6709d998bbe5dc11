package io.canvass.raft.transport;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

import io.canvass.raft.core.ReplicaKey;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records replicas that had two processes running at once, until an operator clears the record. Thread-safe. */
final class DuplicateReplicas {
    /** Maximum number of replicas to record, which is far more than are expected in practice. */
    private static final int MAX = 64;

    private static final Logger LOG = LoggerFactory.getLogger(DuplicateReplicas.class);

    private final ConcurrentMap<String, String> found = new ConcurrentHashMap<>();

    /**
     * Handles the refusal of a peer's process.
     *
     * @param where the address of that process
     */
    void refused(ReplicaKey peer, Incarnation process, String where, Welcome.Refused<PeerStream> refused) {
        IdentityChecks.ask(refused.ask(), process.process());
        if (refused.reason() == RefusalReason.DIRECTORY_COPIED) {
            found(peer, refused.why() + ". The refused process is at " + where
                    + ". Stop it, and delete its copy of the data directory");
        }
    }

    /** @param what a sentence without a full stop */
    void found(ReplicaKey replica, String what) {
        if (found.size() < MAX && !what.equals(found.put(replica.toString(), what))) {
            LOG.error("{}.", what);
        }
    }

    Map<String, String> all() {
        return new TreeMap<>(found);
    }

    /** @param self this replica, whose record is kept until the process ends */
    void forgetOthers(ReplicaKey self) {
        found.keySet().retainAll(Set.of(self.toString()));
    }
}
