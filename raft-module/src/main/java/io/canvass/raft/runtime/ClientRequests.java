package io.canvass.raft.runtime;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.Input;
import io.canvass.raft.core.ReplicaKey;
import org.jspecify.annotations.Nullable;

/**
 * Tracks local proposals until they are appended, and local reads until they have a read index. Requests that wait
 * together are batched into one input. Used on the core thread.
 */
final class ClientRequests {
    /** The start time of a read that was confirmed before it reached the core. */
    private static final long NOT_TIMED = -1;

    /** @param sinceNanos when the read's batch was passed to the core */
    private record OpenRead(Event.ReadAsked asked, long sinceNanos) {}

    private final Applier<?> applier;
    private final RaftListener listener;
    private final LongSupplier clock;
    private final EntryClock entryClock;
    private final List<Event.Proposed> proposals = new ArrayList<>();
    private final List<Event.ReadAsked> readers = new ArrayList<>();
    private final List<Event.ReadAsked> leaseReaders = new ArrayList<>();
    private final Map<Long, OpenRead> reads = new HashMap<>();
    private volatile int openReads;
    private long lastConfirmedNanos = -1;
    private long proposalBytes;
    private long lastAppended;
    private int appended;
    private long lastRequestId;
    private long firstProposalId;

    /** @param clock the core's clock, in nanoseconds */
    ClientRequests(Applier<?> applier, RaftListener listener, LongSupplier clock, Host host) {
        this.entryClock = new EntryClock(host, applier::logTime);
        this.applier = applier;
        this.listener = listener;
        this.clock = clock;
    }

    void add(Event.Proposed proposed) {
        proposals.add(proposed);
        proposalBytes += proposed.command().size() + Entry.OVERHEAD_BYTES;
    }

    /** The size of the proposals that wait for {@link #takeProposals}; 0 if none does. */
    long proposalBytes() {
        return proposalBytes;
    }

    void add(Event.ReadAsked read) {
        (read.byLease() == null ? readers : leaseReaders).add(read);
    }

    Input.ReadAnswered begin(Event.ReadAnswered answered, long nowNanos) {
        reads.put(++lastRequestId, new OpenRead(answered.read(), NOT_TIMED));
        return new Input.ReadAnswered(nowNanos, lastRequestId, answered.answer());
    }

    /** Allocates an ID for a core request that this class does not track. */
    long nextRequestId() {
        return ++lastRequestId;
    }

    /**
     * Batches the proposals, so that they share appends and a disk write. Call {@link #proposed} after the step.
     *
     * @param epoch the core's epoch; the batch must be its next input
     */
    Input.@Nullable Propose takeProposals(LongSupplier now, long epoch) {
        proposalBytes = 0;
        proposals.removeIf(proposed -> refuseIfForOtherEpoch(proposed, epoch));
        if (proposals.isEmpty()) {
            return null;
        }
        appended = 0;
        List<Input.Proposal> batch = new ArrayList<>(proposals.size());
        firstProposalId = lastRequestId + 1;
        for (Event.Proposed proposed : proposals) {
            batch.add(new Input.Proposal(++lastRequestId, proposed.command()));
        }
        return new Input.Propose(now.getAsLong(), entryClock.millis(), batch);
    }

    private static boolean refuseIfForOtherEpoch(Event.Proposed proposed, long epoch) {
        boolean other = proposed.epoch().orElse(epoch) != epoch;
        if (other) {
            proposed.outcome().failed(new RaftException.NotLeader(ReplicaKey.NONE, epoch));
        }
        return other;
    }

    /** Call it for all entries that are added to the log, in any role. */
    void logged(List<Entry> entries) {
        entryClock.appended(entries);
    }

    /** Ends the batch and returns the number of proposals that were appended. */
    int proposed() {
        proposals.clear();
        return appended;
    }

    /** The index of the last appended proposal. */
    long lastAppended() {
        return lastAppended;
    }

