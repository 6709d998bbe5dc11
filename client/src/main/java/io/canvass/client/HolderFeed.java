package io.canvass.client;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reports the holder of a lock. The stream shows one node's state, which may be older than what was already reported. An event
 * therefore only causes a linearizable read. Nothing depends on a revision, so the watch also follows a replaced cluster.
 */
final class HolderFeed implements Feed {
    private final String path;
    private final String member;
    private final Supplier<Optional<String>> read;
    private final HolderListener listener;
    private Optional<String> reported = Optional.empty();
    private boolean begun;
    private volatile long revision = UNKNOWN;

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
    public void accepted(Optional<String> cluster) throws IOException {
        report();
    }

    @Override
    public void take(String kind, JsonObject event) throws IOException {
        if (kind.equals("change")) {
            if (!event.object("holder").flatMap(holder -> holder.string(member)).equals(reported)) {
                report();
            }
            revision = event.number("revision");
        }
    }

    private void report() throws IOException {
        Optional<String> holder;
        try {
            holder = read.get();
        } catch (CanvassException e) {
            // After a refused token, the watch's next request decides whether it ends.
            if (e instanceof UnavailableException || e.getCause() instanceof ForeignResponseException
                    || (begun && Tokens.isCauseOf(e))) {
                throw new IOException(e);
            }
            throw e;
        }
        if (!begun || !holder.equals(reported)) {
            listener.changed(holder);
        }
        reported = holder;
        begun = true;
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
