package io.canvass.raft.core;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

/**
 * The core's view of the local log: its epochs, its last, durable and committed indexes, and the write staged by the
 * current step.
 */
final class ReplicaLog {
    /**
     * A write in flight and the last index it makes durable. Truncation lowers that index, so that an old write cannot
     * mark replacement entries as durable.
     */
    private record PendingWrite(long sequence, long lastIndex) {}

    private final EpochRuns epochs;
    private final LogTail tail;
    private final ConfigurationHistory configurations;
    private final Deque<PendingWrite> pending = new ArrayDeque<>();

    private LogPosition base;
    private long lastIndex;
    private long durableIndex;
    private long commitIndex;
    private long handedToApply;
    private long generation;
    private long lastToken;
    private long durableToken;

    private boolean staged;
    private boolean epochStaged;
    private long epochToken;
    /** Token of the write that moves the log base to the most recently installed snapshot. */
    private long installedToken;
    private long stagedTruncateFrom;
    private @Nullable LogBase stagedBase;
    /** No entries are applied while a snapshot is being installed. */
    private boolean installing;
    private List<Entry> stagedEntries = new ArrayList<>();

    ReplicaLog(StoredState stored, int maxTailBytes) {
        base = stored.base() == null ? LogPosition.ZERO : stored.base().position();
        epochs = new EpochRuns(stored.base(), stored.epochs());
        tail = new LogTail(maxTailBytes, stored.lastIndex() + 1);
        configurations = new ConfigurationHistory(stored.base(), stored.configurations());
        lastIndex = stored.lastIndex();
        durableIndex = lastIndex;
        commitIndex = stored.appliedIndex();
        handedToApply = stored.appliedIndex();
    }

    long lastIndex() {
        return lastIndex;
    }

    long durableIndex() {
        return durableIndex;
    }

    /**
     * Whether the log on disk reaches this index. Just after a snapshot is installed, an index may be durable only in
     * the state machine.
     */
    boolean isOnDisk(long index) {
        return index == 0 || (index <= durableIndex && isDurable(installedToken));
    }

    long commitIndex() {
        return commitIndex;
    }

    long firstCachedIndex() {
        return tail.firstIndex();
    }

    /** The position before the log's first entry; {@link LogPosition#ZERO} if the log was never compacted. */
    LogPosition base() {
        return base;
    }

    boolean isInstalling() {
        return installing;
    }

    /** The index of the current configuration's entry, or of the log base if the configuration comes from there. */
    long configurationIndex() {
        return configurations.latestIndex();
    }

    /** The configuration that takes effect again if the latest configuration entry is truncated. */
    Configuration configurationBefore() {
        return configurations.beforeLatest();
    }

    Configuration configuration() {
        return configurations.latest();
    }

    List<Configuration> configurations() {
        return configurations.all();
    }

    boolean anyCommittedConfiguration(Predicate<Configuration> test) {
        return configurations.anyUpTo(commitIndex, test);
    }

    LogPosition end() {
        return position(lastIndex);
    }

    /**
     * The last durable position. Vote requests use it, so that no election is won with entries that a crash could lose.
     */
    LogPosition durableEnd() {
        return position(durableIndex);
    }

    /** The position of an index, which must be 0 or between the base and the last index. */
    LogPosition position(long index) {
        return index == 0 ? LogPosition.ZERO : new LogPosition(epochs.epochOf(index), index);
    }

    /** The first index after the entries of earlier epochs. It lies past the end while the log has only those. */
    long startOf(long epoch) {
        return epochs.lastIndexUpTo(epoch - 1, lastIndex) + 1;
    }

    /**
     * Positions before the base always match, because they are committed and every leader has the same entries there.
     */
    boolean holds(LogPosition position) {
        if (position.index() < base.index()) {
            return true;
        }
        return position.index() <= lastIndex && position(position.index()).epoch() == position.epoch();
    }

    /** Given a position in another replica's log, returns the last position at or before it where the two logs may match. */
    LogPosition lastPossibleAgreement(LogPosition other) {
        return position(epochs.lastIndexUpTo(other.epoch(), Math.min(other.index(), lastIndex)));
    }

    boolean inMemory(long index) {
        return tail.holds(index);
    }

    List<Entry> slice(long from, long to, long budgetBytes) {
        return tail.slice(from, to, budgetBytes);
    }

    Entry inMemoryEntry(long index) {
        return tail.get(index);
    }

    /** Forces a write in this step even without entries, because the epoch, vote or leader changed. */
    void stageState() {
        staged = true;
    }

    /** Marks this step's write as raising the epoch. Messages in the new epoch must wait for it. */
    void stageEpoch() {
        epochStaged = true;
    }

    void append(Entry entry) {
        if (entry.index() != lastIndex + 1) {
            throw new IllegalStateException("Cannot append entry " + entry.index() + ": the last index is " + lastIndex);
        }
        epochs.appended(entry);
        tail.append(entry);
        configurations.appended(entry);
        lastIndex = entry.index();
        stagedEntries.add(entry);
        staged = true;
    }

