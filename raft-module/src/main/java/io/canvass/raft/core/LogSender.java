package io.canvass.raft.core;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides what the leader sends to each peer and when: probes, appends, heartbeats, commit notices and snapshots. An
 * announcement travels like a commit index, and replaces the commit notice for its entries.
 */
final class LogSender {
    /** No entries are kept for a peer that is silent for so many election timeouts. A detour takes far fewer. */
    static final int SILENT_TIMEOUTS = 30;

    private static final int SLICES_OF_HELD_APPEND = 8;

    private final ReplicaState state;
    private final ReplicaLog log;
    private final RaftConfig config;
    private final LeaderState leader;
    /** When to send the commit index to peers that have not received it in another message. */
    private long commitNoticeNanos = Outcome.NEVER;
    /** The same for the peers on which callers wait. */
    private long promptNoticeNanos = Outcome.NEVER;
    /** See {@link Input.Throttle}. */
    private long limitBytes = InFlight.NO_LIMIT;
    /** The last entry that the limit may have held back. */
    private long heldUpTo;

    LogSender(ReplicaState state, LeaderState leader) {
        this.state = state;
        this.log = state.log;
        this.config = state.config;
        this.leader = leader;
    }

    /** When {@link #onTime} is next due. */
    long deadlineNanos() {
        return Math.min(commitNoticeNanos, promptNoticeNanos);
    }

    void throttle(long bytes) {
        if (bytes != limitBytes) {
            limitBytes = bytes;
            heldUpTo = log.lastIndex();
            pumpAll();
        }
    }

    InFlight inFlight() {
        Map<String, Long> bytes = new HashMap<>();
        leader.peers().forEach(peer -> bytes.put(peer.key().nodeId(), peer.inflightBytes()));
        boolean holdsWrites = limitBytes == 0
                && log.commitIndex() < log.lastIndex()
                && leader.reachedByMajority(peer -> peer.inflightBytes() > 0 ? peer.next() - 1 : 0, log.lastIndex())
                        <= log.commitIndex();
        return new InFlight(bytes, limitBytes, holdsWrites);
    }

    void pumpAll() {
        boolean noticeNeeded = false;
        for (Progress peer : leader.peers()) {
            pump(peer);
            noticeNeeded |= lacksCommit(peer);
        }
        if (!noticeNeeded) {
            // Appends have carried the commit index. The next commit gets the whole delay again.
            commitNoticeNanos = Outcome.NEVER;
            promptNoticeNanos = Outcome.NEVER;
        }
    }

    /** Sends the peer as much as its mode and the in-flight limits allow. */
    void pump(Progress peer) {
        if (peer.mode() == Progress.Mode.SNAPSHOT) {
            return;
        }
        if (peer.next() <= log.base().index()) {
            sendSnapshot(peer);
            return;
        }
        if (peer.mode() == Progress.Mode.PROBE) {
            probe(peer);
            return;
        }
        while (peer.next() <= log.lastIndex() && peer.hasRoom(config) && !peer.isReadingLog()
                && peer.inflightBytes() < limitBytes) {
            if (!log.inMemory(peer.next())) {
                peer.startedReadingLog();
                long to = Math.min(log.durableIndex(), log.firstCachedIndex() - 1);
                state.emit(new Effect.ReadLog(
                        peer.key(), peer.session(), peer.next(), Math.max(peer.next(), to), config.maxAppendBytes()));
                return;
            }
            // On a narrow link, one large append of all held entries would look like a stall.
            boolean held = limitBytes != InFlight.NO_LIMIT || peer.next() <= heldUpTo;
            int maxBytes = Math.max(1, config.maxAppendBytes() / (held ? SLICES_OF_HELD_APPEND : 1));
            send(peer, log.slice(peer.next(), log.lastIndex(), maxBytes));
        }
        if (lacksCommit(peer)) {
            noticeCommit(peer);
        }
    }

    private boolean lacksCommit(Progress peer) {
        return peer.mode() == Progress.Mode.REPLICATE && peer.next() > log.base().index() && peer.commitSent() < committableAndSent(peer);
    }

    private long committableAndSent(Progress peer) {
        return Math.min(committableBy(peer), peer.next() - 1);
    }

    private long committableBy(Progress peer) {
        return Math.max(log.commitIndex(), announcementFor(peer));
    }

    /**
     * The index to announce to the peer, or 0. Reads must wait for it, so it is announced only if callers wait on the
     * peer, and only as far as the entries were sent.
     */
    private long announcementFor(Progress peer) {
        long synced = Math.min(log.durableIndex(), peer.next() - 1);
        boolean useful = synced > log.commitIndex()
                && peer.mode() == Progress.Mode.REPLICATE
                && peer.isPromptAt(state.now());
        return useful && leader.mayAnnounceTo(peer.key()) ? synced : 0;
    }

