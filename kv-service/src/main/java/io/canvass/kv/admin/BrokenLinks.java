package io.canvass.kv.admin;

import java.time.Duration;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.overview.Tolerance.Link;
import io.canvass.kv.replica.Alarms;
import io.canvass.kv.replica.RaftAccess;
import io.canvass.proto.kv.v1.Alarm;
import io.canvass.raft.progress.Impairment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.util.stream.Collectors.toUnmodifiableSet;

/**
 * Finds the broken links between voters in their own reports. A link is judged only while this node hears both ends, so
 * a voter that is down, paused or of a release without reports breaks none. One thread calls {@link #observe}; any may
 * ask.
 */
public final class BrokenLinks implements Alarms {
    private static final Logger LOG = LoggerFactory.getLogger(BrokenLinks.class);

    /** A voter that has just started or been promoted is reached within this many election timeouts. */
    private static final int GRACE_TIMEOUTS = 3;
    private static final int ALARM_TIMEOUTS = 15;

    /** Such a voter may not know the current members, and is not counted on anyway. */
    private static final Set<Impairment> OUTDATED = EnumSet.of(Impairment.LOG_STALLED, Impairment.BEHIND);

    private final RaftAccess raft;
    private final long timeoutNanos;

    /** How long each link was seen missing since it last worked. A restart of one end does not reset it. */
    private final Map<Link, Long> missingNanos = new HashMap<>();
    /** The part of that time in which this node reached both ends. Otherwise an end was at fault. */
    private final Map<Link, Long> witnessedNanos = new HashMap<>();
    private long observedNanos;

    private volatile Set<Link> lasting = Set.of();
    private volatile List<Alarm> alarms = List.of();

    public BrokenLinks(RaftAccess raft, Duration electionTimeout) {
        this.raft = raft;
        // A short election timeout does not make a connection any faster.
        this.timeoutNanos = Math.max(electionTimeout.toNanos(), TimeUnit.SECONDS.toNanos(1));
    }

    /** @param nowNanos the time in which this node could listen */
    public void observe(long nowNanos) {
        long elapsedNanos = nowNanos - observedNanos;
        observedNanos = nowNanos;
        Map<String, Set<String>> reports = reports();
        Set<Link> missing = missing(reports);
        List<String> voters = voters();
        missingNanos.keySet().removeIf(link -> {
            List<String> ends = List.of(link.one(), link.other());
            return !voters.containsAll(ends) || (reports.keySet().containsAll(ends) && !missing.contains(link));
        });
        missing.forEach(link -> missingNanos.merge(link, 0L, (nanos, _) -> nanos + elapsedNanos));
        witnessedNanos.keySet().retainAll(missingNanos.keySet());
        Set<String> reached = reports.getOrDefault(raft.status().self().nodeId(), Set.of());
        List<Link> witnessed =
                missing.stream().filter(link -> reached.containsAll(List.of(link.one(), link.other()))).toList();
        witnessed.forEach(link -> witnessedNanos.merge(link, 0L, (nanos, _) -> nanos + elapsedNanos));
        lasting = missing.stream()
                .filter(link -> missingNanos.getOrDefault(link, 0L) >= GRACE_TIMEOUTS * timeoutNanos)
                .collect(toUnmodifiableSet());
        List<Alarm> raised = witnessed.stream()
                .filter(link -> witnessedNanos.getOrDefault(link, 0L) >= ALARM_TIMEOUTS * timeoutNanos)
                .filter(link -> isFirstWitness(link, reports))
                .map(link -> Alarms.of("LINK_BROKEN", link.describe() + ", although both reach this node")
                        .toBuilder().setAboutOthers(true).build())
                .toList();
        raised.stream()
                .filter(alarm -> !alarms.contains(alarm))
                .forEach(alarm -> LOG.warn("{}: {}. Check the network", alarm.getCode(), alarm.getDetail()));
        alarms = raised;
    }

    /** Of the voters that both ends reach, one raises the alarm. Without any, an end is at fault, and not the link. */
    private boolean isFirstWitness(Link link, Map<String, Set<String>> reports) {
        return reports.getOrDefault(link.one(), Set.of()).stream()
                .filter(reports.getOrDefault(link.other(), Set.of())::contains)
                .min(Comparator.naturalOrder())
                .equals(Optional.of(raft.status().self().nodeId()));
    }

    private List<String> voters() {
        return raft.status().configuration().voters().stream().map(voter -> voter.key().nodeId()).toList();
    }

    private Map<String, Set<String>> reports() {
        // A halted replica keeps its last reports.
        Map<String, Set<String>> reports =
                new TreeMap<>(raft.status().halted().isEmpty() ? raft.reachedVoters() : Map.of());
        Map<String, Impairment> impaired = raft.impairments();
        reports.keySet().retainAll(voters());
        reports.keySet().removeIf(id -> OUTDATED.contains(impaired.get(id)));
        return reports;
    }

    private static Set<Link> missing(Map<String, Set<String>> reports) {
        Set<Link> missing = new LinkedHashSet<>();
        reports.forEach((id, reached) -> reports.keySet().stream()
                .filter(other -> !other.equals(id) && !reached.contains(other))
                .forEach(other -> missing.add(new Link(id, other))));
        return missing;
    }

    /** The links that do not work in both directions now. Some may be about to connect. */
    Set<Link> missing() {
        return missing(reports());
    }

    /** The links that have been missing for the {@link #grace}. */
    public Set<Link> lasting() {
        return lasting;
    }

    long lastingAt(String voter) {
        return lasting.stream().filter(link -> link.one().equals(voter) || link.other().equals(voter)).count();
    }

    Duration grace() {
        return Duration.ofNanos(GRACE_TIMEOUTS * timeoutNanos);
    }

    @Override
    public List<Alarm> current() {
        return alarms;
    }
}
