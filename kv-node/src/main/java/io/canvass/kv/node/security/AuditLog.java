package io.canvass.kv.node.security;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Records changes and denied requests on this node. Each becomes a structured event of the logger {@value #LOGGER}, and
 * recent entries stay in memory. Tokens and values are never recorded. Thread-safe.
 */
public final class AuditLog {
    /** A separate logger, so that operators can route and retain audit events separately. */
    public static final String LOGGER = "canvass.audit";

    /** Longer paths are truncated. */
    static final int MAX_PATH_CHARACTERS = 1024;

    private static final Logger LOG = LoggerFactory.getLogger(LOGGER);

    private final int capacity;
    private final boolean writesToo;
    private final LongSupplier clockMillis;
    private final Deque<Entry> newest = new ArrayDeque<>();
    private final RefusalThrottle flood = new RefusalThrottle();
    private Secrets secrets = new Secrets(_ -> false);
    private Predicate<String> isName = _ -> false;
    private long sequence;
    private long dropped;

    /**
     * @param capacity the number of entries to keep in memory; positive
     * @param writesToo whether to record changes to keys, leases and locks, in addition to permission and cluster
     *     changes
     */
    public AuditLog(int capacity, boolean writesToo, LongSupplier clockMillis) {
        this.capacity = capacity;
        this.writesToo = writesToo;
        this.clockMillis = clockMillis;
    }

    public enum Event {
        CHANGED("changed"),
        REFUSED("refused");

        private final String word;

        Event(String word) {
            this.word = word;
        }

        public String word() {
            return word;
        }
    }

    /**
     * @param sequence counts from 1 at each start of the node
     * @param status the HTTP status, or 0 if it was not yet known
     * @param detail the reason for a denial; empty for a change
     */
    public record Entry(
            long sequence,
            long timeMillis,
            Event event,
            String principal,
            String remote,
            String method,
            String path,
            int status,
            String requestId,
            String detail,
            WrittenKeys.Summary written) {}

    /**
     * @param entries in ascending order
     * @param oldest the lowest sequence number in memory, or 0 if there is none
     * @param newest the highest sequence number, or 0 if there is none
     */
    public record Page(List<Entry> entries, long oldest, long newest) {
        public Page {
            entries = List.copyOf(entries);
        }
    }

    /** {@link Security} knows the cluster's secrets and names, but is created after its audit log. */
    synchronized void maskWith(Secrets known, Predicate<String> names) {
        secrets = known;
        isName = names;
    }

    public boolean tellsWrites() {
        return writesToo;
    }

    /** Denials above the rate limit of {@link RefusalThrottle} are combined into one entry. */
    void refused(Call call, String detail) {
        List<Entry> told;
        synchronized (this) {
            told = floodThatIsOver();
            if (flood.admits(call)) {
                told.add(keep(Event.REFUSED, call, 0, detail));
            } else {
                dropped++;
            }
        }
        told.forEach(AuditLog::tell);
    }

    /** Records the response to a request for a change. */
    public void changed(Call call, int status) {
        List<Entry> told;
        synchronized (this) {
            told = floodThatIsOver();
            told.add(keep(Event.CHANGED, call, status, ""));
        }
        told.forEach(AuditLog::tell);
    }

    /** The number of denials since startup that got no individual entry. */
    public synchronized long dropped() {
        return dropped;
    }

    private List<Entry> floodThatIsOver() {
        List<Entry> entries = new ArrayList<>();
        for (RefusalThrottle.Dropped flooded : flood.over(clockMillis.getAsLong())) {
            entries.add(keep(Event.REFUSED, flooded.last(), 0, "This is the last of " + flooded.count()
                    + " refusals within one second that were not logged individually."));
        }
        return entries;
    }

    private Entry keep(Event event, Call call, int status, String detail) {
        sequence++;
        // A change that succeeded had a real name, which may be deleted by now.
        UnaryOperator<String> mask = secrets.mask(call.path(), status / 100 == 2 ? _ -> true : isName);
        WrittenKeys.Summary written = call.written().summary();
        Entry entry = new Entry(
                sequence, clockMillis.getAsLong(), event, call.caller().name(), call.remote(), call.method(),
                shortened(mask.apply(call.path())), status, call.id(), mask.apply(detail),
                new WrittenKeys.Summary(
                        written.names().stream().map(mask).toList(), written.count(), written.revision()));
        if (newest.size() >= capacity) {
            newest.removeFirst();
        }
        newest.addLast(entry);
        return entry;
    }

    private static void tell(Entry entry) {
        String event = entry.event().word();
        LoggingEventBuilder line = LOG.atInfo()
                .addKeyValue("event", event)
                .addKeyValue("sequence", entry.sequence())
                .addKeyValue("principal", entry.principal())
                .addKeyValue("remote", entry.remote())
                .addKeyValue("method", entry.method())
                .addKeyValue("path", entry.path())
                .addKeyValue("status", entry.status())
                .addKeyValue("requestId", entry.requestId());
        String outcome = entry.event() == Event.REFUSED ? oneLine(entry.detail()) : Integer.toString(entry.status());
        WrittenKeys.Summary written = entry.written();
        if (written.count() > 0) {
            String keys = String.join(" ", written.names());
            long others = written.count() - written.names().size();
            line = line.addKeyValue("keys", keys).addKeyValue("keyCount", written.count());
            outcome += ", keys " + keys + (others > 0 ? " and " + others + " more" : "");
        }
        if (written.revision() > 0) {
            line = line.addKeyValue("revision", written.revision());
            outcome += ", revision " + written.revision();
        }
        line.log("{} {} {} by {} from {}: {}",
                event, entry.method(), entry.path(), entry.principal(), entry.remote(), outcome);
    }

    /** The path is still percent-encoded, so it cannot contain a line break. */
    private static String shortened(String path) {
        return path.length() <= MAX_PATH_CHARACTERS ? path : path.substring(0, MAX_PATH_CHARACTERS) + "…";
    }

    private static String oneLine(String text) {
        return text.replaceAll("\\p{Cntrl}", "?");
    }

    /** @param after the last sequence number that the caller has seen, or 0 to start at the oldest entry */
    public Page page(long after, int limit) {
        List<Entry> told;
        Page page;
        synchronized (this) {
            told = floodThatIsOver();
            page = kept(after, limit);
        }
        told.forEach(AuditLog::tell);
        return page;
    }

    private Page kept(long after, int limit) {
        List<Entry> entries = new ArrayList<>();
        for (Entry entry : newest) {
            if (entry.sequence() > after && entries.size() < limit) {
                entries.add(entry);
            }
        }
        return new Page(entries, newest.isEmpty() ? 0 : newest.getFirst().sequence(), sequence);
    }
}