    /** Announces the entries that the leader has just synced. */
    void onSynced() {
        for (Progress peer : leader.peers()) {
            if (announcementFor(peer) > 0 && lacksCommit(peer)) {
                noticeCommit(peer);
            }
        }
    }

    /** A read index request shows that callers wait on the peer. It gets commits without the delay for an election timeout. */
    void onCallersWait(ReplicaKey on) {
        Progress peer = leader.peer(on);
        if (peer != null) {
            peer.promptUntil(state.now() + config.electionTimeoutNanos());
            if (lacksCommit(peer)) {
                noticeCommit(peer);
            }
        }
    }

    /**
     * Sends a new commit index at once if callers wait on the peer, and otherwise after the commit delay. While more entries can
     * commit, even a notice without a delay uses a deadline. The runtime handles it after the inputs that it already has, so that a
     * batch of acknowledgements causes one notice.
     */
    private void noticeCommit(Progress peer) {
        boolean prompt = peer.isPromptAt(state.now());
        if ((prompt || config.commitDelayNanos() == 0) && committableBy(peer) == log.lastIndex()) {
            sendCommit(peer);
        } else if (prompt) {
            promptNoticeNanos = Math.min(promptNoticeNanos, state.now());
        } else if (commitNoticeNanos == Outcome.NEVER) {
            commitNoticeNanos = state.now() + config.commitDelayNanos();
        }
    }

    /** The notice does not wait for the peer to acknowledge the entries. It then uses their lane, so that it cannot overtake them. */
    private void sendCommit(Progress peer) {
        long index = committableAndSent(peer);
        if (index <= peer.match()) {
            heartbeat(peer);
        } else {
            peer.commitSent(index);
            append(peer, Lane.DATA, log.position(index), List.of());
        }
    }

    private void probe(Progress peer) {
        if (peer.probeOutstanding()) {
            return;
        }
        // A probe's entries do not count as in flight, so they would escape the limit.
        boolean bears = limitBytes == InFlight.NO_LIMIT
                && peer.mayProbeWithEntries() && peer.next() <= log.lastIndex() && log.inMemory(peer.next());
        List<Entry> entries = bears ? log.slice(peer.next(), log.lastIndex(), config.maxAppendBytes()) : List.of();
        peer.probeSent(peer.next() - 1 + entries.size());
        append(peer, Lane.DATA, log.position(peer.next() - 1), entries);
    }

    private void send(Progress peer, List<Entry> entries) {
        LogPosition before = log.position(peer.next() - 1);
        int bytes = 0;
        for (Entry entry : entries) {
            bytes += entry.sizeBytes();
        }
        peer.sent(entries.getLast().index(), bytes, state.now());
        peer.commitSent(Math.min(log.commitIndex(), entries.getLast().index()));
        append(peer, Lane.DATA, before, entries);
    }

    /**
     * A heartbeat refers only to entries that the peer has acknowledged, so a healthy peer never reports a mismatch.
     */
    private void heartbeat(Progress peer) {
        long known = peer.match() < log.base().index() ? 0 : peer.match();
        peer.commitSent(Math.min(log.commitIndex(), known));
        append(peer, Lane.CONTROL, log.position(known), List.of());
    }

    private void append(Progress peer, Lane lane, LogPosition before, List<Entry> entries) {
        long reaches = before.index() + entries.size();
        long commit = Math.min(log.commitIndex(), reaches);
        long synced = announcementFor(peer);
        leader.announced(synced);
        peer.commitSent(synced);
        state.sendNow(
                peer.key(),
                lane,
                new Message.AppendRequest(
                        config.clusterId(),
                        peer.key(),
                        state.epoch(),
                        peer.session(),
                        before,
                        entries,
                        commit,
                        leader.readSequence(),
                        state.now(),
                        log.commitIndex(),
                        synced));
    }

    void onLogRead(Input.LogRead read) {
        Progress peer = leader.peer(read.peer());
        if (peer == null || peer.session() != read.session() || !peer.isReadingLog()) {
            return;
        }
        peer.finishedReadingLog();
        boolean inLog = peer.next() > log.base().index();
        if (read.entries().isEmpty() && inLog) {
            // Retry at the next heartbeat. An immediate retry could loop on empty reads.
            return;
        }
        if (peer.mode() == Progress.Mode.REPLICATE && inLog && read.entries().getFirst().index() == peer.next()) {
            send(peer, read.entries());
        }
        pump(peer);
    }

