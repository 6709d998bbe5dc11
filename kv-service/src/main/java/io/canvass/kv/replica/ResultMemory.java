package io.canvass.kv.replica;

/**
 * The memory for results, shared by this node's requests and the writes that other nodes forward. A small transaction can
 * return 8 MiB, so a write reserves the size of its result before it is proposed.
 */
public final class ResultMemory extends MemoryBudget {
    public ResultMemory(long maxBytes) {
        super(maxBytes);
    }
}
