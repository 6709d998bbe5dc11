package io.canvass.kv.node.service;

import java.util.Optional;

import io.canvass.kv.node.replication.Replication.Staleness;

/**
 * The freshness that a read achieved.
 *
 * @param had the consistency achieved; a lease read may fall back to linearizable
 * @param staleness the maximum age of the data, for local reads only
 */
public record Freshness(Consistency had, Optional<Staleness> staleness) {}
