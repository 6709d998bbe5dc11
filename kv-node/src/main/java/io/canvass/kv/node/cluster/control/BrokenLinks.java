package io.canvass.kv.node.cluster.control;

import java.time.Duration;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import io.canvass.kv.node.cluster.reports.Tolerance.Link;
import io.canvass.kv.node.replication.Alarms;
import io.canvass.kv.node.replication.RaftAccess;
import io.canvass.proto.kv.v1.Alarm;
import io.canvass.raft.progress.Impairment;
import io.canvass.raft.progress.internal.Links;
import io.canvass.raft.runtime.RaftStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.util.stream.Collectors.toUnmodifiableSet;

/**
 * Follows the replica's {@link Links} over time: how long each has been broken, and whether it keeps failing. One
 * thread calls {@link #observe}; any may ask.
 */
public final class BrokenLinks implements Alarms {
    private static final Logger LOG = LoggerFactory.getLogger(BrokenLinks.class);
    private static final long NEVER = Long.MIN_VALUE / 2;

    /** A voter that has just started or been promoted is reached within this many election timeouts. */
    private static final int GRACE_TIMEOUTS = 3;
    private static final int ALARM_TIMEOUTS = 15;
    /** A link that loses packets works for moments. After two failures within this time, it must prove itself. */
    private static final int RELAPSE_TIMEOUTS = 30;
    private static final int PROBATION_TIMEOUTS = 10;

    /** Such a member may not know the current members, and is not counted on anyway. */
    private static final Set<Impairment> OUTDATED = EnumSet.of(Impairment.LOG_STALLED, Impairment.BEHIND);

    private final class History {
        /** How long the link was seen missing since it last counted. A restart of one end does not reset it. */
        long missingNanos;
        /** The part of that time in which this node was a witness. Otherwise an end was at fault. */
        long witnessedNanos;
        /** Whether it has worked since an end was last lost to all members. Only then is a failure its own. */
        boolean proven;
        long outageNanos;
        long failedNanos = NEVER;
        boolean relapsed;
        /** The time of the last look, if the link was missing then. */
        long missedNanos = NEVER;

        /** Returns whether the link cannot be relied on. */
        boolean observe(Link link, Links links, long now) {
            long elapsedNanos = missedNanos == NEVER ? 0 : now - missedNanos;
            boolean broken = links.isBroken(link.one(), link.other());
            boolean reported = links.reports().containsKey(link.one()) && links.reports().containsKey(link.other());
            proven = (reported && !broken) || (proven && links.isReached(link.one()) && links.isReached(link.other()));
            long beforeNanos = outageNanos;
            outageNanos = broken ? outageNanos + elapsedNanos : reported ? 0 : outageNanos;
            // The members notice the pause of an end at different times, but within an election timeout.
            if (proven && broken && outageNanos >= timeoutNanos) {
                relapsed = beforeNanos < timeoutNanos ? now - failedNanos < RELAPSE_TIMEOUTS * timeoutNanos : relapsed;
                failedNanos = now;
            }
            boolean missing = broken || (reported && isOnProbation(now));
            boolean witnessed = missing && links.witnesses(link.one(), link.other()).contains(self);
            missingNanos = missing ? missingNanos + elapsedNanos : reported ? 0 : missingNanos;
            witnessedNanos = missingNanos == 0 ? 0 : witnessedNanos + (witnessed ? elapsedNanos : 0);
            missedNanos = missing ? now : NEVER;
            return missing;
        }

        boolean isOnProbation(long now) {
            return relapsed && now - failedNanos < PROBATION_TIMEOUTS * timeoutNanos;
        }
    }

    private final RaftAccess raft;
    private final long timeoutNanos;
    private final Map<Link, History> histories = new HashMap<>();
    /** The peers that have reported on their current connection. */
    private final Set<String> reporters = ConcurrentHashMap.newKeySet();

