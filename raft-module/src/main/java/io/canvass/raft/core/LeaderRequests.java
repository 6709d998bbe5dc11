package io.canvass.raft.core;

import java.util.List;

import org.jspecify.annotations.Nullable;

/** Handles messages from a leader: appends, heartbeats, snapshots, resignations and transfer requests. */
final class LeaderRequests {
    private final ReplicaState state;
    private final Elections elections;
    private final FollowerCommit followerCommit;
    private long commitAtFirstContact = -1;
    private long epochAtFirstContact;
    private @Nullable Installing installing;

    LeaderRequests(ReplicaState state, Elections elections, FollowerCommit followerCommit) {
        this.state = state;
        this.elections = elections;
        this.followerCommit = followerCommit;
    }

    /**
     * An index that covers all that was committed before the first message from a leader; -1 until then. A leader that
     * has restarted too announces an old commit index until the first entry of its epoch is committed.
     */
    long catchUpTarget() {
        return commitAtFirstContact < 0 ? -1 : Math.max(commitAtFirstContact, state.log.startOf(epochAtFirstContact));
    }

    // ---- entries and heartbeats

    void onAppend(ReplicaKey from, Lane lane, long correlation, Message.AppendRequest request) {
        Message.AppendResult result = append(from, request);
        Message response = new Message.AppendResponse(
                state.epoch(),
                state.leaderToName(),
                request.session(),
                request.readSequence(),
                request.sentAtNanos(),
                result,
                state.config.promiseNanos());
        if (claimsOnlyWhatIsDurable(result)) {
            state.sendAfterEpoch(from, lane, correlation, response);
        } else {
            state.sendAfterWrite(from, lane, correlation, response);
        }
    }

    /**
     * A response that acknowledges only durable entries need not wait for a sync in progress. Heartbeats are therefore
     * answered immediately, and the leader does not mistake a slow disk for a dead follower.
     */
    private boolean claimsOnlyWhatIsDurable(Message.AppendResult result) {
        return result instanceof Message.AppendResult.Matched matched && state.log.isOnDisk(matched.index());
    }

    private Message.AppendResult append(ReplicaKey from, Message.AppendRequest request) {
        if (!isForThisReplica(from, request) || isMalformed(from, request)) {
            return new Message.AppendResult.Refused();
        }
        if (request.epoch() < state.epoch()) {
            return new Message.AppendResult.Fenced();
        }
        if (request.epoch() == state.epoch() && contradictsKnownLeader(from)) {
            return new Message.AppendResult.Refused();
        }
        int known = knownEntries(request);
        if (contradictsCommitted(from, request, known)) {
            return new Message.AppendResult.Refused();
        }
        // commitIndex is capped at the end of this request. leaderCommitIndex shows the real lag.
        contact(from, request.epoch(), Math.max(request.commitIndex(), request.leaderCommitIndex()));
        followerCommit.onAnnounced(request.syncedIndex());
        Message.AppendResult result = replicate(request, known);
        state.reviewMembership();
        return result;
    }

    private boolean isForThisReplica(ReplicaKey from, Message.Request request) {
        if (from.matches(state.self())) {
            state.refuse(from, "has this replica's own identity");
            return false;
        }
        if (!request.clusterId().equals(state.config.clusterId())) {
            state.refuse(from, "belongs to cluster " + request.clusterId());
            return false;
        }
        if (!request.to().matches(state.self())) {
            state.refuse(from, "addressed its request to another replica, " + request.to());
            return false;
        }
        return true;
    }

    private boolean isMalformed(ReplicaKey from, Message.AppendRequest request) {
        LogPosition before = request.prev();
        boolean sound = before.epoch() >= 0
                && before.index() >= 0
                && before.epoch() <= request.epoch()
                && (before.index() > 0 || before.epoch() == 0)
                && request.commitIndex() >= 0
                && request.leaderCommitIndex() >= 0;
        long index = before.index();
        long epoch = before.epoch();
        for (Entry entry : request.entries()) {
            sound &= entry.index() == ++index && entry.epoch() >= epoch && entry.epoch() <= request.epoch();
            epoch = entry.epoch();
        }
        if (!sound) {
            state.refuse(from, "sends an invalid sequence of entries");
        }
        return !sound;
    }

