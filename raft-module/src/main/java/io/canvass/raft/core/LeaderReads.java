package io.canvass.raft.core;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Reads that wait for the leader to confirm its leadership (ReadIndex; Raft dissertation, section 6.4). One heartbeat
 * round confirms all reads registered before it was sent. The leader numbers the rounds, so that a delayed response
 * cannot confirm a later read. A follower that forms a majority with the leader needs no round.
 *
 * <p>A follower may have acknowledged any announced entry, so a read waits for {@link LeaderState#readIndex}. Only a
 * follower that can commit that index by itself is told it before the leader has committed it.
 */
final class LeaderReads {
    /** The source of a read: local clients or a follower. */
    private sealed interface Asker {
        record Local(List<Long> requestIds, boolean byLease) implements Asker {}

        record Peer(ReplicaKey from, Lane lane, long correlation, long readId) implements Asker {}
    }

    private record Pending(Asker asker, long sequence, long readIndex) {}

    private final ReplicaState state;
    private final LeaderState leader;
    private final LogSender sender;
    private final LeadershipTransfer handover;
    private final Deque<Pending> pending = new ArrayDeque<>();
    private final Deque<Asker> beforeFirstCommit = new ArrayDeque<>();
    /** Confirmed reads whose index is not committed yet. */
    private final Deque<Pending> uncommitted = new ArrayDeque<>();
    private int waiting;
    private long sequenceConfirmed;

    LeaderReads(ReplicaState state, LeaderState leader, LogSender sender, LeadershipTransfer handover) {
        this.state = state;
        this.leader = leader;
        this.sender = sender;
        this.handover = handover;
    }

    /** @param byLease whether the leader lease may confirm the reads */
    void read(List<Long> batch, boolean byLease) {
        boolean leased = byLease && holdsLease();
        if (leased && leader.readIndex() == state.log.commitIndex()) {
            Effect.Result now = new Effect.Result.ReadAt(state.log.commitIndex(), true);
            batch.forEach(id -> state.emit(new Effect.Complete(id, now)));
            return;
        }
        List<Long> requestIds = state.admitReads(batch, waiting);
        if (requestIds.isEmpty() && !batch.isEmpty()) {
            return;
        }
        if (leased) {
            waiting += requestIds.size();
            uncommitted.addLast(new Pending(new Asker.Local(requestIds, true), 0, leader.readIndex()));
        } else {
            register(new Asker.Local(requestIds, false));
        }
    }

    /**
     * Whether the leader may serve reads without confirmation. A majority must have recently promised not to vote for
     * another replica, no transfer request may have been sent, and the commit index must be current. This is safe only
     * within the clock drift limit.
     */
    private boolean holdsLease() {
        if (state.config.leaseNanos() == 0 || !leader.hasCommittedInOwnEpoch() || handover.hasOrdered()) {
            return false;
        }
        long since = leader.reachedByMajority(Progress::leaseNanos, state.now());
        return since >= 0 && state.now() - since < state.config.leaseNanos();
    }

    /**
     * Handles a follower's read index request. It was sent after its reads began, so it confirms the epoch for them as
     * a heartbeat's response would. It can be of any age, so it confirms no other read, and counts for neither the
     * lease nor Check Quorum.
     *
     * @param request must be of this epoch
     */
    void readFor(ReplicaKey from, Lane lane, long correlation, Message.ReadIndexRequest request) {
        Asker.Peer asker = new Asker.Peer(from, lane, correlation, request.readId());
        boolean confirmed = leader.hasCommittedInOwnEpoch() && leader.isMajorityWith(from);
        if (confirmed && leader.readIndex() == state.log.commitIndex()) {
            answer(asker, true, state.log.commitIndex(), 0);
        } else if (confirmed && leader.mayAnnounceTo(from)) {
            answer(asker, true, state.log.commitIndex(), leader.readIndex());
        } else if (waiting >= state.config.maxPendingReads()) {
            fail(asker);
        } else {
            register(asker);
        }
    }

    Optional<ReadOffer> offer() {
        if (!leader.hasCommittedInOwnEpoch() || state.log.configurationIndex() > state.log.commitIndex()) {
            return Optional.empty();
        }
        ReadIndex answer = new ReadIndex(state.epoch(), state.log.commitIndex(), leader.readIndex());
        return Optional.of(new ReadOffer(state.self(), state.configuration(), answer));
    }

    private void register(Asker asker) {
        waiting += weight(asker);
        if (leader.hasCommittedInOwnEpoch()) {
            enqueue(asker);
        } else {
            beforeFirstCommit.addLast(asker);
        }
    }

    private static int weight(Asker asker) {
        return switch (asker) {
            case Asker.Local local -> local.requestIds().size();
            case Asker.Peer peer -> 1;
        };
    }

    /** Enqueues the reads that were waiting for the commit index to become current. */
    void onFirstCommit() {
        while (!beforeFirstCommit.isEmpty()) {
            enqueue(beforeFirstCommit.removeFirst());
        }
    }

    private void enqueue(Asker asker) {
        pending.addLast(new Pending(asker, leader.readSequence() + 1, leader.readIndex()));
        confirmOrAsk();
    }

    private void confirmOrAsk() {
        // Only one round is in flight at a time. Reads that arrive meanwhile share the next one.
        if (sequenceConfirmed == leader.readSequence() && hasUnannounced()) {
            announce();
            sender.heartbeatAll();
            confirm();
        }
    }

    private boolean hasUnannounced() {
        return !pending.isEmpty() && pending.getLast().sequence() > leader.readSequence();
    }

    /** Advances the read sequence number, so that the next append requests can confirm the waiting reads. */
    void announce() {
        if (hasUnannounced()) {
            leader.advanceReadSequence();
        }
    }

    /** Completes the reads that a majority has confirmed, and starts a round for any newer ones. */
    void confirm() {
        long confirmed = leader.reachedByMajority(Progress::readAcknowledged, leader.readSequence());
        if (confirmed <= sequenceConfirmed) {
            return;
        }
        sequenceConfirmed = confirmed;
        while (!pending.isEmpty() && pending.getFirst().sequence() <= confirmed) {
            completeIfCommitted(pending.removeFirst());
        }
        confirmOrAsk();
    }

    /** Completes the confirmed reads that were waiting for this commit. */
    void onCommit() {
        for (int left = uncommitted.size(); left > 0; left--) {
            completeIfCommitted(uncommitted.removeFirst());
        }
    }

    private void completeIfCommitted(Pending read) {
        if (read.readIndex() <= state.log.commitIndex()) {
            complete(read);
        } else {
            uncommitted.addLast(read);
        }
    }

    private void complete(Pending read) {
        waiting -= weight(read.asker());
        switch (read.asker()) {
            case Asker.Local local -> local.requestIds()
                    .forEach(id -> state.emit(
                            new Effect.Complete(id, new Effect.Result.ReadAt(read.readIndex(), local.byLease()))));
            case Asker.Peer peer -> answer(peer, true, read.readIndex(), 0);
        }
    }

    /** Called when leadership ends. The queues are not cleared, because this object is discarded. */
    void failAll() {
        uncommitted.forEach(read -> fail(read.asker()));
        pending.forEach(read -> fail(read.asker()));
        beforeFirstCommit.forEach(this::fail);
    }

    private void fail(Asker asker) {
        switch (asker) {
            case Asker.Local local -> local.requestIds()
                    .forEach(id -> state.emit(new Effect.Complete(
                            id, new Effect.Result.NotLeader(ReplicaKey.NONE, state.epoch()))));
            case Asker.Peer peer -> answer(peer, false, 0, 0);
        }
    }

    private void answer(Asker.Peer peer, boolean confirmed, long readIndex, long syncedIndex) {
        state.sendAfterEpoch(
                peer.from(),
                peer.lane(),
                peer.correlation(),
                new Message.ReadIndexResponse(
                        state.epoch(), state.leaderToName(), peer.readId(), confirmed, readIndex, syncedIndex));
    }
}
