package io.canvass.kv.e2e.harness;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * A round-robin load balancer, shared by all clients. A node that closes or refuses a connection gets no requests until
 * it is ready again. A refused connection is retried on another node. All other failures are recorded.
 */
public final class Balancer implements Route, AutoCloseable {
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(200);

    private final List<String> urls;
    private final Set<String> away = ConcurrentHashMap.newKeySet();
    private final AtomicLong turns = new AtomicLong();
    private final AtomicLong requests = new AtomicLong();
    private final AtomicLong slowestNanos = new AtomicLong();
    private final ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
    private final Http probes;
    private final Thread prober;
    private volatile boolean closed;

    public Balancer(List<String> urls) {
        this(urls, Access.OPEN);
    }

    public Balancer(List<String> urls, Access access) {
        this.probes = new Http(Duration.ofSeconds(2), access);
        this.urls = List.copyOf(urls);
        this.prober = Thread.ofPlatform().name("balancer-probes").start(this::probe);
    }

    @Override
    public String next() {
        String url = "";
        for (int tries = 0; tries < urls.size(); tries++) {
            url = urls.get((int) (turns.getAndIncrement() % urls.size()));
            if (!away.contains(url)) {
                return url;
            }
        }
        return url;
    }

    @Override
    public void settled(String url, Http.Reply reply, long nanos) {
        if (reply.last()) {
            away.add(url);
        }
        if (reply.reach() == Http.Reach.NOT_CONNECTED) {
            return;
        }
        requests.incrementAndGet();
        slowestNanos.accumulateAndGet(nanos, Math::max);
        if (!reply.isSuccess()) {
            failures.add(url + ": " + reply);
        }
    }

    /** Requests that reached a node and did not succeed, or whose connection broke. */
    public List<String> failures() {
        return List.copyOf(failures);
    }

    /** The number of requests that reached a node. */
    public long requests() {
        return requests.get();
    }

    public Duration slowest() {
        return Duration.ofNanos(slowestNanos.get());
    }

    @Override
    public void close() {
        closed = true;
        try {
            prober.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        probes.close();
    }

    private void probe() {
        while (!closed) {
            away.removeIf(url -> probes.get(url + "/readyz").status() == 200);
            LockSupport.parkNanos(PROBE_INTERVAL.toNanos());
        }
    }
}
