package io.canvass.kv.node.replication;

import io.canvass.kv.store.model.Commands;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Configuration.Member;

/**
 * The protocol version that a cluster has agreed on: the lowest that its configuration records for a member. It never
 * falls, because no member is recorded with a lower one. A member that has not connected is assumed to have the agreed
 * version, and the transport refuses a peer that is older.
 */
public final class AgreedVersion {
    private AgreedVersion() {}

    /** At least the floor, because the transport refuses every older peer. */
    public static int of(Configuration configuration) {
        return Math.max(Commands.FLOOR, configuration.members().stream().mapToInt(Member::maxVersion).min().orElse(0));
    }

    /** Whether no version is recorded for the member, as in entry 1. */
    public static boolean isUnknown(Member member) {
        return member.maxVersion() == 0;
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
