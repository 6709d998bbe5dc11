package io.canvass.kv.simulation;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

import io.canvass.kv.assembly.Node;
import io.canvass.kv.service.Admitted;
import io.canvass.kv.service.Client;
import io.canvass.kv.service.Consistency;
import io.canvass.kv.service.Refusal;
import io.canvass.kv.service.Wait;
import io.canvass.kv.service.streams.StreamEvents;
import io.canvass.kv.service.streams.WatcherStream;
import io.canvass.kv.service.streams.Watches;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.kv.watch.Delivery;
import io.canvass.kv.watch.Watcher;
import io.canvass.raft.core.Bytes;

/**
 * Watches all keys, and resumes on another node when its stream ends or falls silent, as the Java client does. Checks
 * guarantee 4, and that events arrive in time unless a majority is faulty.
 */
final class WatchClient extends SimulatedClient {
    static final Duration PROGRESS = Duration.ofSeconds(1);

    private static final Duration SILENCE = PROGRESS.multipliedBy(3);
    /** A node that cannot serve sheds its clients within about 12 s. With five voters, the next node can be faulty too. */
    private static final Duration LATEST = Duration.ofSeconds(25);
    private static final KeySpan KEYS = KeySpan.prefix(Bytes.ofUtf8("k/"));

    private final boolean multiplexed;
    private long next = 1;
    private long lastWhenRecovering = -1;

    /** @param multiplexed whether it uses the streams of the etcd API */
    WatchClient(NodeRun world, int home, boolean multiplexed) {
        super(world, multiplexed ? "etcd-watch" : "watch", home);
        this.multiplexed = multiplexed;
    }

    @Override
    void act() {
        long begun = run.now();
        long leaveNanos = begun + random.nextLong(Duration.ofSeconds(multiplexed ? 8 : 120).toNanos());
        Feed feed = new Feed();
        CompletableFuture<?> stream = send(feed, multiplexed ? feed::ofEtcd : feed::ofHttp);
        while (!stream.isDone() && run.now() < leaveNanos && run.now() - feed.heardNanos < SILENCE.toNanos()) {
            pause(PROGRESS.dividedBy(2));
        }
        feed.left = true;
        run.trace("watch", () -> "leaves n" + server + " before revision " + next + ": " + feed.end);
        if (run.now() < leaveNanos && !feed.end.equals(Feed.COMPACTED)) {
            cluster.count("watch ended by its node");
            // A stream may be silent while it waits for a leader, or in etcd's API for its next progress.
            Checks.require(!stream.isDone() || !cluster.isSoundSince(server, begun), "WatchesStay", () -> "n" + server + " ended a watch: "
                    + (stream.isCompletedExceptionally() ? stream.exceptionNow().getMessage() : feed.end));
            server = (server + 1) % run.servers();
        }
    }

    @Override
    void checkTimes() {
        history.from(next).filter(_ -> world.hasSoundMajority()).ifPresent(oldest -> Checks.require(
                run.now() - oldest.atNanos() < LATEST.toNanos(), "WatchesKeepUp",
                () -> "a watcher on n" + server + " has waited " + LATEST + " for revision " + oldest.number()));
    }

    @Override
    Optional<String> missing(long sinceNanos) {
        lastWhenRecovering = lastWhenRecovering < 0 ? history.last() : lastWhenRecovering;
        return history.from(next).filter(oldest -> oldest.number() <= lastWhenRecovering)
                .map(oldest -> "a watcher lacks revision " + oldest.number());
    }

    /** One stream. Its methods run on the node. */
    private final class Feed implements StreamEvents.OfKeys, Client {
        static final String COMPACTED = "compacted";

        long heardNanos = run.now();
        String end = "silence";
        boolean left;

        boolean ofHttp(Node node, Admitted request) throws IOException {
            node.services.watches.requireInService();
            node.services.reads.awaitFreshness(Consistency.LOCAL);
            Watches.KeyWatch wanted = new Watches.KeyWatch(KEYS, OptionalLong.of(next), false, KvQueries.Previous.WITHOUT,
                    Watcher.Kind.ALL, new Watches.StreamOptions(PROGRESS, true));
            try {
                follow(node.services.watches.open(wanted).start().apply(this), request);
            } catch (Refusal e) {
                if (e.kind() != Refusal.Kind.REVISION_COMPACTED) {
                    throw e;
                }
                compacted(node.store.compactRevision());
            }
            return true;
        }

        boolean ofEtcd(Node node, Admitted request) {
            Wait wait = node.services.waits.begin();
            WatcherStream stream = node.services.watcherStreams.open(wait::wake);
            stream.add(1, new Watcher.Options(KEYS, OptionalLong.of(next), Watcher.Kind.ALL, KvQueries.Previous.WITHOUT,
                    Watcher.Large.IN_PARTS, Watcher.Idle.PROGRESS), 0);
            while (wait.end().isEmpty()) {
                switch (stream.poll()) {
                    case Delivery.Events events -> events.revisions().forEach(this::change);
                    case Delivery.Progress progress -> progress(progress.revision());
                    case Delivery.Idle _ -> await(wait.sleep(), request);
                    case Delivery.Again _ -> await(CompletableFuture.completedFuture(true), request);
                    case Delivery.Compacted compacted -> {
                        compacted(compacted.compactRevision());
                        return true;
                    }
                    case Delivery other -> {
                        end = other.toString();
                        return true;
                    }
                }
            }
            end = String.valueOf(wait.end());
            return true;
        }

        @Override
        public void change(KvQueries.RevisionChanges revision) {
            if (!left) {
                Optional<History.Revision> due = history.from(next);
                Checks.require(due.filter(one -> one.number() == revision.revision() && one.changes().equals(revision.changes()))
                        .isPresent(), "EachRevisionOnce", () -> "a watcher got " + revision + " instead of " + due);
                cluster.count("event");
                passed(revision.revision());
            }
        }

        @Override
        public void progress(long revision) {
            if (!left) {
                Checks.require(history.from(next).filter(due -> due.number() <= revision).isEmpty(), "EachRevisionOnce",
                        () -> "a watcher that needs revision " + next + " was told that it has all up to " + revision);
                passed(revision);
            }
        }

        @Override
        public void compacted(long compactRevision) {
            if (!left) {
                Checks.require(compactRevision >= next, "EachRevisionOnce",
                        () -> "a watcher at revision " + next + " was ended by the compaction of " + compactRevision);
                cluster.count("watch overtaken by a compaction");
                end = COMPACTED;
                passed(compactRevision);
            }
        }

        private void passed(long revision) {
            next = Math.max(next, revision + 1);
            heardNanos = run.now();
        }

        @Override
        public void goodbye(Goodbye reason) {
            end = reason.name();
        }

        @Override
        public boolean isGone() {
            return left;
        }

        @Override
        public void item(StoredValue entry) {
            throw new IllegalStateException("The watcher did not ask for the existing keys");
        }

        @Override
        public void synced(long revision) {}

        @Override
        public void flush() {}

        @Override
        public void disconnectIfBlocked(Duration silence) {}
    }
}
