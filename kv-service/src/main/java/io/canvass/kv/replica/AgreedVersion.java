package io.canvass.kv.replica;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Configuration.Member;
import io.canvass.raft.core.RaftConfig;

/**
 * The protocol version that a cluster has agreed on: the lowest that its configuration records for a member. It never
 * falls, because no member is recorded with a lower one. A member that has not connected is assumed to have the agreed
 * version, and the transport refuses a peer that is older.
 */
public final class AgreedVersion {
    private AgreedVersion() {}

    /** 0 until a version is recorded for every member. */
    public static int of(Configuration configuration) {
        return configuration.members().stream().mapToInt(Member::maxVersion).min().orElse(0);
    }

    /** The version that a peer needs to read this configuration, and the commands that it admits. */
    public static int requiredOfPeers(Configuration configuration) {
        boolean plain = configuration.format() == Configuration.OLDEST_FORMAT;
        return Math.max(of(configuration), plain ? 0 : RaftConfig.MEMBERS_VERSION);
    }

    /** Records a version that the member has not reported. It is a range of one version, which no node reports. */
    public static Member assume(Member member, int version) {
        return withVersions(member, version, version);
    }

    /** Whether the member's version is assumed or unknown. */
    public static boolean isAssumed(Member member) {
        return member.minVersion() == member.maxVersion();
    }

    /** Returns a copy with another range of versions. */
    public static Member withVersions(Member member, int min, int max) {
        return new Member(member.key(), member.address(), member.url(), member.promotion(), (short) min, (short) max);
    }
}
