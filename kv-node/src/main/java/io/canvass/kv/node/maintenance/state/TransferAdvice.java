package io.canvass.kv.node.maintenance.state;

import java.time.Duration;
import java.util.function.LongSupplier;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once of each limit that a growing state is about to reach when it is moved. The limits would otherwise show
 * only when an operator needs a backup or a new node. One thread calls {@link #check}.
 */
final class TransferAdvice {
    private static final Logger LOG = LoggerFactory.getLogger(TransferAdvice.class);
    /** About the speed at which a new node gets the state on two cores, with its verification. */
    private static final long USUAL_BYTES_PER_SECOND = 80L << 20;
    /** A shorter burst of writes says little about those during a transfer. */
    private static final Duration MIN_WINDOW = Duration.ofMinutes(1);

    private final Limits limits;
    private final LongSupplier stateBytes;
    private final LongSupplier writtenBytes;
    private final LongSupplier clock;
    private long windowStartNanos;
    private long writtenAtStart;
    private boolean warnedOfVerifying;
    private boolean warnedOfHolding;

    /** @param bytesPerSecond the rate limit of a snapshot for a peer; 0 for none */
    record Limits(long maxVerifyBytes, long holdBytes, long bytesPerSecond) {}

    /** @param writtenBytes the size of all log entries so far */
    TransferAdvice(Limits limits, LongSupplier stateBytes, LongSupplier writtenBytes, LongSupplier clock) {
        this.limits = limits;
        this.stateBytes = stateBytes;
        this.writtenBytes = writtenBytes;
        this.clock = clock;
        beginWindow();
    }

    private void beginWindow() {
        windowStartNanos = clock.getAsLong();
        writtenAtStart = writtenBytes.getAsLong();
    }

    void check() {
        long state = stateBytes.getAsLong();
        if (!warnedOfVerifying && state > limits.maxVerifyBytes() / 4 * 3) {
            warnedOfVerifying = true;
            LOG.warn("The state has {} MiB, and this node verifies snapshots of up to {} MiB. Raise"
                    + " kv.backup.max-verify-size, or verify them with kvctl (docs/operate/sizing.md)",
                    state >> 20, limits.maxVerifyBytes() >> 20);
        }
        long rate = limits.bytesPerSecond() == 0 ? Long.MAX_VALUE : limits.bytesPerSecond();
        long transferSeconds = state / Math.min(rate, USUAL_BYTES_PER_SECOND);
        long windowSeconds = Duration.ofNanos(clock.getAsLong() - windowStartNanos).toSeconds();
        if (windowSeconds >= Math.max(transferSeconds, MIN_WINDOW.toSeconds())) {
            double bytesPerSecond = (double) (writtenBytes.getAsLong() - writtenAtStart) / windowSeconds;
            checkHolding(transferSeconds, (long) (bytesPerSecond * transferSeconds));
            beginWindow();
        }
    }

    private void checkHolding(long transferSeconds, long neededBytes) {
        if (!warnedOfHolding && neededBytes > limits.holdBytes() / 2) {
            warnedOfHolding = true;
            LOG.warn("A new node would need about {} s to get the state, and clients write {} MiB in that time. Beyond"
                    + " {} MiB, it could not catch up. Raise kv.raft.log.hold-size (docs/operate/sizing.md)",
                    transferSeconds, neededBytes >> 20, limits.holdBytes() >> 20);
        }
    }
}
