package io.canvass.kv.node.watch;

import java.util.OptionalLong;
import java.util.Set;

import io.canvass.kv.node.watch.Delivery.End;
import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.model.KeySpan;

/** One of the watches of a {@link WatchGroup}. It has no buffer of its own. */
public final class Watcher extends WatchHub.Subscription {
    private final long id;
    private final Options options;
    private final GroupQueue queue;

    /** The first revision that comes from the hub. */
    private long from;
    /** The last revision that the hub has found to concern this watcher. */
    private volatile long offered;

    // Used only by the group's thread.
    /** Earlier revisions are not delivered, or not again. It is not advanced over revisions that do not concern a live watcher. */
    private long next;
    /** How many changes of that revision were delivered in parts. */
    private int sent;
    private State state = State.LIVE;
    private boolean gotEvents;

    enum State {
        /** It gets its changes from the group's queue. */
        LIVE,
        /** It gets its changes from history. */
        BEHIND,
        REMOVED
    }

    public enum Kind {
        PUT,
        DELETE;

        public static final Set<Kind> ALL = Set.of(PUT, DELETE);
    }

    /** How a revision that exceeds a part is delivered. */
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
    public record Options(KeySpan span, OptionalLong from, Set<Kind> kinds, Previous previous, Large large, Idle idle) {
        public Options {
            kinds = Set.copyOf(kinds);
        }

        /** For a group of {@link WatchGroup.Mode#SINGLE}. */
        public Options(KeySpan span, long from, Set<Kind> kinds, Previous previous) {
            this(span, OptionalLong.of(from), kinds, previous, Large.IN_PARTS, Idle.SILENT);
        }
    }

    Watcher(long id, Options options, GroupQueue queue) {
        super(WatchFilter.of(options.span()), options.previous());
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
        from = Math.max(first, undispatched);
    }

    long from() {
        return from;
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

    int sent() {
        return sent;
    }

    void got(Delivery.Events events) {
        skipTo(events.complete() ? events.through() + 1 : events.through());
        sent = events.complete() ? 0 : sent + events.events().size();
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

    /** Whether to deliver a change that has already matched the filter. */
    boolean wants(Change change) {
        return options.kinds().contains(change instanceof Change.Put ? Kind.PUT : Kind.DELETE);
    }

    @Override
    void offer(GroupQueue.Shared shared, int change) {
        if (shared.revision() >= from && wants(shared.events().get(change).change())) {
            offered = shared.revision();
            queue.offer(shared, change);
        }
    }

    @Override
    void missed(long first, long through) {
        if (from <= through) {
            offered = through;
            queue.drop(first, through);
        }
    }

    @Override
    void end(End end) {
        queue.end(end);
    }
}