    /** Refuses a peer that claims to lead an epoch which already has another leader. Only a faulty peer does that. */
    private boolean contradictsKnownLeader(ReplicaKey from) {
        // Read the leader from the hard state. If this replica led the epoch and is now Prospective, its role names no
        // leader.
        ReplicaKey known = state.hardState().leader();
        if (known.isNone() || known.matches(from)) {
            return false;
        }
        state.refuse(from, "claims to lead epoch " + state.epoch() + ", although the known leader is " + known);
        return true;
    }

    /**
     * A message from the leader ends any open voting round, even if the logs do not match, so a late grant cannot start
     * an election. Messages from a leader that has resigned do not count.
     */
    private void contact(ReplicaKey from, long epoch, long commitIndex) {
        if (epoch > state.epoch()) {
            state.adopt(epoch);
        }
        if (state.memory().leaderResigned()) {
            return;
        }
        state.rememberLeader(from);
        state.heardLeader();
        if (commitAtFirstContact < 0) {
            commitAtFirstContact = commitIndex;
            epochAtFirstContact = epoch;
        }
        state.become(
                new Role.Follower(from, true, Turns.afterContact(state, from)), RoundSummary.Ending.ENDED_BY_LEADER_CONTACT);
    }

    /** The number of the request's entries that are already in the log, or -1 if the log lacks {@code prev}. */
    private int knownEntries(Message.AppendRequest request) {
        if (!state.log.holds(request.prev())) {
            return -1;
        }
        int known = 0;
        while (known < request.entries().size() && state.log.holds(positionOf(request.entries().get(known)))) {
            known++;
        }
        return known;
    }

    /**
     * Every later leader has all committed entries. A sender that contradicts a committed entry is faulty and is not
     * followed.
     */
    private boolean contradictsCommitted(ReplicaKey from, Message.AppendRequest request, int known) {
        long firstUnknown = request.prev().index() + known + 1;
        if (known == request.entries().size() || firstUnknown > state.log.commitIndex()) {
            return false;
        }
        state.refuse(from, "contradicts entry " + firstUnknown + ", although the log is committed up to index "
                + state.log.commitIndex());
        return true;
    }

    private Message.AppendResult replicate(Message.AppendRequest request, int known) {
        ReplicaLog log = state.log;
        if (known < 0) {
            return new Message.AppendResult.Mismatched(log.lastPossibleAgreement(request.prev()));
        }
        List<Entry> fresh = request.entries().subList(known, request.entries().size());
        if (!fresh.isEmpty()) {
            if (fresh.getFirst().index() <= log.lastIndex()) {
                log.truncate(fresh.getFirst().index());
            }
            fresh.forEach(log::append);
        }
        // Commit and acknowledge only what this request verified. Later entries may differ from the leader's.
        long matched = request.prev().index() + request.entries().size();
        log.commitUpTo(Math.min(request.commitIndex(), matched));
        return new Message.AppendResult.Matched(matched);
    }

    private static LogPosition positionOf(Entry entry) {
        return new LogPosition(entry.epoch(), entry.index());
    }

    // ---- snapshots

    /** The request to answer when the installation finishes. */
    private record Installing(
            ReplicaKey from, Lane lane, long correlation, long session, long sentAtNanos, LogBase base) {}

    void onSnapshot(ReplicaKey from, Lane lane, long correlation, Message.SnapshotRequest request) {
        Message.SnapshotResult result = take(from, request);
        if (result == Message.SnapshotResult.TAKEN && request.last()) {
            // The response is sent when the installation finishes.
            installing = new Installing(
                    from, lane, correlation, request.session(), request.sentAtNanos(), request.base());
            state.log.beginInstall();
            state.emit(new Effect.InstallSnapshot(request.base()));
            return;
        }
        state.sendAfterWrite(
                from, lane, correlation, answer(request.session(), request.sentAtNanos(), result));
    }

    private Message.SnapshotResponse answer(long session, long sentAtNanos, Message.SnapshotResult result) {
        return new Message.SnapshotResponse(state.epoch(), state.leaderToName(), session, sentAtNanos, result);
    }

