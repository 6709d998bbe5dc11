package io.canvass.client;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reports the holder of a lock. The stream shows one node's state, which may be older than what was already reported. An event
 * therefore only causes a linearizable read. Nothing depends on a revision, so the watch also follows a replaced cluster.
 */
final class HolderFeed implements Feed {
    private static final long RETRY_MILLIS = 500;

    private final String path;
    private final String member;
    private final Supplier<Optional<String>> read;
    private final HolderListener listener;
    private long revision = UNKNOWN;
    private volatile boolean begun;
    // Used only by the watch's deliveries.
    private Optional<String> reported = Optional.empty();
    private boolean retrying;

    /** @param member the field that names the holder */
    HolderFeed(String path, String member, Supplier<Optional<String>> read, HolderListener listener) {
        this.path = path;
        this.member = member;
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
            Optional<String> shown = event.object("holder").flatMap(holder -> holder.string(member));
            watch.deliver(() -> {
                if (!retrying && !(begun && shown.equals(reported))) {
                    report(watch);
                }
            });
        }
    }

    private void report(Watch watch) {
        Optional<String> holder;
        try {
            holder = read.get();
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
        if (!begun || !holder.equals(reported)) {
            listener.changed(holder);
        }
        reported = holder;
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
