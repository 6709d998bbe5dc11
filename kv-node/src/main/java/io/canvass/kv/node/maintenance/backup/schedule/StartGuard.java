package io.canvass.kv.node.maintenance.backup.schedule;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

import io.canvass.kv.node.replication.Alarms;
import io.canvass.kv.store.model.EmptyStartState;
import io.canvass.proto.kv.v1.Alarm;

/**
 * Keeps clients away from a cluster that formed empty although its destination has {@link EarlierBackups}. The node
 * that finds them refuses at once, and tells the others through the log. Thread-safe, and does no I/O.
 *
 * <p>Only the destination that the cluster was formed with counts. So neither an upgrade nor a new destination stops a
 * running cluster. Writes do not count as a confirmation, because they may have come while the destination was down.
 */
final class StartGuard {
    /** How long clients are refused while the destination does not answer. */
    static final Duration LISTING_WAIT = Duration.ofSeconds(10);

    private static final String ADVICE = ". To get the data back, stop all nodes and run 'sudo canvass restore' on each"
            + " installed node, or 'kvctl restore' elsewhere. If the empty cluster is intended, run"
            + " 'kvctl alarms --confirm-empty'";

    private final EarlierBackups earlier;
    private final ScheduledBackups.Node node;
    private final InstantSource clock;
    private final Instant started;
    private volatile boolean awaitsListing;

    StartGuard(EarlierBackups earlier, ScheduledBackups.Node node, InstantSource clock) {
        this.earlier = earlier;
        this.node = node;
        this.clock = clock;
        started = clock.instant();
        awaitsListing = earlier.isFirstDestination() && !earlier.isListed() && earlier.isNew(started);
    }

    boolean awaitsListing() {
        // The clock may have been set back.
        if (awaitsListing && Duration.between(started, clock.instant()).abs().compareTo(LISTING_WAIT) >= 0) {
            awaitsListing = false;
        }
        return awaitsListing;
    }

    /** Call it when a listing has succeeded or failed. */
    void listingEnded() {
        awaitsListing = false;
        tellOtherNodes();
    }

    /** Call it again and again, because the write fails without a leader. */
    void tellOtherNodes() {
        if (hasFound() && node.emptyStart() == EmptyStartState.NONE) {
            node.holdEmptyStart();
        }
    }

    private boolean hasFound() {
        return earlier.isFirstDestination() && earlier.finding().isPresent();
    }

    /** See {@link ScheduledBackups#whyClientsAreRefused}. */
    Optional<String> refusal() {
        EmptyStartState state = node.emptyStart();
        if (state == EmptyStartState.CONFIRMED) {
            return Optional.empty();
        }
        // Read it first, because a listing stores its finding before it ends the wait.
        boolean waits = awaitsListing();
        if (state == EmptyStartState.HELD || hasFound()) {
            // Clients without a token get this too, so it does not name the destination.
            return Optional.of("The cluster started empty although it has backups with data (STARTED_EMPTY). It serves"
                    + " no client until an admin restores a backup, or runs 'kvctl alarms --confirm-empty'");
        }
        return waits ? Optional.of("The cluster is new, and the node looks for earlier backups") : Optional.empty();
    }

    Optional<Alarm> alarm() {
        Optional<String> finding = switch (node.emptyStart()) {
            case NONE -> earlier.finding();
            case HELD -> earlier.finding().or(() -> Optional.of("a node has found an earlier backup with data"));
            case CONFIRMED -> Optional.empty();
        };
        return finding.map(text -> Alarms.of("STARTED_EMPTY", "this cluster started empty, although " + text + ADVICE));
    }
}
