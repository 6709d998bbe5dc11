package io.canvass.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reports the changes of keys. Its position is a revision of one cluster. A stream that replaces another one may begin
 * before that position.
 */
final class KeyFeed implements Feed {
    private final WatchTarget target;
    private final WatchListener listener;
    private final List<Entry> initial = new ArrayList<>();
    /** Collects the changes of a large revision, which arrive in several events. */
    private final List<Change> parts = new ArrayList<>();
    private final List<Entry> previous = new ArrayList<>();
    /** The last revision that has arrived completely. */
    private long revision;
    private Optional<String> cluster;
    private volatile boolean begun;

    /** @param current the cluster that answered the client last */
    KeyFeed(WatchTarget target, WatchListener listener, Optional<String> current) {
        this.target = target;
        this.listener = listener;
        this.revision = target.revision();
        this.cluster = revision == UNKNOWN ? target.cluster() : target.cluster().or(() -> current);
    }

    @Override
    public Request request() {
        Request request = target.request().expecting(cluster);
        if (revision != UNKNOWN) {
            return request.query("from-revision", revision + 1);
        }
        return target.hasInitial() ? request.query("initial", "true") : request;
    }

    @Override
    public void accepted(Optional<String> answering) {
        if (cluster.isPresent() && answering.isPresent() && !cluster.equals(answering)) {
            // The node would have refused the request, so a proxy has dropped the header with the expected cluster.
            throw changed();
        }
        if (answering.isPresent()) {
            cluster = answering;
        }
        initial.clear();
        parts.clear();
        previous.clear();
    }

    private static CanvassException changed() {
        return new CanvassException(
                CanvassException.CLUSTER_CHANGED,
                "The cluster was replaced, restored or recovered, so the watch's revision is void. Read the keys again.",
                CanvassException.Outcome.NOT_APPLIED,
                null);
    }

    @Override
    public void take(String kind, JsonObject event, Watch watch) {
        long at = event.number("revision");
        switch (kind) {
            case "connected" -> {
                if (revision != UNKNOWN || !target.hasInitial()) {
                    revision = event.has("revision") ? Math.max(at, revision) : revision;
                    begun = true;
                }
            }
            case "item" -> initial.add(Entry.of(event, at));
            case "synced" -> {
                List<Entry> entries = List.copyOf(initial);
                watch.deliver(() -> listener.initial(entries, at));
                initial.clear();
                revision = at;
                begun = true;
            }
            case "change" -> change(at, event, watch);
            case "progress" -> revision = Math.max(at, revision);
            case "compacted" -> throw new RevisionCompactedException(
                    "revision-compacted",
                    "The changes after revision " + revision + " have been compacted and are no longer available",
                    event.number("compactRevision"));
            default -> {
                // Ignore event types from newer servers.
            }
        }
    }

    private void change(long at, JsonObject event, Watch watch) {
        if (at <= revision) {
            return;
        }
        for (JsonObject change : event.objects("changes")) {
            parts.add(Change.of(change, at));
            change.object("prev").ifPresent(entry -> previous.add(Entry.of(entry, 0)));
        }
        if (!event.isTrue("more")) {
            if (!previous.isEmpty()) {
                List<Entry> replaced = List.copyOf(previous);
                watch.deliver(() -> listener.previous(at, replaced));
                previous.clear();
            }
            List<Change> changes = List.copyOf(parts);
            watch.deliver(() -> listener.changed(at, changes));
            parts.clear();
            revision = at;
        }
    }

    @Override
    public boolean isLoading() {
        return (revision == UNKNOWN && target.hasInitial()) || !parts.isEmpty();
    }

    @Override
    public boolean hasBegun() {
        return begun;
    }

    @Override
    public void recover(CanvassException refusal) {
        // A new cluster may have no ID, or the old one. It is then recognized by lacking a revision that the watch has
        // already seen.
        boolean replaced = refusal.type().equals(CanvassException.CLUSTER_CHANGED) || (begun && refusal.type().equals("revision-in-future"));
        if (target.hasInitial() && replaced && (begun || target.cluster().isEmpty())) {
            cluster = Optional.empty();
        } else if (replaced) {
            throw begun ? changed() : refusal;
        } else if (!target.hasInitial() || !(refusal instanceof RevisionCompactedException)) {
            throw refusal;
        }
        revision = UNKNOWN;
    }

    @Override
    public long revision() {
        return revision;
    }
}
