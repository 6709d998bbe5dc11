package io.canvass.kv.node.service.streams;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.lease.QueueWatch;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.Consistency;
import io.canvass.kv.node.service.GuardedQueries;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.node.service.Refusal;
import io.canvass.kv.node.service.Wait;
import io.canvass.kv.node.service.Waits;
import io.canvass.kv.node.watch.ChangeSignal;
import io.canvass.kv.node.watch.WatchFilter;
import io.canvass.kv.node.watch.WatchGroup;
import io.canvass.kv.node.watch.WatchHub;
import io.canvass.kv.node.watch.WatchRefusedException;
import io.canvass.kv.node.watch.Watcher;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.RevisionCompactedException;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.runtime.Host;

/**
 * Opens streams and long polls for the current request. They end when the request is closed. Methods throw a
 * {@link Refusal} if nothing was opened. Thread-safe.
 */
public final class Watches {
    private static final String LIMIT_PROPERTY = "kv.watch.max-streams";
    private static final int PAGE_ITEMS = 256;
    private static final long PAGE_BYTES = 64L << 10;
    /** The number of election timeouts after which the leader counts as lost, as in the readiness probe. */
    private static final int LEADERLESS_TIMEOUTS = 3;

    final Host host;
    final WatchHub hub;
    final ReadBarrier reads;
    final Waits waits;
    /** How long a stream that requires a leader continues without one. */
    final long leaderlessNanos;
    private final GuardedQueries queries;
    private final Security security;

    public Watches(WatchHub hub, GuardedQueries queries, ReadBarrier reads, Security security, Waits waits, KvProperties settings) {
        this.host = waits.host;
        this.hub = hub;
        this.queries = queries;
        this.reads = reads;
        this.security = security;
        this.waits = waits;
        this.leaderlessNanos = settings.raft().electionTimeout().toNanos() * LEADERLESS_TIMEOUTS;
        waits.onStop(hub::close);
    }

    /**
     * The options that all streams have.
     *
     * @param progressInterval the time between progress events
     * @param requireLeader whether the stream ends after three election timeouts without a leader
     */
    public record StreamOptions(Duration progressInterval, boolean requireLeader) {}

    /**
     * A request for a stream of keys.
     *
     * @param from the first revision; empty to start now
     * @param initial whether to send the existing keys first; if so, {@code from} is empty
     */
    public record KeyWatch(
            KeySpan span, OptionalLong from, boolean initial, KvQueries.Previous previous, Set<Watcher.Kind> kinds) {}

    /**
     * Requires the right on the whole range, even an unbounded one. Forbidden keys are never silently filtered out.
     *
     * @throws io.canvass.kv.node.security.DeniedException if the caller lacks it
     */
    public void requireAllowed(KeySpan span) {
        security.requireCurrent(StreamDriver.need(span));
    }

    /** Call it before the read barrier, where a node that cannot serve would make the client wait until the timeout. */
    public void requireInService() {
        waits.requireInService();
    }

    /** Begins a stream of {@code /v1}, without watches. Nothing is sent before its first step. */
    public StreamMonitor stream(StreamOptions options) {
        StreamDriver driver = new StreamDriver(this, waits.begin(), WatchGroup.Mode.SINGLE, options.progressInterval());
        return new StreamMonitor(this, driver, options);
    }

    /**
     * Begins a stream of etcd's API, without watchers. Its port ends it if the node cannot serve.
     *
     * @param ready runs when the stream has something new to poll, or must end; it must not block
     */
    public WatcherStream stream(Runnable ready) {
        return new WatcherStream(this, new StreamDriver(
                this, waits.beginWithCallback(ready), WatchGroup.Mode.MULTIPLEXED, hub.limits().progressInterval()));
    }

    /** Adds a watch of keys, and returns the first revision whose changes it sends. Pass the read barrier first. */
    public long open(KeyWatch wanted, StreamMonitor stream, StreamEvents.OfKeys out) {
        requireAllowed(wanted.span());
        requireReached(wanted.from(), stream);
        try {
            boolean isFirst = stream.driver.groups.isEmpty();
            if (isFirst) {
                // Check the limit before reading the first page, to keep refusals cheap.
                hub.requireRoom();
            }
            RangeQuery all = RangeQuery.of(wanted.span(), PAGE_ITEMS, PAGE_BYTES);
            // Only the first watch reads a page now, because the request has memory for one page.
            Optional<KvQueries.RangePage> first =
                    wanted.initial() && isFirst ? Optional.of(queries.range(all)) : Optional.empty();
            long from = wanted.from().orElse(first.map(KvQueries.RangePage::revision).orElseGet(queries::revision) + 1);
            if (!wanted.initial()) {
                hub.requireHistory(from);
            }
            Optional<RangeQuery> existing = wanted.initial() ? Optional.of(all.at(from - 1)) : Optional.empty();
            // Each watch has its own queue, so that a burst for one watch does not make the others read from history.
            WatchGroup group = stream.driver.newGroup();
            Watcher watcher = group.add(0, new Watcher.Options(wanted.span(), from, wanted.kinds(), wanted.previous()), 0).watcher();
            stream.add(new KeyStream(group, watcher, existing, first, queries, out, stream));
            return from;
        } catch (RevisionCompactedException e) {
            throw Refusal.of(Refusal.Kind.REVISION_COMPACTED, "Revision " + e.revision() + " has been compacted; the history"
                            + " begins at revision " + e.compactRevision() + ". Nothing was sent. Start again with initial=true.")
                    .with("compactRevision", e.compactRevision());
        } catch (WatchRefusedException e) {
            throw refusal(e);
        }
    }

