package io.canvass.kv.e2e.load;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntFunction;
import java.util.stream.Stream;

import io.canvass.kv.e2e.harness.Access;
import io.canvass.kv.e2e.harness.Client;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.Keys;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.NextOnFailure;
import io.canvass.kv.e2e.harness.Pace;
import io.canvass.kv.e2e.harness.Route;
import io.canvass.kv.e2e.harness.Threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Concurrent clients that write continuously while a test injects faults, and verify their results afterwards. */
public final class Workload implements AutoCloseable {
    private static final Duration PROGRESS_LIMIT = Duration.ofMinutes(3);
    /** Short, so that a hung node does not block a client for longer than an election. */
    private static final Duration IMPATIENT = Duration.ofSeconds(1);
    /** Longer than kv.request.timeout. */
    private static final Duration PATIENT = Duration.ofSeconds(30);
    private static final int PROGRESS = 100;
    private static final int PROGRESS_BESIDE_OTHERS = 30;

    private final List<Writer> writers;
    private final Pace pace;
    /** The number of writes that count as progress. */
    private final int progress;
    private final Threads threads = new Threads();
    private final ConcurrentLinkedQueue<Long> acknowledgedAtNanos = new ConcurrentLinkedQueue<>();
    private volatile boolean stopped;

    private Workload(List<Writer> more, Pace pace, int progress) {
        this.pace = pace;
        this.progress = progress;
        Stream<Writer> usual = Stream.of(
                new CreatingWriter("create-1"),
                new CreatingWriter("create-2"),
                new CreatingWriter("create-3"),
                new PlainWriter("plain-1"),
                new PlainWriter("plain-2"),
                new CountingWriter("counter"),
                new ReadingWriter("register"));
        writers = Stream.concat(usual, more.stream()).toList();
    }

    /** Starts clients that switch nodes after a failure. Returns once writes succeed. */
    public static Workload on(List<String> urls) {
        return on(urls, Pace.steady(Duration.ZERO));
    }

    public static Workload on(List<String> urls, Pace pace) {
        return new Workload(List.of(), pace, PROGRESS).begin(first -> new NextOnFailure(urls, first), IMPATIENT, Access.OPEN);
    }

    /** Like {@link #on}, with additional writers and more patience. */
    static Workload besideOthers(List<String> urls, Access access, List<Writer> more, Pace pace) {
        return new Workload(more, pace, PROGRESS_BESIDE_OTHERS)
                .begin(first -> new NextOnFailure(urls, first), IMPATIENT.multipliedBy(2), access);
    }

    /** Starts clients with a long timeout on the given route. */
    static Workload through(Route route) {
        return through(route, Access.OPEN, Pace.steady(Duration.ZERO));
    }

    public static Workload through(Route route, Access access, Pace pace) {
        return new Workload(List.of(), pace, PROGRESS).begin(_ -> route, PATIENT, access);
    }

    private Workload begin(IntFunction<Route> routes, Duration patience, Access access) {
        for (int i = 0; i < writers.size(); i++) {
            Writer writer = writers.get(i);
            Route route = routes.apply(i);
            threads.start("workload-" + i, () -> write(writer, route, new Http(patience, access)));
        }
        awaitProgress();
        return this;
    }

    /** Waits for enough new acknowledged writes to give every writer a turn. */
    public void awaitProgress() {
        int enough = acknowledgedAtNanos.size() + progress;
        pace.hurry(() -> await("acknowledged writes").atMost(PROGRESS_LIMIT).until(() -> acknowledgedAtNanos.size() > enough));
    }

    /** The number of acknowledged writes of all clients together. */
    public int acknowledged() {
        return acknowledgedAtNanos.size();
    }

    /** The longest interval so far without an acknowledged write. */
    public Duration longestPause() {
        long now = System.nanoTime();
        List<Long> times = acknowledgedAtNanos.stream().sorted().toList();
        long longest = now - times.getLast();
        for (int i = 1; i < times.size(); i++) {
            longest = Math.max(longest, times.get(i) - times.get(i - 1));
        }
        return Duration.ofNanos(longest);
    }

    /** Stops the load after the requests in progress finish. */
    public void stop() {
        stopped = true;
        pace.hurry(threads::join);
    }

    /**
     * Stops the load and reads everything back. Fails if a write was lost, applied twice, or applied despite being
     * rejected.
     */
    public void verify(LocalNode node) {
        stop();
        threads.assertEndedNormally();
        try (Keys keys = new Keys(node.url(), node.access())) {
            List<String> violations =
                    writers.stream().flatMap(writer -> writer.violations(keys).stream()).toList();
            assertThat(violations).as("violations among %d acknowledged writes", acknowledgedAtNanos.size())
                    .isEmpty();
        }
    }

    @Override
    public void close() {
        stop();
    }

    private void write(Writer writer, Route route, Http http) {
        try (Client client = new Client(route, http, () -> !stopped)) {
            while (!stopped) {
                if (writer.step(client)) {
                    acknowledgedAtNanos.add(System.nanoTime());
                }
                pace.next();
            }
        }
    }
}
