package io.canvass.kv.tools.migrate;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

import io.canvass.kv.tools.cli.Retries;
import io.canvass.proto.etcd.Event;
import io.canvass.proto.etcd.WatchCreateRequest;
import io.canvass.proto.etcd.WatchResponse;
import io.canvass.proto.kv.v1.MigratedKey;
import io.canvass.proto.kv.v1.MigrationState;
import io.canvass.proto.kv.v1.MigrationStep;

/** Applies etcd's events to a complete copy. Methods throw {@link EtcdConnection.Compacted} if events are lost. Not thread-safe. */
final class EtcdFollower {
    /** Events share a step if they arrive within this time, because each step costs a log entry and an audit entry. */
    private static final Duration GATHERING = Duration.ofMillis(250);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final EtcdSource source;
    private final MigrationTarget target;
    private final MigrationText text;
    private final Runnable caughtUp;
    /** How long a watch may send nothing although etcd is ahead. It grows, because a large revision can take long. */
    private Duration patience = Duration.ofSeconds(10);

    EtcdFollower(EtcdSource source, MigrationTarget target, MigrationText text, Runnable caughtUp) {
        this.source = source;
        this.target = target;
        this.text = text;
        this.caughtUp = caughtUp;
    }

    /** Follows up to etcd's current revision, and no further. */
    void catchUp() {
        follow(head(), WatchCreateRequest.newBuilder(), _ -> {});
    }

    /** Like {@link #catchUp()}, but first shows each event, with its previous value, to {@code check}. */
    void catchUp(Consumer<Event> check) {
        follow(head(), WatchCreateRequest.newBuilder().setPrevKv(true), check);
    }

    /** Ends only with an exception. */
    void keepFollowing() {
        follow(Long.MAX_VALUE, WatchCreateRequest.newBuilder(), _ -> {});
    }

    private long head() {
        return source.revisionFrom(target.state().getRevision());
    }

    private void follow(long goal, WatchCreateRequest.Builder request, Consumer<Event> check) {
        while (target.state().getRevision() < goal) {
            // The watch starts one revision early, because etcd before 3.5.16 omits the deletions at its compact revision.
            try (EtcdWatch watch = source.watch(request.setStartRevision(target.state().getRevision()))) {
                new Stream(watch, goal, check).run();
            }
        }
    }

    /** The events of one watch. */
    private final class Stream {
        private final EtcdWatch watch;
        private final long goal;
        private final Consumer<Event> check;
        private final MigrationState start = target.state();
        private final List<MigratedKey> gathered = new ArrayList<>();
        private long gatheredBytes;
        private long repeatedEvents;
        private long newest = start.getRevision();
        private long through = start.getRevision();
        private long heardNanos = System.nanoTime();
        private long checkedNanos = System.nanoTime();
        private long head;

        Stream(EtcdWatch watch, long goal, Consumer<Event> check) {
            this.watch = watch;
            this.goal = goal;
            this.check = check;
        }

        void run() {
            do {
                gather();
                send();
            } while (through < goal && !watch.isBroken() && isAlive());
            if (watch.isBroken()) {
                Retries.sleep(GATHERING);
            }
        }

        private void gather() {
            long endNanos = System.nanoTime() + GATHERING.toNanos();
            long leftNanos = GATHERING.toNanos();
            while (leftNanos > 0 && through < goal && gatheredBytes < target.stepBytes() && !watch.isBroken()) {
                Optional<WatchResponse> response = watch.next(Duration.ofNanos(leftNanos));
                response.ifPresent(this::add);
                leftNanos = endNanos - System.nanoTime();
            }
        }

        private void add(WatchResponse response) {
            heardNanos = System.nanoTime();
            for (Event event : response.getEventsList()) {
                long revision = event.getKv().getModRevision();
                if (revision > newest + 1) {
                    // The revisions between may have lost their events to a compaction.
                    source.requireUncompacted(newest);
                }
                if (revision > goal) {
                    through = goal;
                    return;
                }
                newest = Math.max(newest, revision);
                if (!isApplied(revision)) {
                    check.accept(event);
                    gathered.add(target.requireFits(EtcdSource.migrated(event.getKv())));
                    gatheredBytes += gathered.getLast().getSerializedSize();
                }
            }
            if (!response.getFragment() && response.getEventsCount() > 0) {
                through = newest;
            }
        }

        private boolean isApplied(long revision) {
            return revision <= start.getRevision() || (revision == start.getOpenRevision() && repeatedEvents++ < start.getOpenEvents());
        }

        private void send() {
            if (gathered.isEmpty() && through <= target.state().getRevision()) {
                return;
            }
            List<List<MigratedKey>> parts = target.parts(gathered);
            for (int i = 0; i < parts.size(); i++) {
                target.apply(MigrationStep.newBuilder().setFollow(MigrationStep.Follow.newBuilder()
                        .addAllEvent(parts.get(i))
                        .setThrough(i == parts.size() - 1 ? through : 0)));
            }
            gathered.clear();
            gatheredBytes = 0;
            heardNanos = System.nanoTime();
        }

        /** Shows the lag, and notices a takeover or a watch that hangs. */
        private boolean isAlive() {
            if (System.nanoTime() - checkedNanos < CHECK_INTERVAL.toNanos()) {
                return true;
            }
            long revision = target.refresh().getRevision();
            if (head != 0 && revision >= head) {
                caughtUp.run();
                heardNanos = System.nanoTime();
            }
            head = head();
            text.progress("Following etcd at revision " + revision + ", " + (head - revision) + " revisions behind.");
            checkedNanos = System.nanoTime();
            if (checkedNanos - heardNanos < patience.toNanos()) {
                return true;
            }
            patience = patience.multipliedBy(2);
            return false;
        }
    }
}
