package io.canvass.kv.node.replication.startup;

import java.util.List;
import java.util.function.Consumer;

import io.canvass.kv.store.KvStore;
import io.canvass.raft.runtime.RaftListener;
import io.grpc.BindableService;

/** Opens a node's log, state and peer port, and starts its replica on them. */
@FunctionalInterface
public interface ReplicaOpener {
    /**
     * @param services what the peer port serves besides Raft
     * @param beforeApply gets the state store before any entry is applied
     */
    Replica open(List<BindableService> services, RaftListener listener, Consumer<KvStore> beforeApply);
}
