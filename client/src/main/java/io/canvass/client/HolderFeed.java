package io.canvass.client;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reports the holder of a lock, or its {@link LeaderValue}. The stream shows one node's state, which may be older than what was already reported. An event
 * therefore only causes a linearizable read. Nothing depends on a revision, so the watch also follows a replaced cluster.
 */
final class HolderFeed implements Feed {
    private static final long RETRY_MILLIS = 500;

    private final String path;
    private final Function<JsonObject, Optional<String>> identity;
    private final Supplier<Reading> read;
    private final HolderListener listener;
    private final AtomicBoolean readDue = new AtomicBoolean();
    private long revision = UNKNOWN;
    private volatile boolean begun;
    // Used only by the watch's deliveries.
    private Reading reported = new Reading(Optional.empty(), Optional.empty());
    private boolean retrying;

    /** @param value what the listener gets */
    record Reading(Optional<String> holder, Optional<String> value) {}

    /** @param identity converts the holder in an event to the {@code holder} of a {@link Reading} */
    HolderFeed(String path, Function<JsonObject, Optional<String>> identity, Supplier<Reading> read, HolderListener listener) {
        this.path = path;
        this.identity = identity;
        this.read = read;
        this.listener = listener;
    }

    /** Receives the watch's own events. */
    WatchListener lifecycle() {
        return new WatchListener() {
            @Override
            public void changed(long at, List<Change> changes) {}

            @Override
            public void ended(CanvassException reason) {
                listener.ended(reason);
            }
        };
    }

    @Override
    public Request request() {
        return Request.of("GET", path + "/watch");
    }

    @Override
    public void accepted(Optional<String> cluster) {}

    @Override
    public void take(String kind, JsonObject event, Watch watch) {
        if (kind.equals("change")) {
            revision = event.number("revision");
            Optional<String> shown = event.object("holder").flatMap(identity);
            watch.deliver(() -> {
                if (!retrying && !(begun && shown.equals(reported.holder()))) {
                    report(watch);
                }
            });
        }
    }

    /** For a value that has changed under the same holder. One read serves all changes before it. */
    void readAgain(Watch watch) {
        if (!readDue.getAndSet(true)) {
            watch.deliver(() -> {
                readDue.set(false);
                if (!retrying) {
                    report(watch);
                }
            });
        }
    }

    private void report(Watch watch) {
        Reading reading;
        try {
            reading = read.get();
            retrying = false;
        } catch (CanvassException e) {
            // After a refused token, the watch's next request decides whether it ends.
            retrying = e instanceof UnavailableException || e.getCause() instanceof ForeignResponseException
                    || (begun && Tokens.isCauseOf(e));
            if (!retrying) {
                throw e;
            }
            watch.deliverAfter(RETRY_MILLIS, () -> report(watch));
            return;
        }
        if (!begun || !reading.value().equals(reported.value())) {
            listener.changed(reading.value());
        }
        reported = reading;
        begun = true;
        watch.begin();
    }

    @Override
    public boolean isLoading() {
        return false;
    }

    @Override
    public boolean hasBegun() {
        return begun;
    }

    @Override
    public void recover(CanvassException refusal) {
        throw refusal;
    }

    @Override
    public long revision() {
        return revision;
    }
}