    /** Adds a watch of one lock or election. */
    public void open(WatchFilter.Queue queue, StreamMonitor stream, StreamEvents.OfQueue out) {
        RequiredPermission need = RequiredPermission.on(Right.LOCK, queue.name());
        security.requireCurrent(need);
        reads.awaitFreshness(Consistency.LOCAL);
        try {
            ChangeSignal signal = subscribe(queue, stream.driver.wait).signal();
            stream.driver.needs.add(need);
            stream.add(new QueueStream(queue, signal, queries, out, stream));
        } catch (WatchRefusedException e) {
            throw refusal(e);
        }
    }

    /**
     * Adds a watch that fires when a ticket of this client reaches the front of its queue.
     *
     * @param enter counts the watch as one request that waits for a lock
     */
    public void openTurns(
            String client, Supplier<QueueWatch.Waiter> enter, StreamMonitor stream, StreamEvents.OfTurns out) {
        RequiredPermission need = RequiredPermission.of(Right.LOCK);
        security.requireCurrent(need);
        QueueWatch.Waiter waiter = enter.get();
        AtomicBoolean due = new AtomicBoolean(true);
        waiter.followClient(client, () -> {
            due.set(true);
            stream.driver.wait.wake();
        });
        Admitted.current().orElseThrow().onClose(waiter::close);
        stream.driver.needs.add(need);
        stream.add(new TurnStream(due, queries, out));
    }

    /**
     * Creates a long poll. Pass the read barrier first, and read the key when the poll is over.
     *
     * @param known tests whether the key is as the client knows it
     */
    public KeyPoll poll(Bytes key, Predicate<Optional<StoredValue>> known, Duration duration) {
        return new KeyPoll(key, known, duration, queries, this);
    }

    /** Empty if the node is stopping. */
    Optional<KeyPoll.Subscribed> subscribe(Bytes key) {
        try {
            Wait wait = waits.begin(RequiredPermission.on(Right.READ, key));
            return Optional.of(subscribe(new WatchFilter.Key(key), wait));
        } catch (WatchRefusedException e) {
            if (e.why() == WatchRefusedException.Why.TOO_MANY) {
                throw refusal(e);
            }
            return Optional.empty();
        }
    }

    private KeyPoll.Subscribed subscribe(WatchFilter filter, Wait wait) {
        ChangeSignal signal = hub.changeSignal(filter, wait::wake);
        Admitted.current().orElseThrow().onClose(signal::close);
        return new KeyPoll.Subscribed(signal, wait);
    }

    /**
     * Refuses a start revision that the cluster has not reached. This node may just be behind, so it checks with the leader.
     * Without a leader, the stream starts and waits.
     */
    private void requireReached(OptionalLong from, StreamMonitor stream) {
        if (from.isEmpty() || stream.lacksLeader || from.getAsLong() <= queries.revision() + 1) {
            return;
        }
        try {
            reads.awaitFreshness(Consistency.LINEARIZABLE);
        } catch (Refusal e) {
            stream.lacksLeader = true;
            return;
        }
        long revision = queries.revision();
        if (from.getAsLong() > revision + 1) {
            throw Refusal.of(Refusal.Kind.REVISION_IN_FUTURE, "The stream would begin at revision " + from.getAsLong()
                            + ", but this cluster has only reached revision " + revision + ". Nothing was sent. Start again"
                            + " with initial=true, or at revision " + (revision + 1) + " or earlier.")
                    .with("revision", revision);
        }
    }

    public Refusal refusal(WatchRefusedException e) {
        return switch (e.why()) {
            case TOO_MANY -> Refusal.of(Refusal.Kind.TOO_MANY_WATCHES, e.getMessage() + " The watch was not started (" + LIMIT_PROPERTY
                            + "). Watch one prefix instead of several keys, close some watches, or use another node.")
                    .ofLimit(LIMIT_PROPERTY, hub.limits().maxStreams());
            case CLOSED -> Refusal.of(Refusal.Kind.DRAINING, e.getMessage()
                    + " The watch was not started. Send the request to another node.");
        };
    }
}