    /**
     * Deletes all entries from {@code from} onwards.
     *
     * @throws IllegalStateException if that would delete a committed entry; the replica must halt
     */
    void truncate(long from) {
        if (from <= commitIndex) {
            throw new IllegalStateException(
                    "Cannot truncate the log from index " + from + ": it is committed up to " + commitIndex);
        }
        if (stagedTruncateFrom != 0 || !stagedEntries.isEmpty()) {
            throw new IllegalStateException("A step must not truncate the log twice, or after it has appended entries");
        }
        epochs.truncated(from);
        tail.truncate(from);
        configurations.truncated(from);
        lastIndex = from - 1;
        durableIndex = Math.min(durableIndex, lastIndex);
        lowerPending();
        generation++;
        stagedTruncateFrom = from;
        staged = true;
    }

    private void lowerPending() {
        int count = pending.size();
        for (int i = 0; i < count; i++) {
            PendingWrite write = pending.removeFirst();
            pending.addLast(new PendingWrite(write.sequence(), Math.min(write.lastIndex(), lastIndex)));
        }
    }

    /**
     * Deletes a prefix of the log.
     *
     * @param upTo the last index to delete; capped at the last durable entry passed to the state machine
     */
    void compact(long upTo) {
        long to = Math.min(upTo, Math.min(handedToApply, durableIndex));
        if (to <= base.index() || installing) {
            return;
        }
        dropUpTo(baseAt(to));
    }

    Configuration committedConfiguration() {
        return configurationIndex() <= commitIndex()
                ? configurations.latest()
                : configurations.inForceAt(commitIndex());
    }

    LogBase baseAt(long index) {
        return new LogBase(position(index), configurations.inForceAt(index));
    }

    private void dropUpTo(LogBase next) {
        epochs.compacted(next.position());
        configurations.compacted(next.position().index());
        base = next.position();
        stagedBase = next;
        staged = true;
    }

    void beginInstall() {
        installing = true;
    }

    /**
     * Moves the log base to an installed snapshot. Later entries are kept only if the log matches the snapshot.
     *
     * @throws IllegalStateException if the snapshot contradicts a committed entry; the replica must halt
     */
    void installed(LogBase snapshot) {
        installing = false;
        long index = snapshot.position().index();
        if (index <= handedToApply) {
            return;
        }
        requireCommittedIsHeld(snapshot.position());
        handedToApply = index;
        installedToken = lastToken + 1;
        if (index <= lastIndex && position(index).epoch() == snapshot.position().epoch()) {
            commitIndex = Math.max(commitIndex, index);
            // The snapshot has made these entries durable, even if the log has not synced them.
            durableIndex = Math.max(durableIndex, index);
            dropUpTo(snapshot);
            return;
        }
        epochs.replacedBy(snapshot);
        configurations.replacedBy(snapshot);
        tail.restart(index + 1);
        base = snapshot.position();
        lastIndex = index;
        durableIndex = index;
        commitIndex = index;
        lowerPending();
        generation++;
        stagedTruncateFrom = 1;
        stagedEntries = new ArrayList<>();
        stagedBase = snapshot;
        staged = true;
    }

    private void requireCommittedIsHeld(LogPosition snapshot) {
        if (snapshot.index() <= commitIndex && !holds(snapshot)) {
            throw new IllegalStateException("The snapshot up to entry " + snapshot + " contradicts the log, which has entry "
                    + position(snapshot.index()) + " and is committed up to index " + commitIndex);
        }
    }

    /**
     * The token of the write that must be durable before a message that depends on the current state is sent. This may
     * be the write of the current step.
     */
    long tokenInForce() {
        return staged ? lastToken + 1 : lastToken;
    }

    /** The token of the write that must be durable before a message that contains the current epoch is sent. */
    long epochTokenInForce() {
        return epochStaged ? lastToken + 1 : epochToken;
    }

    boolean isDurable(long tokenSequence) {
        return tokenSequence <= durableToken;
    }

    /** Adds the staged write, if there is one, to the front of the effects. */
    void flush(HardState state, List<Effect> effects) {
        if (!staged) {
            return;
        }
        lastToken++;
        epochToken = epochStaged ? lastToken : epochToken;
        epochStaged = false;
        pending.addLast(new PendingWrite(lastToken, lastIndex));
        effects.addFirst(new Effect.Persist(
                new Token(lastToken, generation), state, new Effect.LogWrite(stagedTruncateFrom, stagedEntries, stagedBase)));
        staged = false;
        stagedTruncateFrom = 0;
        stagedEntries = new ArrayList<>();
        stagedBase = null;
    }

    /** @throws IllegalStateException if the token was never issued, or is older than one already reported */
    void persisted(Token token) {
        if (token.sequence() > lastToken || token.sequence() < durableToken || token.generation() > generation) {
            throw new IllegalStateException("Token " + token + " was reported durable out of order: last issued "
                    + lastToken + ", last durable " + durableToken);
        }
        durableToken = token.sequence();
        while (!pending.isEmpty() && pending.getFirst().sequence() <= durableToken) {
            durableIndex = Math.max(durableIndex, pending.removeFirst().lastIndex());
        }
    }

    /** Raises the commit index; never lowers it. */
    void commitUpTo(long index) {
        if (index > lastIndex) {
            throw new IllegalStateException("Cannot commit index " + index + ": the log ends at index " + lastIndex);
        }
        commitIndex = Math.max(commitIndex, index);
    }

    /** Adds an effect that applies the entries that are both committed and locally durable. */
    void apply(List<Effect> effects) {
        long to = Math.min(commitIndex, durableIndex);
        if (to > handedToApply && !installing) {
            effects.add(new Effect.Apply(handedToApply + 1, to));
            handedToApply = to;
        }
        tail.evict(Math.min(handedToApply, durableIndex));
    }
}