    private Message.SnapshotResult take(ReplicaKey from, Message.SnapshotRequest request) {
        if (!isForThisReplica(from, request)) {
            return Message.SnapshotResult.REFUSED;
        }
        if (request.base().position().epoch() > request.epoch()) {
            state.refuse(from, "sends a snapshot from a later epoch than its own");
            return Message.SnapshotResult.REFUSED;
        }
        if (request.epoch() < state.epoch()) {
            return Message.SnapshotResult.FENCED;
        }
        if (request.epoch() == state.epoch() && contradictsKnownLeader(from)) {
            return Message.SnapshotResult.REFUSED;
        }
        contact(from, request.epoch(), request.base().position().index());
        if (request.base().position().index() <= state.log.commitIndex()) {
            return Message.SnapshotResult.INSTALLED;
        }
        return installing == null ? Message.SnapshotResult.TAKEN : Message.SnapshotResult.BUSY;
    }

    /** @throws IllegalStateException if the core did not request this installation */
    void onInstalled(LogBase base) {
        Installing done = installing;
        if (done == null || !done.base().equals(base)) {
            throw new IllegalStateException("The snapshot up to entry " + base.position()
                    + " was installed, but the core did not request that installation");
        }
        installing = null;
        state.log.installed(base);
        state.reviewMembership();
        state.sendAfterWrite(
                done.from(),
                done.lane(),
                done.correlation(),
                answer(done.session(), done.sentAtNanos(), Message.SnapshotResult.INSTALLED));
    }

    // ---- resignation and transfer

    void onResigning(ReplicaKey from, Lane lane, long correlation, Message.ResigningRequest request) {
        if (isForThisReplica(from, request) && request.epoch() >= state.epoch()) {
            resigned(from, request);
        }
        state.sendAfterWrite(
                from, lane, correlation, new Message.ResigningResponse(state.epoch(), state.leaderToName()));
    }

    private void resigned(ReplicaKey from, Message.ResigningRequest request) {
        if (request.epoch() > state.epoch()) {
            if (state.config.leaseReads() && state.heardWithinTimeout()) {
                return;
            }
            state.adopt(request.epoch());
        }
        if (contradictsKnownLeader(from) || state.memory().leaderResigned()) {
            return;
        }
        state.leaderResigned();
        state.rememberLeader(from);
        switch (state.role()) {
            case Role.Follower f -> state.update(new Role.Follower(f.leader(), false, timerByRank(request)));
            case Role.Unattached u -> state.update(new Role.Unattached(from, u.timer()));
            case Role.Prospective p -> state.update(new Role.Prospective(from, p.round(), p.timer()));
            case Role.Candidate c -> {}
            case Role.Leader l -> {}
            case Role.Resigned r -> {}
        }
    }

    /** The preferred successor starts its pre-vote immediately. The others wait, to give it time to win. */
    private ElectionTimer timerByRank(Message.ResigningRequest request) {
        boolean first = !request.successors().isEmpty() && request.successors().getFirst().matches(state.self());
        return first ? state.timerIn(0) : state.shortTimer();
    }

    void onTransfer(ReplicaKey from, Lane lane, long correlation, Message.TransferRequest request) {
        boolean accepted = isForThisReplica(from, request) && mayTakeOver(from, request);
        // The response has the old epoch, so it need not wait for the campaign's write. The leader syncs its vote meanwhile.
        Message response = new Message.TransferResponse(state.epoch(), state.leaderToName(), accepted);
        state.emit(new Effect.Send(from, lane, correlation, response, state.log.tokenInForce()));
        if (accepted) {
            elections.campaign(RoleTransitions.Promotion.TRANSFER, RoundSummary.Ending.TRANSFER);
        }
    }

    private boolean mayTakeOver(ReplicaKey from, Message.TransferRequest request) {
        boolean follows = state.role() instanceof Role.Follower || state.role() instanceof Role.Prospective;
        return follows
                && request.epoch() == state.epoch()
                && state.role().rememberedLeader().matches(from)
                && (isRecent(state.memory().lastContactNanos()) || isRecent(state.memory().resignedAtNanos()))
                && state.log.durableIndex() >= request.lastIndex()
                && state.isVoter()
                && !state.log.isInstalling();
    }

    private boolean isRecent(long at) {
        return at != ReplicaState.EpochMemory.NEVER && state.now() - at < state.config.electionTimeoutNanos();
    }
}
