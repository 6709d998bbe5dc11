package io.canvass.raft.runtime;

import io.canvass.raft.core.CoreStatus;

/**
 * Estimates when the leader sent the newest message that this replica has read. The arrival does not show that, because
 * a message can wait in a socket or on a congested link. Elections do not use this. Thread-safe.
 *
 * <p>An append carries its send time by the leader's clock. The quickest one shows the offset between the two clocks,
 * and so how long each later one has waited. Each answered probe sets the offset again, because clocks drift or stop,
 * and because even the quickest append may have waited.
 */
final class LeaderNews {
    private static final long NEVER = -1;
    /** Without probes, the offset follows a drift of one part in this many. */
    private static final int DRIFT_DIVISOR = 1000;

    private final long timeoutNanos;
    private String leader = "";
    private long epoch;
    /** The newest append's send time, by the leader's clock. */
    private long stampNanos;
    /** This replica's clock minus the leader's. */
    private long offsetNanos;
    /** Any append may have waited this long in a recent pause, even the first of a new leader. */
    private long pausedNanos;

    private long resumedNanos;
    private volatile long sentNanos = NEVER;
    private volatile long commitIndex;

    LeaderNews(long electionTimeoutNanos) {
        timeoutNanos = electionTimeoutNanos;
    }

    /** The replica has just been unable to listen for this time. */
    synchronized void paused(long nanos, long now) {
        pausedNanos = recentPauseNanos(now - nanos) + nanos;
        resumedNanos = now;
    }

    /** An election timeout is enough to read what has waited. */
    private long recentPauseNanos(long now) {
        return now - resumedNanos < timeoutNanos ? pausedNanos : 0;
    }

    /** Records an append or heartbeat of the leader that this replica follows. */
    synchronized void heard(String from, long leaderEpoch, long stamp, long leaderCommitIndex, long now) {
        if (leaderEpoch != epoch) {
            leader = from;
            epoch = leaderEpoch;
            offsetNanos = now - stamp;
        } else if (stamp >= stampNanos) {
            offsetNanos = Math.min(offsetNanos + (stamp - stampNanos) / DRIFT_DIVISOR, now - stamp);
        } else {
            return;
        }
        stampNanos = stamp;
        commitIndex = Math.max(commitIndex, leaderCommitIndex);
        sentNanos = Math.max(sentNanos, Math.min(stamp + offsetNanos, now - recentPauseNanos(now)));
    }

    /** An answer can overtake waiting appends, so it counts only if it reports no more than they did. */
    synchronized void probeAnswered(String from, long itsEpoch, long itsAppliedIndex, long askedNanos, long now) {
        if (from.equals(leader) && itsEpoch == epoch && itsAppliedIndex <= commitIndex) {
            offsetNanos = askedNanos - stampNanos;
            pausedNanos = askedNanos >= resumedNanos ? 0 : Math.min(pausedNanos, now - askedNanos);
        }
    }

    /** Call this on the leader. Its election does not count as contact, because the votes may have waited too. */
    synchronized void leads(CoreStatus core) {
        long answering = core.peers().stream()
                .filter(peer -> peer.lastHeardNanos() != NEVER && core.configuration().isVoter(peer.key()))
                .count();
        if (answering + (core.voter() ? 1 : 0) >= core.configuration().majority()) {
            sentNanos = Math.max(sentNanos, core.leaderContactNanos());
        }
    }

    /** Returns -1 if there was no message. */
    long ageMillis(long now) {
        long sent = sentNanos;
        return sent == NEVER ? NEVER : Math.max(0, now - sent) / 1_000_000;
    }

    long commitIndex() {
        return commitIndex;
    }
}
