package io.canvass.kv.node.cluster.reports;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;

import io.canvass.proto.kv.v1.Alarm;

import static java.util.function.Predicate.not;

/**
 * Decides how many more failures the cluster survives. A voter counts only if it can vote, store and serve; an answer is not
 * enough. A set of voters survives only if one of them reaches a majority within that set.
 *
 * @param voters their node IDs
 * @param faults why a voter does not count, by node ID
 */
public record Tolerance(List<String> voters, Map<String, Fault> faults, Set<Link> broken) {

    /** The search is exponential. With more voters and many broken links, the tolerance may come out too low. */
    private static final int MAX_SEARCHED_VOTERS = 11;

    private static final String EXPIRED = "CERTIFICATE_EXPIRED";

    /** A node with one of these alarms cannot acknowledge writes, or soon will not. */
    private static final Set<String> DISQUALIFYING =
            Set.of("CORRUPT", "STUCK", "DISK_LOW", "DISK_SLOW", "DISK_UNKNOWN", EXPIRED);

    /** @param text a phrase that names the voter */
    public record Fault(Kind kind, String text) {
        public enum Kind {
            /** The node works only as long as its connections stay open. */
            CERTIFICATE_EXPIRED,
            OTHER
        }

        public static Fault of(String text) {
            return new Fault(Kind.OTHER, text);
        }
    }

    /** The link between two members. The order of its ends does not matter. */
    public record Link(String one, String other) {
        public Link {
            if (one.compareTo(other) > 0) {
                String first = other;
                other = one;
                one = first;
            }
        }

        public String describe() {
            return "the link between " + one + " and " + other + " is broken";
        }
    }

    public Tolerance {
        voters = List.copyOf(voters);
        faults = Map.copyOf(faults);
        broken = Set.copyOf(broken);
    }

    public static Tolerance of(List<String> voters, Function<String, Optional<Fault>> faultOf) {
        Map<String, Fault> faults = new HashMap<>();
        voters.forEach(id -> faultOf.apply(id).ifPresent(fault -> faults.put(id, fault)));
        return new Tolerance(voters, faults, Set.of());
    }

    public Tolerance withBroken(Set<Link> links) {
        return new Tolerance(voters, faults, links);
    }

    /**
     * The fault in what a member reports about itself, if there is one.
     *
     * @param notReady empty if the member is ready
     */
    public static Optional<Fault> reportedFault(String id, List<Alarm> alarms, String notReady) {
        return alarms.stream()
                .filter(alarm -> DISQUALIFYING.contains(alarm.getCode()) && !alarm.getAboutOthers())
                .findFirst()
                .map(alarm -> new Fault(
                        alarm.getCode().equals(EXPIRED) ? Fault.Kind.CERTIFICATE_EXPIRED : Fault.Kind.OTHER,
                        id + " has the alarm " + alarm.getCode() + " (" + alarm.getDetail() + ")"))
                .or(() -> notReady.isEmpty()
                        ? Optional.empty()
                        : Optional.of(Fault.of(id + " is not ready (" + notReady + ")")));
    }

    public List<String> healthy() {
        return voters.stream().filter(id -> !faults.containsKey(id)).toList();
    }

    public int needed() {
        return voters.size() / 2 + 1;
    }

    /** How many more voters may fail, whichever they are; negative if no healthy voter reaches a healthy majority. */
    public int failures() {
        List<String> healthy = healthy();
        int failures = margins(healthy).max().orElse(-needed());
        while (failures > 0 && !survives(healthy, failures, 0)) {
            failures--;
        }
        return failures;
    }

    /** For each of these voters, how many more than a majority it reaches among them. */
    private IntStream margins(List<String> alive) {
        return alive.stream().mapToInt(id ->
                (int) alive.stream().filter(other -> !broken.contains(new Link(id, other))).count() - needed());
    }

    /** @param first the voters before this index stay, because their failures were tried already */
    private boolean survives(List<String> alive, int failures, int first) {
        // One of these voters remains, and keeps its majority.
        if (margins(alive).filter(margin -> margin >= failures).count() > failures) {
            return true;
        }
        return failures > 0 && alive.size() <= MAX_SEARCHED_VOTERS && IntStream.range(first, alive.size()).allMatch(
                lost -> survives(alive.stream().filter(not(alive.get(lost)::equals)).toList(), failures - 1, lost));
    }

    /** A phrase for each broken link between healthy voters. */
    public List<String> linkFaults() {
        return broken.stream()
                .filter(link -> healthy().containsAll(List.of(link.one(), link.other())))
                .map(Link::describe)
                .sorted()
                .toList();
    }

    public Optional<Fault> faultOf(String id) {
        return Optional.ofNullable(faults.get(id));
    }

    /** The voter's fault, if it would keep the voter from returning after a stop. */
    public Optional<String> whyUnableToReturn(String id) {
        return faultOf(id).filter(fault -> fault.kind() == Fault.Kind.CERTIFICATE_EXPIRED).map(Fault::text);
    }

    /** The tolerance after this member has stopped. */
    public Tolerance without(String stopped) {
        return of(voters, id -> id.equals(stopped) ? Optional.of(Fault.of(id + " is stopped")) : faultOf(id))
                .withBroken(broken);
    }
}
