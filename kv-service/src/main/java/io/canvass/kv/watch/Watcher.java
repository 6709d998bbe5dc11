package io.canvass.kv.watch;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.model.KeySpan;

/** One of the watches of a {@link WatchGroup}. It has no buffer of its own. */
public final class Watcher extends Subscription {
    private final long id;
    private final Options options;
    private final GroupQueue queue;

    /** The last revision that the hub has found to concern this watcher. */
    private volatile long offered;

    // Used only by the group's thread.
    /** Earlier revisions are not delivered, or not again. It is not advanced over revisions that do not concern a live watcher. */
    private long next;
    private State state = State.LIVE;
    private boolean gotEvents;

    enum State {
        /** It gets its changes from the group's queue. */
        LIVE,
        /** It gets its changes from history. */
        BEHIND,
        REMOVED
    }

    /** How a revision of more than 2 MiB is delivered. */
    public enum Large {
        WHOLE,
        IN_PARTS
    }

    /** What a watcher gets after an interval without events. */
    public enum Idle {
        SILENT,
        PROGRESS
    }

    /** @param from the first revision; empty to start after the store's revision */
    public record Options(KeySpan span, OptionalLong from, Set<Watch.Kind> kinds, Previous previous, Large large, Idle idle) {
        public Options {
            kinds = Set.copyOf(kinds);
        }
    }

    Watcher(long id, Options options, GroupQueue queue) {
        super(WatchFilter.of(options.span()));
        this.id = id;
        this.options = options;
        this.queue = queue;
    }

    /** The name that the group's owner gave to this watcher. */
    public long id() {
        return id;
    }

    public Options options() {
        return options;
    }

    GroupQueue queue() {
        return queue;
    }

    /** @param undispatched the first revision that the hub can deliver */
    void begin(long first, long undispatched) {
        next = first;
        beginAt(Math.max(first, undispatched));
    }

    long next() {
        return next;
    }

    void skipTo(long revision) {
        next = Math.max(next, revision);
    }

    State state() {
        return state;
    }

    void become(State other) {
        state = other;
    }

    void gotEvents() {
        gotEvents = true;
    }

    /** Returns whether the watcher got no events since the last call. */
    boolean endInterval() {
        boolean idle = !gotEvents;
        gotEvents = false;
        return idle;
    }

    long offered() {
        return offered;
    }

    /** The lowest progress that is neither before the watcher's start nor before a change that it got. */
    long leastProgress() {
        return Math.max(next - 1, options.from().orElse(1));
    }

    /** The size of the keys and values that the watcher gets of this change. */
    long bytesOf(Change change) {
        return SharedRevision.bytesOf(previous() == Previous.WITH ? change : switch (change) {
            case Change.Put put -> new Change.Put(put.entry(), Optional.empty());
            case Change.Delete delete -> new Change.Delete(delete.key(), Optional.empty());
            case Change.Lock lock -> lock;
        });
    }

    @Override
    Previous previous() {
        return options.previous();
    }

    @Override
    boolean wants(Change change) {
        return options.kinds().contains(Watch.Kind.of(change));
    }

    @Override
    boolean offer(SharedRevision revision, List<Change> changes) {
        offered = revision.revision();
        queue.offer(revision);
        return true;
    }

    @Override
    boolean isInPart() {
        return false;
    }

    @Override
    void missed(WatchEnd.Compacted gap) {
        offered = gap.compactRevision() - 1;
        queue.miss(gap.compactRevision() - 1);
    }

    @Override
    void end(WatchEnd end) {
        queue.end(end);
    }
}