    /** Updates the value that {@link #openReads} returns. Call it periodically. */
    void count() {
        int now = reads.size();
        if (now != openReads) {
            openReads = now;
        }
    }

    /** May be called from any thread. */
    int openReads() {
        return openReads;
    }

    /**
     * Batches the waiting reads. The clock is read here, after the last of them arrived, because an earlier time could
     * make an expired lease look valid.
     */
    Input.@Nullable Read takeReads(LongSupplier now, boolean byLease) {
        List<Event.ReadAsked> asked = byLease ? leaseReaders : readers;
        if (asked.isEmpty()) {
            return null;
        }
        long nowNanos = now.getAsLong();
        List<Long> ids = new ArrayList<>(asked.size());
        for (Event.ReadAsked reader : asked) {
            ids.add(++lastRequestId);
            reads.put(lastRequestId, new OpenRead(reader, nowNanos));
        }
        asked.clear();
        return new Input.Read(nowNanos, ids, byLease);
    }

    void complete(Effect.Complete complete) {
        OpenRead read = reads.remove(complete.requestId());
        if (read != null) {
            complete(read, complete.result());
        } else {
            complete(proposals.get((int) (complete.requestId() - firstProposalId)).outcome(), complete.result());
        }
    }

    private void complete(ProposalOutcome outcome, Effect.Result result) {
        // No pattern switch: linking it at its first use would delay a handover by milliseconds.
        if (result instanceof Effect.Result.Appended at) {
            lastAppended = at.index();
            appended++;
            outcome.appended(at.index(), at.epoch());
        } else if (result instanceof Effect.Result.NotLeader not) {
            outcome.failed(new RaftException.NotLeader(not.leader(), not.epoch()));
        } else if (result instanceof Effect.Result.Overloaded) {
            outcome.failed(new RaftException.Overloaded("Too many log bytes are waiting to be committed"));
        } else {
            throw mixedUp(result);
        }
    }

    private void complete(OpenRead open, Effect.Result result) {
        Event.ReadAsked read = open.asked();
        switch (result) {
            case Effect.Result.ReadAt at -> {
                if (open.sinceNanos() != lastConfirmedNanos && open.sinceNanos() != NOT_TIMED) {
                    lastConfirmedNanos = open.sinceNanos();
                    listener.readConfirmed(clock.getAsLong() - open.sinceNanos());
                }
                if (read.byLease() != null) {
                    read.byLease().complete(at.byLease());
                }
                applier.awaitRead(at.index(), read.applied());
            }
            case Effect.Result.NotLeader not ->
                read.applied().completeExceptionally(new RaftException.NotLeader(not.leader(), not.epoch()));
            case Effect.Result.Overloaded o ->
                read.applied().completeExceptionally(new RaftException.Overloaded("Too many reads are waiting for"
                        + " confirmation"));
            case Effect.Result.Appended a -> throw mixedUp(result);
            case Effect.Result.ChangeRefused c -> throw mixedUp(result);
            case Effect.Result.ChangeAllowed c -> throw mixedUp(result);
            case Effect.Result.TransferFailed t -> throw mixedUp(result);
            case Effect.Result.LeadershipLeft l -> throw mixedUp(result);
        }
    }

    static IllegalStateException mixedUp(Effect.Result result) {
        return new IllegalStateException("Unexpected result for a client request: " + result);
    }

    /** Fails the current batch with an unknown outcome, because the core may already have appended part of it. */
    void endProposals(String why) {
        proposals.forEach(p -> p.outcome().failed(new RaftException.OutcomeUnknown(why)));
        proposals.clear();
    }

    void endReads(String why) {
        readers.forEach(r -> r.applied().completeExceptionally(new RaftException.Stopped(why)));
        leaseReaders.forEach(r -> r.applied().completeExceptionally(new RaftException.Stopped(why)));
        reads.values().forEach(r -> r.asked().applied().completeExceptionally(new RaftException.Stopped(why)));
    }
}
