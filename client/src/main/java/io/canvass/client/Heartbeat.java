package io.canvass.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * Renews all that a client holds or waits for, in one request. When one renewal is due, those that will soon be due go
 * with it, and from then on they fall due together. Thread-safe.
 */
final class Heartbeat {
    /**
     * With this much time left, the node may delay a renewal by a tenth of a second, to batch it with those of other
     * clients.
     */
    private static final Duration AMPLE = Duration.ofSeconds(3);
    /** A node's limit. */
    private static final int MAX_LEASES = 100;
    /** A body of this size, with its headers, is still small enough for a node's fast path. */
    private static final int MAX_BYTES = 6000;

    private final Calls calls;
    private final Set<Renewal> renewals = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean woken = new AtomicBoolean();
    /** The renewals of the next request. Guarded by this. */
    private final List<Entry> gathered = new ArrayList<>();

    /** What a renewal has shown. */
    enum Standing {
        /** The lease was renewed, and the answer says nothing about a place in a queue. */
        RENEWED,
        HOLDING,
        WAITING,
        GONE
    }

    /**
     * @param members the lease, and its place in a queue if it has one
     * @param left the time in which the answer is needed
     * @param hurried whether somebody waits for the answer
     * @param background see {@link Request#background}
     */
    record Item(Map<String, ?> members, Optional<String> cluster, Duration left, boolean hurried, boolean background) {
        /**
         * Items with the same result may share a request. A request's timeout is the shortest of its items, so an item
         * that is nearly out of time must not share one with items that have more than twice as much.
         */
        private List<Object> group() {
            return List.of(cluster, Long.highestOneBit(Math.min(left.toMillis(), AMPLE.toMillis())));
        }
    }

    /** @param ttl the time for which the store has renewed the lease */
    record Answer(Standing standing, Optional<Duration> ttl) {}

    private record Entry(Item item, CompletableFuture<Answer> answer) {}

    Heartbeat(Calls calls) {
        this.calls = calls;
    }

    void add(Renewal renewal) {
        renewals.add(renewal);
    }

    void remove(Renewal renewal) {
        renewals.remove(renewal);
    }

    /** Whether the store no longer has the lease. */
    static boolean hasEnded(CanvassException reason) {
        return reason.type().equals("lease-not-found") || reason.type().equals(CanvassException.CLUSTER_CHANGED);
    }

    /** Begins a heartbeat on a worker, because it runs the application's observer and token supplier. */
    void wake() {
        if (woken.compareAndSet(false, true)) {
            calls.execute(this::beat);
        }
    }

    /** Adds an item to the heartbeat that has asked for it. The result fails with the item's error or the request's. */
    synchronized CompletableFuture<Answer> renew(Item item) {
        Entry entry = new Entry(item, new CompletableFuture<>());
        gathered.add(entry);
        return entry.answer();
    }

    private void beat() {
        List<Entry> entries;
        synchronized (this) {
            woken.set(false);
            renewals.forEach(Renewal::renewIfNear);
            entries = List.copyOf(gathered);
            gathered.clear();
        }
        entries.stream().collect(Collectors.groupingBy(entry -> entry.item().group())).values().forEach(this::sendAll);
    }

    private void sendAll(List<Entry> entries) {
        int from = 0;
        int bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            int size = Json.write(entries.get(i).item().members()).getBytes(StandardCharsets.UTF_8).length + 1;
            if (i - from == MAX_LEASES || (i > from && bytes + size > MAX_BYTES)) {
                send(entries.subList(from, i));
                from = i;
                bytes = 0;
            }
            bytes += size;
        }
        send(entries.subList(from, entries.size()));
    }

    private void send(List<Entry> entries) {
        CompletableFuture<Reply> sent;
        try {
            sent = request(entries.stream().map(Entry::item).toList());
        } catch (RuntimeException | Error e) {
            // An exception, such as one from the application's observer, must not end the renewals.
            GuardedTimer.report(e);
            sent = CompletableFuture.failedFuture(e);
        }
        CompletableFuture<List<JsonObject>> results = sent.thenApply(reply -> reply.json().objects("leases"));
        for (int i = 0; i < entries.size(); i++) {
            int position = i;
            CompletableFuture<Answer> answer = entries.get(i).answer();
            CompletableFuture<?> unused = results.thenApply(all -> answer(all.get(position))).handle(
                    (result, failure) -> failure == null ? answer.complete(result) : answer.completeExceptionally(failure));
        }
    }

    private CompletableFuture<Reply> request(List<Item> items) {
        Duration left = items.stream().map(Item::left).min(Comparator.naturalOrder()).orElseThrow();
        // No idempotency key: a random UUID needs a JVM-wide lock, which the application's threads can hold for
        // seconds.
        Request request = Request.of("PUT", "/v1/heartbeat")
                .harmlessToRepeat()
                .json(Map.of("leases", items.stream().map(Item::members).toList()))
                .expecting(items.get(0).cluster())
                .urgent();
        if (left.compareTo(AMPLE) >= 0 && items.stream().noneMatch(Item::hurried)) {
            request.header("Kv-Renewal", "unhurried");
        }
        return calls.send(items.stream().allMatch(Item::background) ? request.background() : request, left);
    }

    private static Answer answer(JsonObject result) {
        Optional<JsonObject> error = result.object("error");
        if (error.isPresent()) {
            throw CanvassException.of((int) error.get().number("status"), error.get());
        }
        Standing standing = switch (result.text("place")) {
            case "holding" -> Standing.HOLDING;
            case "waiting" -> Standing.WAITING;
            case "gone" -> Standing.GONE;
            default -> Standing.RENEWED;
        };
        return new Answer(standing, result.string("ttl").map(Durations::parse));
    }
}
