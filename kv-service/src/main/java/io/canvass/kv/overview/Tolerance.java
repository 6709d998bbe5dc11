package io.canvass.kv.overview;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

import io.canvass.proto.kv.v1.Alarm;

/**
 * Decides how many more failures the cluster survives. A voter counts only if it can vote, store and serve; an answer is not
 * enough.
 *
 * @param voters their node IDs
 * @param faults why a voter does not count, by node ID. Each is a phrase that names the voter
 */
public record Tolerance(List<String> voters, Map<String, String> faults) {

    /** The node works only as long as its connections stay open. */
    private static final String EXPIRED = "CERTIFICATE_EXPIRED";

    /** A node with one of these alarms cannot acknowledge writes, or soon will not. */
    private static final Set<String> DISQUALIFYING =
            Set.of("CORRUPT", "STUCK", "DISK_LOW", "DISK_SLOW", "DISK_UNKNOWN", EXPIRED);

    public Tolerance {
        voters = List.copyOf(voters);
        faults = Map.copyOf(faults);
    }

    public static Tolerance of(List<String> voters, Function<String, Optional<String>> faultOf) {
        Map<String, String> faults = new HashMap<>();
        voters.forEach(id -> faultOf.apply(id).ifPresent(fault -> faults.put(id, fault)));
        return new Tolerance(voters, faults);
    }

    /**
     * The fault in what a member reports about itself, if there is one.
     *
     * @param notReady empty if the member is ready
     */
    public static Optional<String> reportedFault(String id, List<Alarm> alarms, String notReady) {
        return alarms.stream()
                .filter(alarm -> DISQUALIFYING.contains(alarm.getCode()) && !alarm.getAboutOthers())
                .findFirst()
                .map(alarm -> id + " has the alarm " + alarm.getCode() + " (" + alarm.getDetail() + ")")
                .or(() -> notReady.isEmpty() ? Optional.empty() : Optional.of(id + " is not ready (" + notReady + ")"));
    }

    public List<String> healthy() {
        return voters.stream().filter(id -> !faults.containsKey(id)).toList();
    }

    public int needed() {
        return voters.size() / 2 + 1;
    }

    /** How many more voters may fail; negative if the healthy voters are not a majority. */
    public int failures() {
        return healthy().size() - needed();
    }

    public Optional<String> faultOf(String id) {
        return Optional.ofNullable(faults.get(id));
    }

    /** The voter's fault, if it would keep the voter from returning after a stop. */
    public Optional<String> whyUnableToReturn(String id) {
        return faultOf(id).filter(fault -> fault.startsWith(id + " has the alarm " + EXPIRED));
    }

    /** The tolerance after this member has stopped. */
    public Tolerance without(String stopped) {
        return of(voters, id -> id.equals(stopped) ? Optional.of(id + " is stopped") : faultOf(id));
    }
}
