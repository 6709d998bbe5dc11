package io.canvass.raft.core;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The leader's view of one peer's log. Invariant: {@code match < next}. Owned by {@link LeaderState}.
 *
 * <p>Retransmission is bounded. Only the first probe of a session carries entries, at most {@code max-append-bytes}. If
 * that probe is still unanswered at the next heartbeat, it is repeated without the entries.
 *
 * <p>A new session starts after a mismatch, a broken stream, or an election timeout of silence with an append in
 * flight. A mismatch wastes only the probe's entries. The other two cases resend at most {@code max-inflight-bytes}
 * plus one append. A peer that answers heartbeats keeps its session however slow its disk is, so its late responses
 * still count.
 */
final class Progress {
    enum Mode {
        /** The leader is searching for the point where the logs match, one append at a time. */
        PROBE,
        /** Appends are pipelined, up to the count and byte limits. */
        REPLICATE,
        /** The peer needs compacted entries and is being sent a snapshot. */
        SNAPSHOT
    }

    /** A round trip is remembered for one to two periods of this many election timeouts. */
    private static final int TRIP_PERIOD_TIMEOUTS = 2;

    private record Inflight(long lastIndex, int bytes, long sentAtNanos) {}

    private Configuration.Member member;
    private boolean voter;
    /** Index of the entry that removed this peer, or 0 for a member. The leader still sends it that entry. */
    private long removedBy;
    private ReplicaKey key;
    private Mode mode = Mode.PROBE;
    private long session;
    private long match;
    /** When {@link #match} last increased. */
    private long matchedNanos = ReplicaState.EpochMemory.NEVER;
    private long next;
    private boolean probeOutstanding;
    /** Whether a probe has been sent in this session. */
    private boolean probed;
    /** The match index that a successful response to the current probe will report. */
    private long probeEnd;

    private boolean readingLog;
    private final Deque<Inflight> inflight = new ArrayDeque<>();
    private long inflightBytes;
    /** The highest index that the peer was told to commit, at once or when it has synced the entry. */
    private long commitSent;
    private long snapshotBase;
    /** The peer is catching up after its snapshot until it has this index. See {@link #hold}. */
    private long followsUpTo;

    private long snapshotBegunNanos;
    private CatchUp catchUp = new CatchUp(0, 0, 0);

    /** Send time of the newest request that the peer answered in this epoch. Initially the time of the election. */
    private long contactNanos;
    /** When the newest such answer arrived, plus the leader's pauses since then. It starts like {@link #contactNanos}. */
    private long silentSinceNanos;
    /**
     * The start of the leader lease as far as this peer is concerned. It is the send time of the newest request that
     * the peer answered with a promise not to vote. If the promise is shorter than the election timeout, the difference
     * is subtracted.
     */
    private long leaseNanos = ReplicaState.EpochMemory.NEVER;

    private long lastHeardNanos = ReplicaState.EpochMemory.NEVER;
    /**
     * When the connection was last lost. Responses to earlier requests do not show that the peer is still reachable.
     */
    private long lostNanos = ReplicaState.EpochMemory.NEVER;

    private long readAcknowledged;
    /** Until this time, the peer gets a new commit index without the commit delay. */
    private long promptUntilNanos;

    private long tripPeriod;
    /** The shortest round trips of {@link #tripPeriod}, and of the period before it. */
    private long tripNanos = Outcome.NEVER;

    private long earlierTripNanos = Outcome.NEVER;

    Progress(Configuration.Member member, boolean voter, long next, long session, long now) {
        this.member = member;
        this.voter = voter;
        this.key = member.key();
        this.next = next;
        this.probeEnd = next - 1;
        this.session = session;
        this.contactNanos = now;
        this.silentSinceNanos = now;
    }

    ReplicaKey key() {
        return key;
    }

    Configuration.Member member() {
        return member;
    }

    boolean isVoter() {
        return voter;
    }

    /**
     * Updates the peer after a membership change. A new voter is treated as if it had just responded, so that adding it
     * does not make the leader resign.
     *
     * @param other a member whose key {@link ReplicaKey#matches} this peer's key
     */
    void is(Configuration.Member other, boolean nowVoter, long now) {
        contactNanos = nowVoter && !voter ? now : contactNanos;
        silentSinceNanos = Math.max(silentSinceNanos, contactNanos);
        member = other;
        // If the configuration names a directory, accept responses only from that directory.
        key = other.key().directoryId().equals(ReplicaKey.UNASSIGNED) ? key : other.key();
        voter = nowVoter;
        removedBy = 0;
    }

