package io.canvass.kv.node.replication;

import io.canvass.raft.runtime.Host;

/**
 * The memory for results, shared by this node's requests and the writes that other nodes forward. A small transaction can
 * return 8 MiB, so a write reserves the size of its result before it is proposed.
 */
public final class ResultMemory extends MemoryBudget {
    /** The name of the limit, in refusals and in metrics. */
    public static final String LIMIT = "capacity.result_bytes";

    public ResultMemory(Host host, long maxBytes) {
        super(host, maxBytes);
    }
}
