package io.canvass.kv.node.service.locks;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.canvass.kv.node.service.Consistency;
import io.canvass.kv.node.service.Wait;
import io.canvass.kv.node.service.locks.KeyLocks.Leader;
import io.canvass.kv.node.service.locks.KeyQueue.Lead;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.RevisionCompactedException;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.raft.core.Bytes;

/**
 * Reports the leader of an election, and then each new leader and each new value. It reports nothing while there is no
 * leader. A reader that is far behind misses values, but always gets the latest. Use it inside its request, from one thread
 * at a time.
 */
public final class LeaderFeed {
    /** The backlog holds only keys and revisions. A value is read when its turn has come. */
    static final int MAX_BACKLOG = 256;

    private final KeyLocks locks;
    private final Bytes prefix;
    private final Wait sleeper;
    private final KeyQueue queue;

    /** Guarded by itself. */
    private final Deque<Lead> backlog = new ArrayDeque<>(1);

    private boolean begun;
    private long through;
    private Bytes lastKey = Bytes.EMPTY;
    private long lastModRevision;

    LeaderFeed(KeyLocks locks, Bytes prefix) {
        this.locks = locks;
        this.prefix = prefix;
        RequiredPermission read = RequiredPermission.on(Right.READ, KeySpan.prefix(prefix));
        locks.waits.security.requireCurrent(read);
        sleeper = locks.waits.beginCounted(read);
        queue = locks.queues.observe(prefix, this::offer);
        locks.reads.awaitFreshness(Consistency.LINEARIZABLE);
    }

    private void offer(Optional<Lead> lead) {
        synchronized (backlog) {
            lead.ifPresent(backlog::add);
            if (backlog.size() > MAX_BACKLOG) {
                backlog.remove();
            }
        }
        sleeper.wake();
    }

    /** @throws Refusal if the feed must end */
    public void requireOpen() {
        Optional<Wait.End> end = sleeper.end();
        if (end.isPresent()) {
            throw sleeper.refusal(end.get());
        }
        locks.queues.requireFollowing(queue);
    }

    /** The next report, or empty if there is none yet. */
    public Optional<Leader> poll() {
        while (queue.isLoaded()) {
            Optional<Leader> next;
            if (begun) {
                Optional<Lead> lead = nextLead();
                if (lead.isEmpty()) {
                    return Optional.empty();
                }
                next = read(lead.get());
            } else {
                KeyLocks.Oldest now = locks.oldest(prefix);
                begun = true;
                through = now.revision();
                next = now.leader();
            }
            if (next.isPresent() && isNew(next.get().entry())) {
                return next;
            }
        }
        return Optional.empty();
    }

    /** Completes when {@link #poll} may have more, the feed must end, or {@link #wake} is called. */
    public CompletableFuture<?> sleep() {
        return sleeper.sleep();
    }

    /** Thread-safe, and never blocks. */
    public void wake() {
        sleeper.wake();
    }

    private Optional<Lead> nextLead() {
        synchronized (backlog) {
            while (!backlog.isEmpty() && backlog.getFirst().revision() <= through) {
                backlog.remove();
            }
            return Optional.ofNullable(backlog.poll());
        }
    }

    private Optional<Leader> read(Lead lead) {
        through = lead.revision();
        try {
            return locks.queries.get(lead.key(), lead.revision()).value().map(entry -> new Leader(lead.revision(), entry));
        } catch (RevisionCompactedException _) {
            begun = false;
            return Optional.empty();
        }
    }

    private boolean isNew(StoredValue entry) {
        boolean same = entry.modRevision() == lastModRevision && entry.key().equals(lastKey);
        lastKey = entry.key();
        lastModRevision = entry.modRevision();
        return !same;
    }
}
