package io.canvass.kv.node.cluster.membership;

import java.time.Instant;

/**
 * A record of this node's removal from its cluster.
 *
 * @param at when the node learned of it, on its own clock
 * @param epoch the node's epoch at that time
 * @param index the log index of the configuration that excludes the node
 */
public record Removal(Instant at, long epoch, long index) {}
