package io.canvass.raft.storage;

import java.util.ArrayList;
import java.util.List;

import io.canvass.raft.core.LogPosition;
import io.canvass.raft.core.StoredState.EpochStart;

/**
 * The log's base, last index and epoch boundaries, which are enough to validate an append without a read. Not
 * thread-safe.
 */
final class LogShape {
    private final List<EpochStart> epochs = new ArrayList<>();
    private LogPosition base;
    private long lastIndex;

    /** @param base the position before the first entry; {@link LogPosition#ZERO} if the log was never compacted */
    LogShape(LogPosition base) {
        this.base = base;
        this.lastIndex = base.index();
    }

    LogPosition base() {
        return base;
    }

    /** The index of the last entry, or of the base if the log is empty. */
    long lastIndex() {
        return lastIndex;
    }

    /** The epoch of the last entry, or of the base if the log is empty. */
    long lastEpoch() {
        return epochs.isEmpty() ? base.epoch() : epochs.getLast().epoch();
    }

    LogPosition end() {
        return new LogPosition(lastEpoch(), lastIndex);
    }

    List<EpochStart> epochs() {
        return List.copyOf(epochs);
    }

    /** Whether this position is in the log or is its base. */
    boolean holds(LogPosition position) {
        if (position.index() < base.index() || position.index() > lastIndex) {
            return false;
        }
        long epoch = base.epoch();
        for (EpochStart start : epochs) {
            epoch = start.firstIndex() <= position.index() ? start.epoch() : epoch;
        }
        return epoch == position.epoch();
    }

    /** Why an entry with this index and epoch cannot be appended; empty if it can. */
    String objectionTo(long index, long epoch) {
        if (index != lastIndex + 1) {
            return "log entry " + index + " where " + (lastIndex + 1) + " was expected";
        }
        if (epoch < lastEpoch()) {
            return "log entry " + index + " with epoch " + epoch + " after an entry with epoch " + lastEpoch();
        }
        return "";
    }

    /** Call this only if {@link #objectionTo} returned an empty string. */
    void append(long index, long epoch) {
        if (epochs.isEmpty() || epoch > lastEpoch()) {
            epochs.add(new EpochStart(epoch, index));
        }
        lastIndex = index;
    }

    /** Drops all entries from {@code index} onwards. The index must be above the base. */
    void truncateFrom(long index) {
        while (!epochs.isEmpty() && epochs.getLast().firstIndex() >= index) {
            epochs.removeLast();
        }
        lastIndex = Math.min(lastIndex, index - 1);
    }

    /** Drops all entries up to a position that the log {@link #holds}. */
    void dropUpTo(LogPosition position) {
        long first = position.index() + 1;
        while (epochs.size() > 1 && epochs.get(1).firstIndex() <= first) {
            epochs.removeFirst();
        }
        if (lastIndex < first) {
            epochs.clear();
        } else if (epochs.getFirst().firstIndex() < first) {
            epochs.set(0, new EpochStart(epochs.getFirst().epoch(), first));
        }
        base = position;
    }

    /** Drops all entries and makes this position the base. */
    void replaceBy(LogPosition position) {
        epochs.clear();
        base = position;
        lastIndex = position.index();
    }
}
