package io.canvass.kv.e2e;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Concurrent clients that write continuously while a test injects faults, and verify their results afterwards. */
final class Workload implements AutoCloseable {
    private static final Duration PROGRESS_LIMIT = Duration.ofMinutes(1);
    /** Short, so that a hung node does not block a client for longer than an election. */
    private static final Duration IMPATIENT = Duration.ofSeconds(1);
    /** Longer than kv.request.timeout. */
    private static final Duration PATIENT = Duration.ofSeconds(30);
    private static final Duration SLOW = Duration.ofMillis(300);

    private final List<Writer> writers;
    /** An additional pause after each step of a writer. */
    private final Duration pause;
    private final Threads threads = new Threads();
    private final ConcurrentLinkedQueue<Long> acknowledgedAtNanos = new ConcurrentLinkedQueue<>();
    private volatile boolean stopped;

    private Workload(List<Writer> more, Duration pause) {
        this.pause = pause;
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
    static Workload on(List<String> urls) {
        return new Workload(List.of(), Duration.ZERO).begin(first -> new NextOnFailure(urls, first), IMPATIENT, Access.OPEN);
    }

    /** Like {@link #on}, with additional writers, and slow enough to run beside other loads. */
    static Workload slowly(List<String> urls, Access access, List<Writer> more) {
        return new Workload(more, SLOW).begin(first -> new NextOnFailure(urls, first), IMPATIENT.multipliedBy(2), access);
    }

    /** Starts clients with a long timeout on the given route. */
    static Workload through(Route route) {
        return new Workload(List.of(), Duration.ZERO).begin(_ -> route, PATIENT, Access.OPEN);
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
    void awaitProgress() {
        int enough = acknowledgedAtNanos.size() + (pause.isZero() ? 100 : 30);
        await("acknowledged writes").atMost(PROGRESS_LIMIT).until(() -> acknowledgedAtNanos.size() > enough);
    }

    /** The number of acknowledged writes of all clients together. */
    int acknowledged() {
        return acknowledgedAtNanos.size();
    }

    /** The longest interval so far without an acknowledged write. */
    Duration longestPause() {
        long now = System.nanoTime();
        List<Long> times = acknowledgedAtNanos.stream().sorted().toList();
        long longest = now - times.getLast();
        for (int i = 1; i < times.size(); i++) {
            longest = Math.max(longest, times.get(i) - times.get(i - 1));
        }
        return Duration.ofNanos(longest);
    }

    /** Stops the load after the requests in progress finish. */
    void stop() {
        stopped = true;
        threads.join();
    }

    /**
     * Stops the load and reads everything back. Fails if a write was lost, applied twice, or applied despite being
     * rejected.
     */
    void verify(LocalNode node) {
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
                LockSupport.parkNanos(pause.toNanos());
                NodeStarts.giveWay();
            }
        }
    }
}
