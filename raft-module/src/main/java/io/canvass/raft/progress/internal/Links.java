package io.canvass.raft.progress.internal;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.progress.Latency;
import io.canvass.raft.progress.Vitals;

/**
 * Who reaches whom directly, as one replica knows it at one check. Members are named by their node IDs.
 *
 * <p>A link that {@link #works} can be relied on, and one that {@link #isBroken} cannot. A link is neither if an end
 * has not reported, so a member that is down or paused breaks none.
 *
 * @param reports the recent ones, including this replica's own
 * @param leader empty if none is known
 * @param timeoutNanos the election timeout
 */
public record Links(Map<String, Vitals> reports, Set<String> voters, int majority, String leader, long timeoutNanos) {
    public static final Links NONE = new Links(Map.of(), Set.of(), 1, "", 0);

    /** Longer than any round trip, and short enough to be added. */
    private static final long NO_ANSWER = Long.MAX_VALUE / 4;

    public Links {
        reports = Map.copyOf(reports);
        voters = Set.copyOf(voters);
    }

    public static Links of(Configuration members, Map<String, Vitals> reports, String leader, long timeoutNanos) {
        Set<String> voters = new HashSet<>();
        members.voters().forEach(voter -> voters.add(voter.key().nodeId()));
        return new Links(reports, voters, members.majority(), leader, timeoutNanos);
    }

    /** The table without this member's report, so that none of its links works or is broken. */
    public Links without(String member) {
        Map<String, Vitals> others = new HashMap<>(reports);
        others.remove(member);
        return new Links(others, voters, majority, leader, timeoutNanos);
    }

    /** Whether these two probe each other. Observers do not. */
    public boolean probes(String one, String other) {
        return voters.contains(one) || voters.contains(other);
    }

    /** Whether any member gets answers from this one. */
    public boolean isReached(String member) {
        return reports.keySet().stream().anyMatch(from -> reaches(from, member));
    }

    /** Whether both directions are answered, at any speed. */
    public boolean connects(String one, String other) {
        return roundTripNanos(one, other) < NO_ANSWER;
    }

    /** Whether a leader can be elected over this link: votes must arrive within the round. Observers send none. */
    public boolean works(String one, String other) {
        return roundTripNanos(one, other) < (joinsVoters(one, other) ? timeoutNanos : NO_ANSWER);
    }

    /**
     * Whether both ends report, and the link does not work. A delay that all the leader's links share is left out: it
     * may be the leader's own traffic, and the leader already serves in spite of it. An observer's link needs a
     * witness, because a new observer probes nobody until it has learned the members.
     */
    public boolean isBroken(String one, String other) {
        if (one.equals(other) || !reports.containsKey(one) || !reports.containsKey(other) || works(one, other)) {
            return false;
        }
        boolean atLeader = one.equals(leader) || other.equals(leader);
        if (atLeader && connects(one, other) && roundTripNanos(one, other) - nearestNanos(leader) < timeoutNanos) {
            return false;
        }
        return joinsVoters(one, other) || (probes(one, other) && !witnesses(one, other).isEmpty());
    }

    /** The number of broken links between this member and the voters. */
    public long brokenAt(String member) {
        return voters.stream().filter(voter -> isBroken(member, voter)).count();
    }

    /** Whether this voter and those to which its links work are a majority. */
    public boolean hasDirectMajority(String voter) {
        return voters.stream().filter(other -> works(voter, other)).count() + 1 >= majority;
    }

    /** The voters whose own links to both ends work, by name. Without any, an end is at fault, and not the link. */
    public List<String> witnesses(String one, String other) {
        return voters.stream().filter(voter -> works(one, voter) && works(voter, other)).sorted().toList();
    }

    /** The members through which the first can dial the second, with the shortest round trip first. */
    public List<String> relaysBetween(String from, String to) {
        return reports.keySet().stream()
                .filter(relay -> reaches(from, relay) && reaches(relay, to))
                .sorted(Comparator.<String>comparingLong(relay -> answerNanos(from, relay) + answerNanos(relay, to))
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    private boolean joinsVoters(String one, String other) {
        return voters.contains(one) && voters.contains(other);
    }

    private boolean reaches(String from, String to) {
        return answerNanos(from, to) < NO_ANSWER;
    }

    private long nearestNanos(String member) {
        return voters.stream()
                .filter(voter -> connects(member, voter))
                .mapToLong(voter -> roundTripNanos(member, voter))
                .min()
                .orElse(0);
    }

    private long roundTripNanos(String one, String other) {
        return Math.max(answerNanos(one, other), answerNanos(other, one));
    }

    /** The shortest recent round trip, which load rarely raises. */
    private long answerNanos(String from, String to) {
        Vitals report = reports.get(from);
        if (report == null) {
            return NO_ANSWER;
        }
        // The two replicas may disagree on whether the member votes.
        Latency trips = report.roundTrips().getOrDefault(to, report.observerRoundTrips().get(to));
        return trips == null ? NO_ANSWER : trips.floorNanos();
    }
}
