package io.canvass.client;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;

/**
 * Follows the queues in which a client's {@linkplain Claim claims} wait, with one watch for each name. A release
 * therefore causes a request only from the waiter whose turn it is. While a watch does not run, the queue is read with
 * the renewals. Thread-safe.
 */
final class ClaimQueues implements TurnSignals {
    /** A watch stays for this long without a waiter, so that a busy lock opens no stream for each wait. */
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Calls calls;
    /** By prefix. Guarded by this, as are the queues. */
    private final Map<String, Queue> queues = new HashMap<>();

    ClaimQueues(Calls calls) {
        this.calls = calls;
    }

    private static Claim claimOf(Waiter waiter) {
        return (Claim) waiter.ticket().lock();
    }

    @Override
    public synchronized void add(Waiter waiter, Waiter.Start start) {
        Queue queue = queues.computeIfAbsent(claimOf(waiter).rule().queue(), Queue::new);
        queue.idle.cancel(false);
        queue.waiters.put(claimOf(waiter).key(), waiter);
        queue.watchIfDue();
        queue.signal(queue.keys, queue.cluster);
    }

    @Override
    public synchronized void keepWatching(Waiter waiter) {
        Queue queue = queues.get(claimOf(waiter).rule().queue());
        if (queue != null && !queue.isWatched()) {
            queue.watchIfDue();
            queue.read();
        }
    }

    @Override
    public synchronized void remove(Waiter waiter) {
        Queue queue = queues.get(claimOf(waiter).rule().queue());
        if (queue != null && queue.waiters.remove(claimOf(waiter).key(), waiter) && queue.waiters.isEmpty()) {
            queue.idle = calls.later(LINGER_NANOS, () -> closeIfIdle(queue));
        }
    }

    private synchronized void closeIfIdle(Queue queue) {
        if (queue.waiters.isEmpty() && queues.remove(queue.prefix, queue) && queue.watch != null) {
            queue.watch.close();
        }
    }

    private static List<String> inOrder(List<Entry> claims) {
        return claims.stream().sorted(Comparator.comparingLong(Entry::createRevision)).map(Entry::key).toList();
    }

    /** A restored cluster can have a claim without those that are ahead of it in the original. */
    private static boolean differ(Optional<String> cluster, Optional<String> other) {
        return cluster.isPresent() && other.isPresent() && !cluster.equals(other);
    }

    private final class Queue implements WatchListener {
        private final String prefix;
        /** By key. */
        private final Map<String, Waiter> waiters = new HashMap<>();
        /** The claims in order of arrival, as the watch has shown them, and their cluster. */
        private final Set<String> keys = new LinkedHashSet<>();
        private Optional<String> cluster = Optional.empty();
        private Optional<String> streamCluster = Optional.empty();
        private @Nullable Watch watch;
        private long startedNanos;
        private boolean connected;
        private boolean reading;
        private Future<?> idle = CompletableFuture.completedFuture(true);

        Queue(String prefix) {
            this.prefix = prefix;
        }

        boolean isWatched() {
            return connected && watch != null && !watch.isClosed();
        }

        void watchIfDue() {
            boolean due = watch == null || (watch.isClosed() && System.nanoTime() - startedNanos > Turns.RETRY_NANOS);
            if (due && !calls.holdings().isClosing()) {
                startedNanos = System.nanoTime();
                connected = false;
                watch = Watch.inBackground(calls, new KeyFeed(WatchTarget.prefix(prefix).withInitial(), this, Optional.empty()), this);
            }
        }

        /**
         * Signals the waiters whose turn has come. The claims may be outdated: any state of the queue that has a claim
         * also has all claims that are still ahead of it.
         */
        void signal(Collection<String> claims, Optional<String> source) {
            Map<String, Integer> ahead = new HashMap<>();
            waiters.values().forEach(waiter -> ahead.put(claimOf(waiter).rule().rivals(), 0));
            for (String key : claims) {
                Waiter waiter = waiters.get(key);
                if (waiter != null && !differ(waiter.ticket().cluster(), source)) {
                    Claim.Rule rule = claimOf(waiter).rule();
                    if (ahead.getOrDefault(rule.rivals(), 0) < rule.permits()) {
                        waiter.reachedFront();
                    }
                }
                ahead.replaceAll((rivals, count) -> key.startsWith(rivals) ? count + 1 : count);
            }
        }

        void read() {
            if (reading) {
                return;
            }
            reading = true;
            Request list = new CanvassClient(calls).transaction().list(KeyRange.prefix(prefix), ReadOption.keysOnly()).request();
            CompletableFuture<?> unused = CompletableFuture.completedFuture(list.background())
                    .thenComposeAsync(calls::send, calls::execute)
                    .thenAccept(reply -> {
                        List<String> claims = inOrder(TransactionResult.of(reply.json()).ranges().get(0).entries());
                        synchronized (ClaimQueues.this) {
                            signal(claims, reply.cluster());
                        }
                    })
                    .whenComplete((none, failure) -> readEnded(failure));
        }

        /** Fails the waiters if the read was denied. A waiter that cannot see its turn would block the queue. */
        private void readEnded(@Nullable Throwable failure) {
            List<Waiter> waiting;
            synchronized (ClaimQueues.this) {
                reading = false;
                waiting = List.copyOf(waiters.values());
            }
            if (failure != null && Results.reason(failure) instanceof DeniedException denial && !calls.tokens().awaitsRenewal(denial)) {
                waiting.forEach(waiter -> waiter.turn().completeExceptionally(denial));
            }
        }

        @Override
        public void connected(Optional<String> clusterId) {
            synchronized (ClaimQueues.this) {
                connected = true;
                streamCluster = clusterId;
            }
        }

        @Override
        public void disconnected(CanvassException reason) {
            synchronized (ClaimQueues.this) {
                connected = false;
            }
        }

        @Override
        public void initial(List<Entry> entries, long revision) {
            synchronized (ClaimQueues.this) {
                keys.clear();
                keys.addAll(inOrder(entries));
                cluster = streamCluster;
                signal(keys, cluster);
            }
        }

        @Override
        public void changed(long revision, List<Change> changes) {
            synchronized (ClaimQueues.this) {
                for (Change change : changes) {
                    if (change.value().isPresent()) {
                        keys.add(change.key());
                    } else {
                        keys.remove(change.key());
                    }
                }
                signal(keys, cluster);
            }
        }

        /** Reads the queue, which shows whether the watch's failure is permanent. */
        @Override
        public void ended(CanvassException reason) {
            synchronized (ClaimQueues.this) {
                read();
            }
        }
    }
}
