package io.canvass.kv.service.streams;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.canvass.kv.service.ReadBarrier;
import io.canvass.kv.service.Refusal;
import io.canvass.kv.service.Wait;
import io.canvass.kv.service.streams.StreamEvents.Goodbye;
import io.canvass.kv.store.model.DamagedStateException;
import io.canvass.kv.watch.Delivery;
import io.canvass.kv.watch.WatchHub;
import io.canvass.raft.runtime.Host;

/** Sends a stream's progress events, and decides when it sleeps and when it ends. Not thread-safe. */
final class StreamMonitor {
    /** The interval between checks for a leader, and between attempts to read on an overloaded node. */
    private static final long LOOK_NANOS = Duration.ofSeconds(1).toNanos();
    private static final Optional<CompletableFuture<?>> AT_ONCE = Optional.of(CompletableFuture.completedFuture(true));

    final Host host;
    private final StreamEvents out;
    private final Watches.StreamOptions options;
    private final Wait wait;
    private final ReadBarrier reads;
    private final WatchHub hub;
    private final long leaderlessNanos;
    private long progressNanos;
    private long leaderSeenNanos;

    /** @param leaderless how long a stream that requires a leader continues without one */
    StreamMonitor(
            Host host, StreamEvents out, Watches.StreamOptions options, Wait wait, ReadBarrier reads, WatchHub hub,
            Duration leaderless) {
        this.host = host;
        this.out = out;
        this.options = options;
        this.wait = wait;
        this.reads = reads;
        this.hub = hub;
        this.leaderlessNanos = leaderless.toNanos();
        this.progressNanos = host.nanoTime();
        this.leaderSeenNanos = progressNanos;
    }

    /** Returns true, after telling the client, if the caller has lost its right. Check this before each event. */
    boolean isRevoked() throws IOException {
        if (wait.isAllowed()) {
            return false;
        }
        goodbye(Goodbye.REVOKED);
        return true;
    }

    /** Returns true, after telling the client, if the stream must end. */
    boolean mustEnd() throws IOException {
        Optional<Wait.End> end = wait.end();
        if (end.isPresent()) {
            switch (end.get()) {
                case CLIENT_LEFT -> {}
                case NODE_STOPS -> goodbye(Goodbye.SHUTDOWN);
                case NOT_A_MEMBER -> goodbye(Goodbye.REMOVED);
                case OUT_OF_SERVICE -> goodbye(Goodbye.OUT_OF_SERVICE);
                case RIGHT_LOST -> goodbye(Goodbye.REVOKED);
            }
            return true;
        }
        long now = host.nanoTime();
        if (!options.requireLeader() || !reads.view().leaderId().isEmpty()) {
            leaderSeenNanos = now;
        }
        if (now - leaderSeenNanos < leaderlessNanos) {
            return false;
        }
        goodbye(Goodbye.LEADER_LOST);
        return true;
    }

    /** @param revision the revision up to which all events have been written */
    void sendProgressIfDue(long revision) throws IOException {
        long now = host.nanoTime();
        if (now - progressNanos >= options.progressInterval().toNanos()) {
            progressNanos = now;
            out.progress(revision);
            out.flush();
        }
    }

    /** Sleeps until there is a change, or until a progress event or a check for a leader is due. */
    Optional<CompletableFuture<?>> sleep() throws IOException {
        out.flush();
        long nanos = progressNanos + options.progressInterval().toNanos() - host.nanoTime();
        return Optional.of(wait.sleep(options.requireLeader() ? Math.min(nanos, Math.min(LOOK_NANOS, leaderlessNanos)) : nanos));
    }

    /** Lets other streams take their turn. */
    Optional<CompletableFuture<?>> pause() throws IOException {
        out.flush();
        return AT_ONCE;
    }

    /**
     * Handles a failed read. It may be the first to notice a lost right or damage, which ends the stream as usual. An
     * overloaded node tries again later. Any other failure is thrown.
     */
    Optional<CompletableFuture<?>> failed(RuntimeException failure) throws IOException {
        if (failure instanceof DamagedStateException || Refusal.from(failure).filter(Refusal::isDenial).isPresent()) {
            goodbye(failure instanceof DamagedStateException ? Goodbye.DAMAGED : Goodbye.REVOKED);
            return Optional.empty();
        }
        if (Refusal.from(failure).filter(refusal -> refusal.kind() == Refusal.Kind.OVERLOADED).isEmpty()) {
            throw failure;
        }
        out.flush();
        return mustEnd() ? Optional.empty() : Optional.of(wait.sleep(LOOK_NANOS));
    }

    void countLagging() {
        hub.countLagging();
    }

    void goodbye(Delivery.End end) throws IOException {
        goodbye(end == Delivery.End.DAMAGED ? Goodbye.DAMAGED : Goodbye.SHUTDOWN);
    }

    private void goodbye(Goodbye reason) throws IOException {
        if (reason != Goodbye.SHUTDOWN && reason != Goodbye.DAMAGED) {
            hub.countGoodbye(reason);
        }
        out.goodbye(reason);
        out.flush();
    }
}
