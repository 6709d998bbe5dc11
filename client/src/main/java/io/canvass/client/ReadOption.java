package io.canvass.client;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * An option of a read. Without options, a read sees every write that was acknowledged earlier. A read fails with the type
 * {@code invalid-request} if an option does not apply to it. If an option is given twice, the last one counts.
 */
public final class ReadOption {
    private static final String CONSISTENCY = "consistency";
    private static final String LIMIT = "limit";
    /** The most items on one of the server's pages. */
    static final int MAX_PAGE = 1000;

    private final Map<String, Object> parameters;

    private ReadOption(Map<String, Object> parameters) {
        this.parameters = parameters;
    }

    /** Reads one node's own state, which may be stale. It works without a leader. */
    public static ReadOption local() {
        return new ReadOption(Map.of(CONSISTENCY, "local"));
    }

    /** A {@link #local} read at a node that has heard from the leader within this time. */
    public static ReadOption maxStaleness(Duration staleness) {
        return new ReadOption(Map.of(CONSISTENCY, "local", "max-staleness", Durations.text(staleness)));
    }

    /** A {@link #local} read at a node with at most this many unapplied log entries. Combine it with {@link #maxStaleness}. */
    public static ReadOption maxLag(long entries) {
        return new ReadOption(Map.of(CONSISTENCY, "local", "max-lag", entries));
    }

    /** Relies on the leader's lease instead of a round of heartbeats. The nodes need {@code kv.read.lease.enabled}. */
    public static ReadOption leaderLease() {
        return new ReadOption(Map.of(CONSISTENCY, "lease"));
    }

    /** Waits until the node has this revision. With {@link #local}, it lets a caller read its own write. */
    public static ReadOption minRevision(long revision) {
        return new ReadOption(Map.of("min-revision", revision));
    }

    /** Reads the store as it was at this revision. Fails with a {@link RevisionCompactedException} if it is too old. */
    public static ReadOption atRevision(long revision) {
        return new ReadOption(Map.of("revision", revision));
    }

    /** For a history: only the versions before this revision. */
    public static ReadOption before(long revision) {
        return new ReadOption(Map.of("before", revision));
    }

    /** For a range: descending order. */
    public static ReadOption reverse() {
        return new ReadOption(Map.of("reverse", true));
    }

    /** For a range: the entries have empty values. */
    public static ReadOption keysOnly() {
        return new ReadOption(Map.of("keys-only", true));
    }

    /** For a range or a folder: like {@link #keysOnly}, but {@link Entry#size} is the length of the value. */
    public static ReadOption sizes() {
        return new ReadOption(Map.of("sizes", true));
    }

    /** For a range or a folder: begins after this key or folder, in the order of the read. */
    public static ReadOption after(String key) {
        return new ReadOption(Map.of("after64", Request.base64(key)));
    }

    /**
     * For a range, a folder or a history: at most this many results.
     *
     * @throws IllegalArgumentException if the limit is below 1
     */
    public static ReadOption limit(long results) {
        if (results < 1) {
            throw new IllegalArgumentException("ReadOption.limit must be at least 1, but is " + results);
        }
        return new ReadOption(Map.of(LIMIT, results));
    }

    /** For a range: the size of the keys and values on one page, up to the default of 1 MiB. A page has at least one entry. */
    public static ReadOption pageBytes(int bytes) {
        return new ReadOption(Map.of("max-bytes", bytes));
    }

    static Request apply(Request request, ReadOption... options) {
        return apply(request, merged(options));
    }

    /** Like {@link #apply}, for one page of a result that still lacks {@code wanted} items. */
    static Request applyToPage(Request request, long wanted, ReadOption... options) {
        Map<String, Object> parameters = merged(options);
        parameters.put(LIMIT, Math.min(wanted, MAX_PAGE));
        return apply(request, parameters);
    }

    private static Request apply(Request request, Map<String, Object> parameters) {
        parameters.forEach(request::query);
        return Stream.of("revision", "min-revision", "before").anyMatch(parameters::containsKey) ? request.withRevision() : request;
    }

    /** The options as members of a transaction's operation. The node refuses those that do not apply. */
    static Map<String, Object> members(ReadOption... options) {
        Map<String, Object> members = new LinkedHashMap<>();
        merged(options).forEach((name, value) -> members.put(name.equals("keys-only") ? "keysOnly" : name, value));
        return members;
    }

    static long limitOf(ReadOption... options) {
        return merged(options).get(LIMIT) instanceof Long limit ? limit : Long.MAX_VALUE;
    }

    private static Map<String, Object> merged(ReadOption... options) {
        Map<String, Object> parameters = new LinkedHashMap<>();
        for (ReadOption option : options) {
            parameters.putAll(option.parameters);
        }
        return parameters;
    }
}
