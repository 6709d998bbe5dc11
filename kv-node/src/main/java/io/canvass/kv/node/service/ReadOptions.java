package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

import io.canvass.kv.node.config.KvProperties;

/**
 * The consistency and revision options of a read.
 *
 * @param revision the revision to read at; empty for the latest
 * @param minRevision the revision that the store must reach first, or 0
 * @param maxStaleness for local reads, the maximum time since the last message from the leader
 * @param maxLag for local reads, the maximum number of missing log entries
 * @param timeout the total time that the read may wait
 */
public record ReadOptions(
        Consistency consistency,
        OptionalLong revision,
        long minRevision,
        Optional<Duration> maxStaleness,
        OptionalLong maxLag,
        Duration timeout) {
    /** The defaults for linearizable reads. */
    public static ReadOptions plain(KvProperties settings) {
        return new ReadOptions(
                Consistency.LINEARIZABLE, OptionalLong.empty(), 0, Optional.empty(), OptionalLong.empty(),
                settings.request().timeout());
    }

    /** The defaults for endpoints that read local state. */
    public static ReadOptions local(KvProperties settings) {
        return new ReadOptions(
                Consistency.LOCAL, OptionalLong.empty(), 0, Optional.empty(), OptionalLong.empty(), settings.request().timeout());
    }

    /** Returns a copy that waits for at least this revision. */
    public ReadOptions atLeast(long least) {
        return new ReadOptions(consistency, revision, Math.max(minRevision, least), maxStaleness, maxLag, timeout);
    }
}
