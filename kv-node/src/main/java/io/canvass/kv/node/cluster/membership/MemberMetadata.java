package io.canvass.kv.node.cluster.membership;

import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.raft.core.Configuration.Member;
import io.canvass.raft.core.Configuration.Promotion;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.transport.TransportConfig;

/**
 * A member's details other than its key and address.
 *
 * @param url the base URL of its HTTP API; may be empty
 * @param minVersion the lowest peer protocol version that it supports
 * @param maxVersion the highest peer protocol version that it supports
 */
record MemberMetadata(String url, short minVersion, short maxVersion) {
    private static final int MAX_URL = 2048;

    /** @throws IllegalArgumentException if the URL is too long or the version range is invalid */
    static MemberMetadata of(String url, int minVersion, int maxVersion) {
        if (url.length() > MAX_URL) {
            throw new IllegalArgumentException("its URL is longer than " + MAX_URL + " characters");
        }
        if (minVersion < 0 || maxVersion < minVersion || maxVersion > Short.MAX_VALUE) {
            throw new IllegalArgumentException("its protocol version range " + minVersion + " to " + maxVersion + " is invalid");
        }
        return new MemberMetadata(url, (short) minVersion, (short) maxVersion);
    }

    static MemberMetadata self(ClusterPlan plan, KvProperties properties) {
        return of(plan.url(), TransportConfig.OLDEST_PROTOCOL_VERSION, properties.raft().protocolVersion());
    }

    /** Undoes a cap that was set after the cluster had agreed on this version. */
    MemberMetadata atLeast(int version) {
        return of(url, minVersion, Math.max(maxVersion, version));
    }

    /** Creates a member with these details. */
    Member of(ReplicaKey key, String address, Promotion promotion) {
        return new Member(key, address, url, promotion, minVersion, maxVersion);
    }
}
