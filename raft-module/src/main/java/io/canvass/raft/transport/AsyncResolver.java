package io.canvass.raft.transport;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Resolves host names on background threads, without caching. Concurrent requests for a name share one lookup, so a
 * hung name server blocks one thread per name and does not delay other names.
 */
final class AsyncResolver {
    /** Larger than the maximum number of members. */
    private static final int MAX_THREADS = 128;

    /** Maximum callbacks per name. Callers time out and retry, so callbacks can pile up behind a hung lookup. */
    private static final int MAX_WAITING = 64;

    private static final long THREAD_IDLE_SECONDS = 5;

    private final HostResolver resolver;
    private final ThreadPoolExecutor threads;

    /** The callbacks of each lookup in progress. Guarded by itself. */
    private final Map<String, List<Consumer<Resolution>>> waiting = new HashMap<>();

    AsyncResolver(HostResolver resolver, String threadName) {
        this.resolver = resolver;
        threads = new ThreadPoolExecutor(
                0,
                MAX_THREADS,
                THREAD_IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                task -> Thread.ofPlatform().daemon().name(threadName).unstarted(task));
    }

    /** Calls back once, on any thread. A literal IP address is resolved on the caller's thread. */
    void resolve(String host, Consumer<Resolution> then) {
        InetAddress literal;
        try {
            literal = InetAddress.ofLiteral(host);
        } catch (IllegalArgumentException e) {
            lookUp(host, then);
            return;
        }
        then.accept(new Resolution.Found(List.of(literal)));
    }

    private void lookUp(String host, Consumer<Resolution> then) {
        switch (join(host, then)) {
            case FIRST -> begin(host);
            case JOINED -> {}
            case REFUSED -> then.accept(new Resolution.Failed("The name " + host + " is still being looked up"));
        }
    }

    private enum Place {
        FIRST,
        JOINED,
        REFUSED
    }

    private Place join(String host, Consumer<Resolution> then) {
        synchronized (waiting) {
            List<Consumer<Resolution>> others = waiting.computeIfAbsent(host, name -> new ArrayList<>());
            if (others.size() == MAX_WAITING) {
                return Place.REFUSED;
            }
            others.add(then);
            return others.size() == 1 ? Place.FIRST : Place.JOINED;
        }
    }

    private void begin(String host) {
        try {
            threads.execute(() -> answer(host, lookUp(host)));
        } catch (RejectedExecutionException e) {
            answer(host, new Resolution.Failed("Too many name lookups are in progress; " + host + " was not looked up"));
        }
    }

    private void answer(String host, Resolution answer) {
        List<Consumer<Resolution>> asked;
        synchronized (waiting) {
            asked = waiting.remove(host);
        }
        if (asked != null) {
            asked.forEach(then -> then.accept(answer));
        }
    }

    private Resolution lookUp(String host) {
        try {
            return new Resolution.Found(resolver.resolve(host));
        } catch (UnknownHostException e) {
            return new Resolution.Failed("The name " + host + " cannot be resolved");
        } catch (RuntimeException e) {
            return new Resolution.Failed("The name " + host + " cannot be resolved: " + e);
        }
    }

    /** A hung system lookup cannot be interrupted. Its daemon thread exits when the lookup returns. */
    void close() {
        threads.shutdownNow();
    }
}