    void removedBy(long index) {
        voter = false;
        removedBy = index;
    }

    boolean isRemoved() {
        return removedBy > 0;
    }

    /**
     * Whether the leader can stop tracking this removed peer. The removal must be committed, and the peer must either
     * have been sent that commit index or have stopped responding.
     */
    boolean isDone(long commitIndex, long deadline) {
        return removedBy > 0
                && commitIndex >= removedBy
                && ((commitSent >= removedBy && match >= removedBy) || silentSinceNanos <= deadline);
    }

    Mode mode() {
        return mode;
    }

    long session() {
        return session;
    }

    long match() {
        return match;
    }

    /**
     * Whether {@link #match} reflects the peer's lag. After an election, the lag is unknown until it answers a probe.
     */
    boolean isLocated() {
        return match > 0 || mode == Mode.SNAPSHOT;
    }

    long next() {
        return next;
    }

    long contactNanos() {
        return contactNanos;
    }

    long silentSinceNanos() {
        return silentSinceNanos;
    }

    /** The leader could not listen for this long. */
    void paused(long nanos) {
        silentSinceNanos += nanos;
        if (lastHeardNanos != ReplicaState.EpochMemory.NEVER) {
            lastHeardNanos += nanos;
        }
    }

    long leaseNanos() {
        return leaseNanos;
    }

    long lastHeardNanos() {
        return lastHeardNanos;
    }

    void connectionLost(long now) {
        lostNanos = now;
    }

    /**
     * Whether an answer arrived after {@code then}, to a request sent after the last connection loss. The initial value
     * of {@link #contactNanos} counts as an answer.
     */
    boolean hasContactSince(long then) {
        return silentSinceNanos > then && contactNanos > lostNanos;
    }

    /** Like {@link #hasContactSince}, but requires an actual response. */
    boolean hasAnsweredSince(long then) {
        return hasContactSince(then) && lastHeardNanos > Math.max(then, lostNanos);
    }

    long readAcknowledged() {
        return readAcknowledged;
    }

    boolean isPromptAt(long nanos) {
        return nanos < promptUntilNanos;
    }

    void promptUntil(long nanos) {
        promptUntilNanos = nanos;
    }

    long commitSent() {
        return commitSent;
    }

    boolean probeOutstanding() {
        return probeOutstanding;
    }

    boolean isReadingLog() {
        return readingLog;
    }

    void startedReadingLog() {
        readingLog = true;
    }

    void finishedReadingLog() {
        readingLog = false;
    }

    boolean hasRoom(RaftConfig config) {
        return inflight.size() < config.maxInflightAppends()
                && (inflight.isEmpty() || inflightBytes < config.maxInflightBytes());
    }

    long inflightBytes() {
        return inflightBytes;
    }

    boolean isStuckSince(long deadline) {
        return !inflight.isEmpty() && inflight.getFirst().sentAtNanos() <= deadline;
    }

    /** Switches to snapshot mode, because the entries that the peer needs are compacted. */
    void snapshot(long newSession, long logBase, long now) {
        probe(next, newSession);
        mode = Mode.SNAPSHOT;
        snapshotBase = logBase;
        snapshotBegunNanos = now;
        followsUpTo = 0;
    }

    /** Resumes probing, to send the entries written since the snapshot was taken. */
    void snapshotInstalled(long lastIndex, long newSession, long now) {
        probe(lastIndex + 1, newSession);
        followsUpTo = lastIndex;
        catchUp = new CatchUp(lastIndex - snapshotBase, now - snapshotBegunNanos, now);
    }

    /**
     * Returns how far a compaction may go without making this peer need a snapshot, or another one. A peer that still
     * lacks these entries after its snapshot counts as catching up until it has reached the present end of the log,
     * or its {@link CatchUp} has failed.
     */
    long hold(Input.Compact compact, long baseIndex, long lastIndex, long timeoutNanos) {
        if (mode == Mode.SNAPSHOT) {
            return snapshotBase;
        }
        long has = Math.max(match, snapshotBase);
        if (match < followsUpTo && catchUp.goesOn(lastIndex - has, compact.nowNanos(), timeoutNanos)) {
            followsUpTo = match < compact.upTo() ? lastIndex : followsUpTo;
            return has;
        }
        followsUpTo = 0;
        return match >= baseIndex && compact.awaited().contains(key.nodeId()) ? match : Long.MAX_VALUE;
    }

    /** Whether the response comes from the tracked replica. Learns the directory ID from the first response. */
    boolean isAnsweredBy(ReplicaKey from) {
        if (!key.matches(from)) {
            return false;
        }
        key = from;
        return true;
    }

