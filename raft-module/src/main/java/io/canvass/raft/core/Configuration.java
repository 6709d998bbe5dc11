package io.canvass.raft.core;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The members of the cluster, as stored in an {@link EntryKind#CONFIGURATION} entry.
 *
 * @param voters members that count towards a majority; never empty
 * @param observers members that receive the log but do not count towards a majority
 */
public record Configuration(List<Member> voters, List<Member> observers) {
    /** Limit on voters plus observers. Each member adds two streams to every other member, and work for the leader. */
    public static final int MAX_MEMBERS = 64;

    /** The highest {@link #format} that this version reads. */
    public static final int NEWEST_FORMAT = ConfigurationCodec.FULL;

    /** The format that every version reads. */
    public static final int OLDEST_FORMAT = ConfigurationCodec.PLAIN;

    /** How an observer becomes a voter. */
    public enum Promotion {
        /** The leader promotes the observer once it has caught up. */
        AUTO,
        /** Only an operator can promote the observer. */
        MANUAL
    }

    /**
     * @param key the replica; an unassigned directory ID matches any directory of the node
     * @param address the {@code host:port} that peers connect to
     * @param url the base URL for clients; empty if unknown
     * @param promotion how the member becomes a voter if it is an observer
     * @param minVersion the lowest protocol version it supports
     * @param maxVersion the highest protocol version it supports; both versions are 0 if unknown
     */
    public record Member(
            ReplicaKey key, String address, String url, Promotion promotion, short minVersion, short maxVersion) {
        /** Maximum length of a node ID, address or URL, in UTF-8 bytes. */
        public static final int MAX_TEXT_BYTES = 4096;

        public Member {
            if (key.isNone()) {
                throw new IllegalArgumentException("A member must have a node id");
            }
            requireShort("node id", key.nodeId());
            requireShort("address", address);
            requireShort("URL", url);
            if (minVersion < 0 || maxVersion < minVersion) {
                throw new IllegalArgumentException(
                        "Invalid range of protocol versions: " + minVersion + " to " + maxVersion);
            }
        }

        /** Creates a member with automatic promotion, no URL and unknown protocol versions. */
        public Member(ReplicaKey key, String address) {
            this(key, address, "", Promotion.AUTO, (short) 0, (short) 0);
        }

        private static void requireShort(String what, String text) {
            int bytes = text.getBytes(StandardCharsets.UTF_8).length;
            if (bytes > MAX_TEXT_BYTES) {
                throw new IllegalArgumentException(
                        "The " + what + " of a member must be at most " + MAX_TEXT_BYTES + " bytes long, not " + bytes);
            }
        }

        /** Whether only the key and the address are set. */
        boolean isPlain() {
            return url.isEmpty() && promotion == Promotion.AUTO && minVersion == 0 && maxVersion == 0;
        }

        /** Returns a copy with a different key. */
        public Member as(ReplicaKey other) {
            return new Member(other, address, url, promotion, minVersion, maxVersion);
        }

        /** Returns a copy with a different address. */
        public Member at(String otherAddress) {
            return new Member(key, otherAddress, url, promotion, minVersion, maxVersion);
        }
    }

    public Configuration {
        voters = List.copyOf(voters);
        observers = List.copyOf(observers);
        Set<String> seen = new HashSet<>();
        for (Member member : voters) {
            requireNew(seen, member);
        }
        for (Member member : observers) {
            requireNew(seen, member);
        }
        if (voters.isEmpty()) {
            throw new IllegalArgumentException("A cluster must have at least one voter");
        }
    }

    private static void requireNew(Set<String> seen, Member member) {
        if (!seen.add(member.key().nodeId())) {
            throw new IllegalArgumentException("Node id " + member.key().nodeId() + " is listed twice");
        }
    }

    public static Configuration ofVoters(List<Member> voters) {
        return new Configuration(voters, List.of());
    }

    public boolean isVoter(ReplicaKey key) {
        for (Member voter : voters) {
            if (voter.key().matches(key)) {
                return true;
            }
        }
        return false;
    }

    /** The number of voters that form a majority. */
    public int majority() {
        return Quorum.majority(voters.size());
    }

    /** Voters and observers, voters first, each in its listed order. */
    public List<Member> members() {
        List<Member> all = new ArrayList<>(voters);
        all.addAll(observers);
        return all;
    }

    /** The lowest format that can represent this configuration. Entry 1 needs it: its bytes make the cluster ID. */
    public int format() {
        return ConfigurationCodec.formatOf(this);
    }

    /** Encodes this configuration as entry data, in its {@link #format}. */
    public Bytes encode() {
        return ConfigurationCodec.encode(this);
    }

    /** @throws IllegalArgumentException if the bytes are malformed or use an unknown format */
    public static Configuration decode(Bytes bytes) {
        return ConfigurationCodec.decode(bytes);
    }
}
