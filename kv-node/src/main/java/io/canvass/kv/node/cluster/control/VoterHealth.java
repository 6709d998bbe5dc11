package io.canvass.kv.node.cluster.control;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.canvass.kv.node.cluster.reports.Tolerance;
import io.canvass.kv.node.cluster.reports.Tolerance.Fault;
import io.canvass.kv.node.cluster.reports.Tolerance.Link;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.replication.Impairments;
import io.canvass.kv.node.replication.RaftAccess;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.progress.Vitals;
import io.canvass.raft.runtime.RaftStatus;
import org.jspecify.annotations.Nullable;

/**
 * Assesses the voters' health from one replica's status. A voter is current if it is connected, was heard from within
 * an election timeout and is not far behind.
 *
 * @param electionTimeout the replica's election timeout
 * @param maxLag the maximum lag of a current member, in entries
 */
public record VoterHealth(Duration electionTimeout, long maxLag) {

    public static VoterHealth of(KvProperties settings) {
        return new VoterHealth(settings.raft().electionTimeout(), settings.raft().promotion().maxLag());
    }

    /**
     * The tolerance as this replica sees it. Only a leader knows the voters' lag.
     *
     * @param reported the problems that members report themselves, by node ID
     */
    public Tolerance tolerance(RaftStatus status, Map<String, Fault> reported) {
        List<String> voters = status.configuration().voters().stream().map(voter -> voter.key().nodeId()).toList();
        return Tolerance.of(voters, id ->
                faultOf(status, id).map(Fault::of).or(() -> Optional.ofNullable(reported.get(id))));
    }

    /**
     * The failure tolerance that health, the metrics and the cluster's description report. The console's overview
     * includes the faults that this method finds on the leader.
     *
     * <p>A leader counts only the voters that answer it. Any other replica also counts a voter that it does not hear,
     * if other members reach that voter, because only a link is broken in that case.
     *
     * @param told the problems that members have reported when asked, by node ID
     */
    public Tolerance toReport(RaftAccess raft, RaftStatus status, BrokenLinks links, Map<String, Fault> told) {
        Map<String, Fault> reported = new HashMap<>(told);
        Impairments.ofMembers(raft).forEach((id, text) -> reported.putIfAbsent(id, Fault.of(text)));
        Tolerance direct = tolerance(status, reported);
        Map<String, Fault> faults = new HashMap<>(direct.faults());
        Set<Link> broken = new HashSet<>(links.lasting());
        Map<String, Vitals> reports = raft.links().reports();
        for (RaftStatus.Peer peer : status.peers()) {
            String id = peer.key().nodeId();
            if (status.leads() || !peer.voter() || silence(peer).isEmpty() || reported.containsKey(id)
                    || hasLostDisk(status, peer.key())) {
                continue;
            }
            List<String> apart = direct.healthy().stream()
                    .filter(other -> other.equals(status.self().nodeId()) || !reaches(reports.get(other), id))
                    .toList();
            if (apart.size() < direct.healthy().size()) {
                faults.remove(id);
                apart.forEach(other -> broken.add(new Link(other, id)));
            }
        }
        return new Tolerance(direct.voters(), faults, broken);
    }

    private static boolean reaches(@Nullable Vitals report, String voter) {
        return report != null && report.roundTrips().containsKey(voter);
    }

    /** Whether the member's node now runs with a different directory ID than the configuration lists. */
    static boolean hasLostDisk(RaftStatus status, ReplicaKey member) {
        return Stream.concat(Stream.of(status.self()), status.peers().stream().map(RaftStatus.Peer::seen))
                .anyMatch(seen -> seen.nodeId().equals(member.nodeId()) && !seen.matches(member));
    }

    /** Whether the cluster would stay available, and why. */
    record Judgement(boolean safe, String reason) {}

