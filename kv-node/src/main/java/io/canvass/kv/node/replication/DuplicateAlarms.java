package io.canvass.kv.node.replication;

import java.util.List;
import java.util.function.Predicate;

import io.canvass.proto.kv.v1.Alarm;

/** Raises alarms for nodes that had two processes running on copies of one data directory. */
public final class DuplicateAlarms implements Alarms {
    private final PeerAccess peers;
    private final RaftAccess raft;

    public DuplicateAlarms(PeerAccess peers, RaftAccess raft) {
        this.peers = peers;
        this.raft = raft;
    }

    private List<Alarm> of(Predicate<String> replica) {
        return peers.duplicates().entrySet().stream()
                .filter(found -> replica.test(found.getKey()))
                .map(found -> Alarms.of("DUPLICATE_NODE", found.getValue()))
                .toList();
    }

    private String self() {
        return raft.status().self().toString();
    }

    /** An alarm about this node itself stays active until the process stops. */
    @Override
    public List<Alarm> current() {
        return of(self()::equals);
    }

    @Override
    public List<Alarm> remembered() {
        return of(Predicate.not(self()::equals));
    }

    @Override
    public void forget() {
        peers.forgetDuplicates();
    }
}