    /** Resets the progress, because the node responded with a different directory ID. */
    void replacedBy(ReplicaKey from, long nextIndex, long newSession) {
        key = from;
        readAcknowledged = 0;
        forget(nextIndex, newSession);
    }

    /**
     * Whether this mismatch response shows that the peer lacks entries that it acknowledged before the request was
     * sent. That never happens on a healthy replica: acknowledged entries are durable, and are not truncated within the
     * epoch.
     */
    boolean deniesMatch(long sentAtNanos, LogPosition hint) {
        return hint.index() < match && sentAtNanos > matchedNanos;
    }

    /** Discards the match index and probes again. */
    void forget(long nextIndex, long newSession) {
        match = 0;
        probe(nextIndex, newSession);
    }

    void heard(long now) {
        lastHeardNanos = now;
    }

    /** Call {@link #heard} first. */
    void answered(long sentAtNanos, long readSequence) {
        silentSinceNanos = lastHeardNanos;
        contactNanos = Math.max(contactNanos, sentAtNanos);
        readAcknowledged = Math.max(readAcknowledged, readSequence);
    }

    /** Records how long an answer took. */
    void timed(long sentAtNanos, long now, long timeoutNanos) {
        long period = now / timeoutNanos / TRIP_PERIOD_TIMEOUTS;
        if (period != tripPeriod) {
            tripPeriod = period;
            earlierTripNanos = tripNanos;
            tripNanos = Outcome.NEVER;
        }
        tripNanos = Math.min(tripNanos, now - sentAtNanos);
    }

    /** The shortest recent round trip, which includes no sync and little waiting for a processor. */
    long roundTripNanos() {
        return Math.min(tripNanos, earlierTripNanos);
    }

    /**
     * Records the peer's promise not to vote for another replica.
     *
     * @param neededNanos the promise that a full lease needs; a shorter promise shortens the lease by the difference
     */
    void promised(long sentAtNanos, long promiseNanos, long neededNanos) {
        if (promiseNanos > 0) {
            leaseNanos = Math.max(leaseNanos, sentAtNanos - Math.max(0, neededNanos - promiseNanos));
        }
    }

    /** Only the first probe of a session carries entries, so that a slow peer is not sent the same entries repeatedly. */
    boolean mayProbeWithEntries() {
        return !probed;
    }

    /** @param lastIndex the index of the probe's last entry, or {@code next - 1} if the probe is empty */
    void probeSent(long lastIndex) {
        probeOutstanding = true;
        probed = true;
        probeEnd = lastIndex;
    }

    /** Sends entries as if the probe had matched. Nothing counts as acknowledged, and a mismatch starts probing. */
    void skipProbe() {
        mode = Mode.REPLICATE;
    }

    /** Delays the next probe until the next heartbeat. */
    void probeLater() {
        probeOutstanding = true;
    }

    /** Allows an unanswered probe to be repeated. */
    void probeAgain() {
        probeOutstanding = false;
    }

    void sent(long lastIndex, int bytes, long now) {
        inflight.addLast(new Inflight(lastIndex, bytes, now));
        inflightBytes += bytes;
        next = lastIndex + 1;
    }

    void commitSent(long commit) {
        commitSent = Math.max(commitSent, commit);
    }

    /**
     * Records that the peer's log matches up to {@code index}. Call {@link #heard} first. Returns whether the match
     * advanced.
     */
    boolean matched(long index) {
        while (!inflight.isEmpty() && inflight.getFirst().lastIndex() <= index) {
            inflightBytes -= inflight.removeFirst().bytes();
        }
        boolean news = index > match;
        matchedNanos = news ? lastHeardNanos : matchedNanos;
        match = Math.max(match, index);
        // Only the response to the probe ends probing. A heartbeat response does not show that the probe's entries
        // arrived, so they would be sent twice.
        if (mode == Mode.PROBE && index >= probeEnd) {
            mode = Mode.REPLICATE;
            probeOutstanding = false;
        }
        next = Math.max(next, match + 1);
        return news;
    }

    /** Starts a new session and forgets the appends in flight. Responses from the old session no longer count. */
    void probe(long nextIndex, long newSession) {
        mode = Mode.PROBE;
        session = newSession;
        next = Math.max(match + 1, nextIndex);
        commitSent = Math.min(commitSent, match);
        inflight.clear();
        inflightBytes = 0;
        probeOutstanding = false;
        probed = false;
        probeEnd = next - 1;
        readingLog = false;
    }
}
