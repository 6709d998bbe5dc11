package io.canvass.kv.node.service.streams;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.canvass.kv.node.service.Refusal;
import io.canvass.kv.node.service.Wait;
import io.canvass.kv.node.service.Waiting;
import io.canvass.kv.node.service.streams.StreamEvents.Goodbye;
import io.canvass.kv.node.watch.Delivery;
import io.canvass.kv.store.model.DamagedStateException;

/**
 * A stream of {@code /v1}. Its watches take turns to write to it. The end of one watch ends the stream. Not thread-safe.
 */
public final class StreamMonitor implements Waiting {
    /** A write that fails after this time was blocked, because the client did not read. A disconnect is faster. */
    private static final long BLOCKED_NANOS = Duration.ofSeconds(1).toNanos();
    private static final Optional<CompletableFuture<?>> AT_ONCE = Optional.of(CompletableFuture.completedFuture(true));

    final StreamDriver driver;
    private final Watches watches;
    private final Watches.StreamOptions options;
    private final List<Source> sources = new ArrayList<>(1);
    private int turn;
    private boolean owesProgress;
    private volatile long leaderSeenNanos;
    /** Used while the watches are opened. */
    boolean lacksLeader;

    enum Step {
        MORE,
        IDLE,
        OVERLOADED,
        END
    }

    /** One watch of the stream. */
    interface Source {
        StreamEvents out();

        /** Sends a limited part of what is due. */
        Step step() throws IOException;

        /** Reports the revision up to which all events have been written, if there is one. */
        void sendProgress(boolean behind) throws IOException;
    }

    StreamMonitor(Watches watches, StreamDriver driver, Watches.StreamOptions options) {
        this.watches = watches;
        this.driver = driver;
        this.options = options;
        this.leaderSeenNanos = watches.host.nanoTime();
        driver.beginInterval();
        driver.wait.wakeWhen(() -> hasLostLeader() || driver.isDue());
    }

    /**
     * Sends a progress event with {@code behind} false once the watches have caught up. A client may then replace its
     * stream.
     */
    public void reportCatchUp() {
        owesProgress = true;
    }

    void add(Source source) {
        sources.add(source);
    }

    @Override
    public Optional<CompletableFuture<?>> advance() throws IOException {
        long beganNanos = watches.host.nanoTime();
        try {
            return sources.isEmpty() ? Optional.empty() : takeTurns();
        } catch (IOException e) {
            if (watches.host.nanoTime() - beganNanos >= BLOCKED_NANOS) {
                watches.hub.countLagging();
            }
            throw e;
        }
    }

    private Optional<CompletableFuture<?>> takeTurns() throws IOException {
        Set<Step> steps = EnumSet.noneOf(Step.class);
        for (int i = 0; i < sources.size() && !steps.contains(Step.MORE) && !steps.contains(Step.END); i++) {
            steps.add(step(sources.get(turn)));
            turn = (turn + 1) % sources.size();
        }
        if (steps.contains(Step.END) || mustEnd()) {
            out().flush();
            return Optional.empty();
        }
        boolean caughtUp = owesProgress && !steps.contains(Step.MORE);
        if (!steps.contains(Step.OVERLOADED) && (caughtUp || driver.isProgressDue())) {
            owesProgress &= !caughtUp;
            sendProgress();
        }
        out().flush();
        return steps.contains(Step.MORE) ? AT_ONCE : Optional.of(driver.wait.sleep());
    }

    /** A failed read may be the first to notice a lost right or damage, which ends the stream as usual. */
    private Step step(Source source) throws IOException {
        try {
            return source.step();
        } catch (DamagedStateException e) {
            return goodbye(Goodbye.DAMAGED);
        } catch (RuntimeException e) {
            if (Refusal.from(e).filter(Refusal::isDenial).isPresent()) {
                return goodbye(Goodbye.REVOKED);
            }
            driver.retryAfter(e);
            return Step.OVERLOADED;
        }
    }

    private StreamEvents out() {
        return sources.getFirst().out();
    }

    /** Returns true, after telling the client, if the caller has lost a right. Check this before each event. */
    boolean isRevoked() throws IOException {
        if (driver.isAllowed()) {
            return false;
        }
        goodbye(Goodbye.REVOKED);
        return true;
    }

    /** Returns true, after telling the client, if the stream must end. */
    private boolean mustEnd() throws IOException {
        if (!watches.waits.isStopping() && isRevoked()) {
            return true;
        }
        Optional<Wait.End> end = driver.wait.end();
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
        if (hasLostLeader()) {
            goodbye(Goodbye.LEADER_LOST);
            return true;
        }
        return false;
    }

    private boolean hasLostLeader() {
        long now = watches.host.nanoTime();
        if (!options.requireLeader() || !watches.reads.view().leaderId().isEmpty()) {
            leaderSeenNanos = now;
        }
        return now - leaderSeenNanos >= watches.leaderlessNanos;
    }

    private void sendProgress() throws IOException {
        driver.beginInterval();
        for (Source source : sources) {
            source.sendProgress(owesProgress);
        }
    }

    /**
     * Ends the stream because of a compaction. If the stream had caught up, its other watches first get a progress
     * event, because the compaction may have passed their last reported revisions.
     */
    Step compacted(StreamEvents.OfKeys out, long compactRevision) throws IOException {
        if (sources.size() > 1 && !owesProgress) {
            sendProgress();
        }
        out.compacted(compactRevision);
        return Step.END;
    }

    Step goodbye(Delivery.End end) throws IOException {
        return goodbye(end == Delivery.End.DAMAGED ? Goodbye.DAMAGED : Goodbye.SHUTDOWN);
    }

    private Step goodbye(Goodbye reason) throws IOException {
        if (reason != Goodbye.SHUTDOWN && reason != Goodbye.DAMAGED) {
            watches.hub.countGoodbye(reason);
        }
        out().goodbye(reason);
        return Step.END;
    }
}
