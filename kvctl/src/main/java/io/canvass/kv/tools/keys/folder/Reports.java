package io.canvass.kv.tools.keys.folder;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.Change;
import io.canvass.client.Entry;
import io.canvass.client.Page;
import io.canvass.client.Watch;
import io.canvass.client.WatchListener;
import io.canvass.client.WatchTarget;
import io.canvass.raft.core.Bytes;
import tools.jackson.databind.JsonNode;

/**
 * The reports about one folder. Each principal has a limited share of the heap, so that a flood of its reports does
 * not stop another team's command. Thread-safe.
 */
final class Reports implements WatchListener {
    static final String INCOMPLETE = "Too many reports, so some are left out, of";

    private static final int MAX_REPORTS = 50_000;
    private static final int MAX_BYTES = 8 << 20;
    /** The name of the empty key that the starter writes when the store has refused a report. */
    private static final String REFUSED = "refused";

    private final CanvassClient client;
    private final String folder;
    private final long revision;
    private volatile boolean connected;
    // Guarded by this.
    /** By key. It also keeps the last report of an instance whose key is gone. */
    private final Map<String, Instance> instances = new TreeMap<>();
    private final Map<String, Share> shares = new HashMap<>();
    private final Set<String> incomplete = new TreeSet<>();

    record Instance(Report report, boolean gone) {
        String name() {
            return report.name();
        }

        boolean starting() {
            return report.isStarting();
        }
    }

    /** The instances of an application write equal values, so each value is kept once. */
    private static final class Share {
        final Map<Bytes, JsonNode> values = new HashMap<>();
        int reports;
        long bytes;
    }

    Reports(CanvassClient client, String folder) {
        this.client = client;
        this.folder = folder;
        Optional<String> cursor = Optional.empty();
        Page page;
        do {
            page = StoredFiles.page(client, Report.prefix(folder), cursor);
            page.entries().forEach(entry -> take(entry.key(), Optional.of(entry)));
            cursor = page.next();
        } while (cursor.isPresent());
        revision = page.revision();
    }

    /** Keeps the reports up to date until the watch is closed. */
    Watch follow() {
        return client.watch(WatchTarget.prefix(Report.prefix(folder)).after(revision), this);
    }

    boolean isCurrent() {
        return connected;
    }

    /** In the order of their keys. */
    synchronized List<Instance> instances() {
        return List.copyOf(instances.values());
    }

    /** The principals with reports that the store has refused, or that are beyond their share. */
    synchronized List<String> incomplete() {
        return List.copyOf(incomplete);
    }

    private synchronized void take(String key, Optional<Entry> value) {
        value.filter(entry -> entry.lease().isPresent()).ifPresentOrElse(this::add,
                () -> instances.computeIfPresent(key, (_, last) -> new Instance(last.report(), true)));
    }

    /** A known instance whose new report does not fit keeps its old one, so it counts as silent. */
    private void add(Entry entry) {
        String name = entry.key().substring(Report.prefix(folder).length());
        int slash = name.indexOf('/');
        String id = name.substring(0, Math.max(0, slash));
        String principal = Report.principal(id);
        String instance = name.substring(slash + 1);
        Share share = shares.computeIfAbsent(id, _ -> new Share());
        Bytes value = Bytes.wrap(entry.value());
        boolean known = instances.containsKey(entry.key());
        int reports = share.reports + (known ? 0 : 1);
        long bytes = share.bytes + (known ? 0 : name.length()) + (share.values.containsKey(value) ? 0 : value.size());
        if (instance.equals(REFUSED) || reports > MAX_REPORTS || bytes > MAX_BYTES) {
            incomplete.add(principal.isEmpty() ? "the instances without a token" : principal);
            return;
        }
        share.reports = reports;
        share.bytes = bytes;
        JsonNode json = share.values.computeIfAbsent(value, _ -> Report.parse(folder, value.array()));
        instances.put(entry.key(), new Instance(new Report(instance, principal, entry.revision(), json), false));
    }

    @Override
    public synchronized void changed(long at, List<Change> changes) {
        changes.forEach(change -> take(change.key(), change.value()));
    }

    @Override
    public void connected(Optional<String> clusterId) {
        connected = true;
    }

    @Override
    public void disconnected(CanvassException reason) {
        connected = false;
    }

    @Override
    public void ended(CanvassException reason) {
        connected = false;
    }
}
