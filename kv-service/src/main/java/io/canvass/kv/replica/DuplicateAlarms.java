package io.canvass.kv.replica;

import java.util.List;
import java.util.function.Predicate;

/** Raises alarms for nodes that had two processes running on copies of one data directory. */
final class DuplicateAlarms implements Alarms {
    private static final String CODE = "DUPLICATE_NODE: ";

    private final PeerAccess peers;
    private final RaftAccess raft;

    DuplicateAlarms(PeerAccess peers, RaftAccess raft) {
        this.peers = peers;
        this.raft = raft;
    }

    private List<String> of(Predicate<String> replica) {
        return peers.duplicates().entrySet().stream()
                .filter(found -> replica.test(found.getKey()))
                .map(found -> CODE + found.getValue())
                .toList();
    }

    private String self() {
        return raft.status().self().toString();
    }

    /** An alarm about this node itself stays active until the process stops. */
    @Override
    public List<String> current() {
        return of(self()::equals);
    }

    @Override
    public List<String> remembered() {
        return of(Predicate.not(self()::equals));
    }

    @Override
    public void forget() {
        peers.forgetDuplicates();
    }
}
