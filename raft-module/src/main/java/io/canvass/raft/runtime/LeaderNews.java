package io.canvass.raft.runtime;

import io.canvass.raft.core.CoreStatus;

/**
 * Estimates when the leader sent the newest message that this replica has read. The arrival does not show that, because
 * a message can wait in a socket or on a congested link. Elections do not use this. Thread-safe.
 *
 * <p>An append carries its send time by the leader's clock. The quickest one shows the offset between the two clocks,
 * and so how long each later one has waited. Each answered probe sets the offset again, because clocks drift or stop,
 * and because even the quickest append may have waited.
 *
 * <p>After a gap of an election timeout, a heartbeat can arrive long before the entries that the replica has missed.
 * It therefore counts only once they are applied.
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
    private volatile Gap gap = new Gap(NEVER, 0);

    /** The send time of the last message before the gap, and the leader's commit index after it. */
    private record Gap(long beganNanos, long missedIndex) {}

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
    synchronized void heard(
            String from, long leaderEpoch, long stamp, long leaderCommitIndex, long appliedIndex, long now) {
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
        long sent = Math.min(stamp + offsetNanos, now - recentPauseNanos(now));
        if (sentNanos == NEVER || sent - sentNanos > timeoutNanos) {
            gap = new Gap(countedNanos(appliedIndex), commitIndex);
        }
        sentNanos = Math.max(sentNanos, sent);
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

    private long countedNanos(long appliedIndex) {
        // The time comes first, so that the gap is at least as new.
        long sent = sentNanos;
        Gap last = gap;
        return appliedIndex < last.missedIndex() ? last.beganNanos() : sent;
    }

    /** Returns -1 if no message counts. */
    long ageMillis(long appliedIndex, long now) {
        long sent = countedNanos(appliedIndex);
        return sent == NEVER ? NEVER : Math.max(0, now - sent) / 1_000_000;
    }

    long commitIndex() {
        return commitIndex;
    }
}