    /** Whether a current voter would reach a majority of current voters without this member. */
    static Judgement ifStopped(Tolerance before, String stopping) {
        Tolerance after = before.without(stopping);
        List<String> current = after.healthy();
        List<String> against = after.voters().stream().filter(id -> !id.equals(stopping))
                .flatMap(id -> after.faultOf(id).stream()).map(Fault::text).toList();
        boolean votes = after.voters().contains(stopping);
        int needed = after.needed();
        String left = (votes ? "stopping " + stopping + " leaves " : "without " + stopping + ", which does not vote, there are ")
                + current.size() + " of " + after.voters().size() + " voters up to date"
                + (current.isEmpty() ? "" : " (" + String.join(", ", current) + ")") + ", and " + needed
                + (needed == 1 ? " is" : " are") + " needed"
                + before.whyUnableToReturn(stopping).map(why -> "; " + why).orElse("");
        if (after.failures() >= 0) {
            return new Judgement(true, capitalised(left));
        }
        if (current.size() >= needed) {
            return new Judgement(false, capitalised(left + "; but " + String.join("; ", after.linkFaults())));
        }
        return new Judgement(false, capitalised(against.isEmpty() ? left : String.join("; ", against) + "; " + left));
    }

    /** Why a member is not current; empty if it is. */
    Optional<String> faultOf(RaftStatus status, String id) {
        if (status.configuration().voters().stream().anyMatch(voter -> voter.key().nodeId().equals(id) && hasLostDisk(status, voter.key()))) {
            return Optional.of(id + " has returned with an empty disk");
        }
        if (id.equals(status.self().nodeId())) {
            return status.halted().map(_ -> id + " has halted");
        }
        Optional<RaftStatus.Peer> found =
                status.peers().stream().filter(peer -> peer.key().nodeId().equals(id)).findFirst();
        if (found.isEmpty()) {
            return Optional.of(id + " has not been heard from yet");
        }
        RaftStatus.Peer peer = found.get();
        if (!status.leads()) {
            return silence(peer);
        }
        return silence(peer).or(() -> {
            if (peer.matchIndex() < 0) {
                return Optional.of("the leader does not know yet how far " + id + " is behind");
            }
            // In a burst, all followers lack the entries that are not committed yet.
            long lag = status.log().commitIndex() - peer.matchIndex();
            return lag > maxLag
                    ? Optional.of(id + " is " + lag + " entries behind, and the limit is " + maxLag)
                    : Optional.empty();
        });
    }

    /** Why a member is unreachable; empty if it is reachable. */
    Optional<String> silence(RaftStatus.Peer peer) {
        String id = peer.key().nodeId();
        if (!peer.connected()) {
            return Optional.of(
                    id + " is not connected" + (peer.detail().isEmpty() ? "" : " (" + peer.detail() + ")"));
        }
        if (peer.contactAgeMillis() < 0) {
            return Optional.of(id + " has not been heard from yet");
        }
        return peer.contactAgeMillis() >= electionTimeout.toMillis()
                ? Optional.of(id + " was last heard from " + peer.contactAgeMillis() + " ms ago")
                : Optional.empty();
    }

    /**
     * The tolerance if these were the voters. Unlike the Raft core's check, this method also treats a disconnected
     * voter as unreachable. A voter that has just crashed is therefore not counted, even if it was heard from recently.
     */
    Tolerance reachable(RaftStatus status, List<String> voters) {
        return Tolerance.of(voters, id -> silent(status, List.of(id)).stream().findFirst().map(Fault::of));
    }

    /** Explains which of these voters are unreachable. Used to refuse a membership change that would lose the quorum. */
    String missing(RaftStatus status, List<String> voters) {
        if (voters.isEmpty()) {
            return "This member is the last voter, and a cluster needs at least one";
        }
        List<String> silent = silent(status, voters);
        int needed = voters.size() / 2 + 1;
        String who = voters.size() == 1 ? "the voter would be " : "the voters would be ";
        return "After the change " + who + String.join(", ", voters) + ", of which " + needed + " must answer"
                + (silent.isEmpty() ? "" : "; but " + String.join("; ", silent));
    }

    private List<String> silent(RaftStatus status, List<String> voters) {
        List<String> silent = new ArrayList<>();
        for (String id : voters) {
            if (!id.equals(status.self().nodeId())) {
                status.peers().stream()
                        .filter(peer -> peer.key().nodeId().equals(id))
                        .findFirst()
                        .map(this::silence)
                        .orElse(Optional.of(id + " has not been heard from yet"))
                        .ifPresent(silent::add);
            }
        }
        return silent;
    }

    private static String capitalised(String sentence) {
        // Never change the case of a node ID at the start of the sentence.
        return sentence.startsWith("stopping ") || sentence.startsWith("without ")
                ? Character.toUpperCase(sentence.charAt(0)) + sentence.substring(1)
                : sentence;
    }
}