    private volatile String self = "";
    private volatile Set<Link> onProbation = Set.of();
    private volatile Set<Link> lasting = Set.of();
    private volatile List<Alarm> alarms = List.of();

    public BrokenLinks(RaftAccess raft, Duration electionTimeout) {
        this.raft = raft;
        // A short election timeout does not make a connection any faster.
        this.timeoutNanos = Math.max(electionTimeout.toNanos(), TimeUnit.SECONDS.toNanos(1));
    }

    /** @param nowNanos the time in which this node could listen */
    public void observe(long nowNanos) {
        RaftStatus status = raft.status();
        self = status.self().nodeId();
        Links links = table(status);
        reporters.addAll(links.reports().keySet());
        reporters.retainAll(status.peers().stream()
                .filter(peer -> peer.connected() && (peer.voter() || status.voter()))
                .map(peer -> peer.key().nodeId())
                .toList());
        Set<Link> all = all(status);
        histories.keySet().retainAll(all);
        Map<Link, History> missing = new HashMap<>();
        for (Link link : all) {
            History history = histories.computeIfAbsent(link, _ -> new History());
            if (history.observe(link, links, nowNanos)) {
                missing.put(link, history);
            }
        }
        onProbation = those(missing, history -> history.isOnProbation(nowNanos));
        lasting = those(missing, history -> history.missingNanos >= GRACE_TIMEOUTS * timeoutNanos);
        List<Alarm> raised = those(missing, history -> history.witnessedNanos >= ALARM_TIMEOUTS * timeoutNanos).stream()
                .filter(link -> links.witnesses(link.one(), link.other()).indexOf(self) == 0)
                .sorted(Comparator.comparing(Link::describe))
                .map(link -> Alarms.of("LINK_BROKEN", link.describe() + ", although both reach this node")
                        .toBuilder().setAboutOthers(true).build())
                .toList();
        raised.stream()
                .filter(alarm -> !alarms.contains(alarm))
                .forEach(alarm -> LOG.warn("{}: {}. Check the network", alarm.getCode(), alarm.getDetail()));
        alarms = raised;
    }

    private static Set<Link> those(Map<Link, History> links, Predicate<History> which) {
        return links.keySet().stream().filter(link -> which.test(links.get(link))).collect(toUnmodifiableSet());
    }

    private static Set<Link> all(RaftStatus status) {
        Set<Link> all = new HashSet<>();
        status.configuration().voters().forEach(voter -> status.configuration().members().stream()
                .filter(member -> !member.equals(voter))
                .forEach(member -> all.add(new Link(voter.key().nodeId(), member.key().nodeId()))));
        return all;
    }

    private Links table(RaftStatus status) {
        // A halted replica keeps its last table.
        Links links = status.halted().isEmpty() ? raft.links() : Links.NONE;
        for (Map.Entry<String, Impairment> member : raft.impairments().entrySet()) {
            links = OUTDATED.contains(member.getValue()) ? links.without(member.getKey()) : links;
        }
        return links;
    }

    /** The links that cannot be relied on now. Some may be about to connect. */
    Set<Link> missing() {
        RaftStatus status = raft.status();
        Links links = table(status);
        return all(status).stream()
                .filter(link -> links.isBroken(link.one(), link.other()) || onProbation.contains(link))
                .collect(toUnmodifiableSet());
    }

    /** The links that have been missing for the {@link #grace}. */
    public Set<Link> lasting() {
        return lasting;
    }

    /** Whether this peer's reports have ceased on an open connection, or the link to it is one of the lasting. */
    public boolean isSilent(String peer) {
        return lasting.contains(new Link(self, peer))
                || (reporters.contains(peer) && !raft.links().reports().containsKey(peer));
    }

    Duration grace() {
        return Duration.ofNanos(GRACE_TIMEOUTS * timeoutNanos);
    }

    @Override
    public List<Alarm> current() {
        return alarms;
    }
}