    /** Whether the leader is still waiting for the read that failed. */
    boolean awaits(Input.LogReadFailed read) {
        Progress peer = leader.peer(read.peer());
        return peer != null && peer.session() == read.session() && peer.isReadingLog();
    }

    /** Sends the commit notices that are due. */
    void onTime() {
        if (state.now() >= promptNoticeNanos) {
            leader.peers().stream().filter(peer -> peer.isPromptAt(promptNoticeNanos) && lacksCommit(peer)).forEach(this::sendCommit);
            promptNoticeNanos = Outcome.NEVER;
        }
        if (state.now() >= commitNoticeNanos) {
            commitNoticeNanos = Outcome.NEVER;
            leader.peers().stream().filter(this::lacksCommit).forEach(this::sendCommit);
        }
    }

    /** Sends a heartbeat and retries requests that the peer has not answered. */
    void beat(Progress peer) {
        heartbeat(peer);
        long then = state.now() - config.electionTimeoutNanos();
        if (peer.mode() != Progress.Mode.SNAPSHOT && peer.isStuckSince(then)) {
            if (peer.hasAnsweredSince(then)) {
                checkForLostAppends(peer);
            } else {
                restartProbing(peer);
            }
        }
        peer.probeAgain();
        pump(peer);
    }

    /**
     * Sends an empty append to a peer that answers heartbeats but not appends. If an append was lost, the peer reports
     * a mismatch. If its disk is only slow, the session continues and its late responses still count.
     */
    private void checkForLostAppends(Progress peer) {
        if (peer.next() > log.base().index()) {
            append(peer, Lane.DATA, log.position(peer.next() - 1), List.of());
        }
    }

    /**
     * Probes again, but not before the start of the log. Only a mismatch may trigger a snapshot: sending a snapshot to
     * a silent peer could be wasted work.
     */
    void restartProbing(Progress peer) {
        peer.probe(Math.max(peer.match(), log.base().index()) + 1, state.nextSession());
    }

    /** Sends a heartbeat to every peer. The responses confirm the reads that the current read sequence number covers. */
    void heartbeatAll() {
        leader.peers().forEach(this::heartbeat);
    }

    // ---- snapshots, for peers that need entries that the leader has compacted

    /** Starts a snapshot transfer. After a failed transfer, this does nothing until the next heartbeat. */
    private void sendSnapshot(Progress peer) {
        if (!peer.probeOutstanding()) {
            peer.snapshot(state.nextSession(), log.base().index(), state.now());
            state.emit(new Effect.SendSnapshot(peer.key(), state.epoch(), peer.session()));
        }
    }

    /** Handles a broken stream or a busy receiver. The peer is probed again at the next heartbeat. */
    void onSnapshotLost(ReplicaKey lost) {
        Progress peer = leader.peer(lost);
        if (peer != null && peer.mode() == Progress.Mode.SNAPSHOT) {
            restartProbing(peer);
            peer.probeLater();
        }
    }

    void onSnapshotResponse(ReplicaKey from, Message.SnapshotResponse response) {
        Progress peer = leader.peer(from);
        if (peer == null || response.epoch() != state.epoch() || !peer.isAnsweredBy(from)) {
            return;
        }
        peer.heard(state.now());
        if (response.result() == Message.SnapshotResult.REFUSED) {
            state.refuse(from, "rejects this leader's requests although both are in the same epoch");
            return;
        }
        peer.answered(Math.min(response.sentAtNanos(), state.now()), 0);
        if (response.result() == Message.SnapshotResult.BUSY && response.session() == peer.session()) {
            onSnapshotLost(from);
            return;
        }
        boolean done = response.result() == Message.SnapshotResult.INSTALLED;
        if (done && peer.mode() == Progress.Mode.SNAPSHOT && response.session() == peer.session()) {
            // Probe as usual: the snapshot is installed, but the peer's new log base may not be durable yet.
            peer.snapshotInstalled(log.lastIndex(), state.nextSession(), state.now());
            pump(peer);
        }
    }

    /** Keeps the entries that a live peer lacks, and returns how far the log may be compacted. */
    long hold(Input.Compact compact) {
        long then = Math.max(0, state.now() - SILENT_TIMEOUTS * config.electionTimeoutNanos());
        long upTo = compact.upTo();
        for (Progress peer : leader.peers()) {
            if (peer.lastHeardNanos() >= then) {
                long held = peer.hold(compact, log.base().index(), log.lastIndex(), config.electionTimeoutNanos());
                upTo = Math.min(upTo, held);
            }
        }
        return Math.max(upTo, compact.must());
    }
}
