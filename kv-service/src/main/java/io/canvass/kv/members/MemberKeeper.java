package io.canvass.kv.members;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;

import io.canvass.kv.replica.RaftAccess;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Configuration.Member;
import io.canvass.raft.core.Configuration.Promotion;
import io.canvass.raft.core.MemberChange;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.RaftException;
import io.canvass.raft.runtime.RaftStatus;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages membership on the leader. It records the members' directory IDs and details, admits joining nodes and
 * promotes observers that have caught up. Each {@link #tick} starts at most one change. Thread-safe.
 */
final class MemberKeeper {
    /** How long an observer must stay caught up before it is promoted. */
    static final Duration STEADY = Duration.ofSeconds(10);
    /** The retry delay for a refused change. Other changes can proceed meanwhile. */
    static final Duration AGAIN = Duration.ofSeconds(5);
    /** How long to use the old configuration format after a member turned out not to support the new one. */
    static final Duration PLAIN_FOR = Duration.ofMinutes(1);

    private static final Logger LOG = LoggerFactory.getLogger(MemberKeeper.class);

    private final RaftAccess raft;
    private final Applicants applicants;
    private final Acquaintances acquaintances;
    private final String address;
    private final About self;
    private final long maxLag;
    private final LongSupplier nanoTime;

    // Guarded by this.
    private long epoch = -1;
    private final Map<ReplicaKey, Long> nearSince = new HashMap<>();
    private final Map<MemberChange, Long> refusedAt = new LinkedHashMap<>();
    private Optional<MemberChange> underWay = Optional.empty();
    private Optional<Long> plainSince = Optional.empty();

    /**
     * @param address this node's peer address
     * @param self this node's details for the configuration
     * @param maxLag the maximum lag, in entries, at which an observer can be promoted
     */
    MemberKeeper(
            RaftAccess raft,
            Applicants applicants,
            Acquaintances acquaintances,
            String address,
            About self,
            long maxLag,
            LongSupplier nanoTime) {
        this.raft = raft;
        this.applicants = applicants;
        this.acquaintances = acquaintances;
        this.address = address;
        this.self = self;
        this.maxLag = maxLag;
        this.nanoTime = nanoTime;
    }

    /** Call this once a second, from one thread. Does not block. */
    void tick() {
        RaftStatus status = raft.status();
        if (!status.leads()) {
            forget();
            return;
        }
        beginEpoch(status.epoch());
        acquaintances.meet(status);
        applicants.verify();
        next(status).ifPresent(this::begin);
    }

    private synchronized void beginEpoch(long next) {
        if (next != epoch) {
            forget();
            epoch = next;
        }
    }

    private synchronized void forget() {
        epoch = -1;
        nearSince.clear();
        refusedAt.clear();
        plainSince = Optional.empty();
        acquaintances.forget();
        applicants.forget();
    }

    /** The change to begin now, if there is one. */
    private synchronized Optional<MemberChange> next(RaftStatus status) {
        long now = nanoTime.getAsLong();
        watchObservers(status, now);
        plainSince = plainSince.filter(since -> now - since < PLAIN_FOR.toNanos());
        List<MemberChange> wanted = wanted(status, now);
        refusedAt.keySet().retainAll(wanted);
        if (underWay.isPresent() || !status.configurationCommitted()) {
            return Optional.empty();
        }
        Optional<MemberChange> next = wanted.stream()
                .filter(change -> {
                    Long refused = refusedAt.get(change);
                    return refused == null || now - refused >= AGAIN.toNanos();
                })
                .findFirst();
        underWay = next;
        return next;
    }

    private void watchObservers(RaftStatus status, long now) {
        Map<ReplicaKey, Long> near = new HashMap<>();
        for (Member observer : status.configuration().observers()) {
            if (observer.promotion() == Promotion.AUTO && isNear(status, observer)) {
                near.put(observer.key(), nearSince.getOrDefault(observer.key(), now));
            }
        }
        nearSince.clear();
        nearSince.putAll(near);
    }

    private boolean isNear(RaftStatus status, Member observer) {
        return peer(status, observer)
                .filter(peer -> peer.connected() && peer.seen().equals(observer.key()) && peer.matchIndex() >= 0)
                .filter(peer -> status.log().lastIndex() - peer.matchIndex() <= maxLag)
                .isPresent();
    }

    // ---- pending changes, most urgent first

    private List<MemberChange> wanted(RaftStatus status, long now) {
        List<MemberChange> wanted = new ArrayList<>();
        for (Member member : status.configuration().members()) {
            described(status, member).ifPresent(wanted::add);
        }
        wanted.addAll(applicants.wanted(status, plainSince.isPresent()));
        nearSince.forEach((observer, since) -> {
            if (now - since >= STEADY.toNanos()) {
                wanted.add(new MemberChange.Promote(observer, maxLag));
            }
        });
        return wanted;
    }

    /**
     * Returns the change, if any, that brings a member's directory ID and details up to date. An unassigned directory
     * ID is filled in only for an initial member, which still has its log and vote. Any other directory replaces the
     * member and must catch up as an observer.
     */
    private Optional<MemberChange> described(RaftStatus status, Member member) {
        if (member.key().matches(status.self())) {
            return update(member, said(member.at(address), status.self(), self));
        }
        Optional<NodeStanding> known = peer(status, member)
                .filter(RaftStatus.Peer::connected)
                .flatMap(peer -> acquaintances.of(peer.seen()))
                .filter(standing -> standing.replica().matches(member.key()));
        if (known.isEmpty()) {
            return Optional.empty();
        }
        NodeStanding standing = known.get();
        boolean unnamed = member.key().directoryId().equals(ReplicaKey.UNASSIGNED);
        if (unnamed && !standing.isFounder()) {
            return Optional.of(new MemberChange.Replace(member.key(), said(member, standing.replica(), standing.about())));
        }
        return update(member, said(member, standing.replica(), standing.about()));
    }

    private static Optional<MemberChange> update(Member member, Member next) {
        return next.equals(member) ? Optional.empty() : Optional.of(new MemberChange.Update(next));
    }

    private Member said(Member member, ReplicaKey key, About about) {
        return plainSince.isPresent() ? member.as(key) : about.of(key, member.address(), member.promotion());
    }

    static Optional<RaftStatus.Peer> peer(RaftStatus status, Member member) {
        return status.peers().stream()
                .filter(peer -> peer.key().nodeId().equals(member.key().nodeId()))
                .findFirst();
    }

    // ---- making changes

    private void begin(MemberChange change) {
        CompletableFuture<Long> begun;
        try {
            begun = raft.changeMembers(change, false);
        } catch (RuntimeException e) {
            begun = CompletableFuture.failedFuture(e);
        }
        CompletableFuture<?> _ = begun.whenComplete((index, failure) -> ended(change, index, failure));
    }

    private synchronized void ended(
            MemberChange change, @Nullable Long index, @Nullable Throwable failure) {
        underWay = Optional.empty();
        if (failure == null) {
            LOG.info("{} (log index {})", Words.done(change), index);
            applicants.done(change);
            return;
        }
        Throwable cause = failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        long now = nanoTime.getAsLong();
        if (cause instanceof RaftException.ChangeRefused refused) {
            if (refused.refusal() == MemberChange.Refusal.OLD_VERSION && plainSince.isEmpty()) {
                plainSince = Optional.of(now);
                return;
            }
            if (refusedAt.put(change, now) == null) {
                LOG.info("{} is postponed: {}", Words.wanted(change), Words.why(refused.refusal()));
            }
            applicants.refused(change, Words.why(refused.refusal()));
        } else if (epoch != -1) {
            refusedAt.put(change, now);
            LOG.info("{} has an unknown outcome: {}", Words.wanted(change), cause.getMessage());
        }
    }

    static Optional<Member> memberOf(Configuration configuration, String nodeId) {
        return configuration.members().stream()
                .filter(member -> member.key().nodeId().equals(nodeId))
                .findFirst();
    }
}
