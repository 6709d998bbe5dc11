package io.canvass.client;

import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

import org.jspecify.annotations.Nullable;

/** Checks that a node is alive while a large request is on its way to it. All requests at one node share a check. Thread-safe. */
// Callbacks complete the result, so their own futures are not needed.
@SuppressWarnings("FutureReturnValueIgnored")
final class Probes {
    static final String LIVE = "/livez";

    /** A node counts as alive if it answers any of these tries. One silent connection must not restart all uploads. */
    private static final int TRIES = 3;

    private final Calls calls;
    /** The checks that are running, or that succeeded within one patience. Guarded by this. */
    private final Map<URI, CompletableFuture<Boolean>> checks = new HashMap<>();

    Probes(Calls calls) {
        this.calls = calls;
    }

    /** The result completes on a worker, or never if the client closes. */
    CompletableFuture<Boolean> isAlive(URI route) {
        CompletableFuture<Boolean> alive;
        synchronized (this) {
            CompletableFuture<Boolean> shared = checks.get(route);
            if (shared != null) {
                return shared;
            }
            alive = new CompletableFuture<>();
            checks.put(route, alive);
        }
        alive.thenAccept(answered -> {
            if (answered) {
                later(() -> forget(route));
            } else {
                forget(route);
            }
        });
        calls.execute(() -> probe(route, alive, TRIES, () -> {}));
        return alive;
    }

    /** Whether the route's node serves requests. */
    CompletableFuture<Boolean> isReady(URI route) {
        CompletableFuture<Boolean> ready = new CompletableFuture<>();
        calls.execute(() -> ask(route, "/readyz", false, ready));
        return ready;
    }

    private synchronized void forget(URI route) {
        checks.remove(route);
    }

    private void probe(URI route, CompletableFuture<Boolean> alive, int triesLeft, Runnable distrust) {
        if (alive.isDone() || triesLeft == 0) {
            alive.complete(false);
            return;
        }
        CompletableFuture<Boolean> reached = new CompletableFuture<>();
        alive.thenRun(() -> reached.complete(false));
        if (triesLeft == TRIES - 1 && calls.nodes().size() > 1) {
            // While another node is silent too, the whole cluster is slow, and a request has nowhere better to go.
            URI other = calls.nodes().inOrder().stream().filter(one -> !one.equals(route)).findFirst().orElseThrow();
            long sentNanos = System.nanoTime();
            ask(other, LIVE, false, reached);
            reached.thenAccept(answered -> {
                if (answered) {
                    calls.nodes().patience().took(System.nanoTime() - sentNanos);
                }
                later(() -> probe(route, alive, triesLeft - 1, distrust));
            });
            return;
        }
        distrust.run();
        Runnable suspect = ask(route, LIVE, triesLeft < TRIES, reached);
        reached.thenAccept(answered -> {
            if (answered) {
                alive.complete(true);
            }
        });
        later(() -> probe(route, alive, triesLeft - 1, suspect));
    }

    /**
     * Sends one probe. Running the result makes later attempts avoid the probe's connection.
     *
     * @param good gets the result on a worker. Completing it cancels the probe
     */
    private Runnable ask(URI route, String path, boolean fresh, CompletableFuture<Boolean> good) {
        try {
            // A proxy sends 502 to 504 for a node that it cannot reach. Its other refusals say nothing about the node.
            Calls.Sent sent = calls.attempt(route, Request.of("GET", path), "", Arrival.ofProbe(), fresh,
                    (reply, failure) -> good.complete(
                            reply == null ? isPage(failure) : reply.status() < 502 || reply.status() > 504));
            Future<?> limit = calls.later(Patience.LIMIT.toNanos(), () -> good.complete(false));
            good.thenRun(() -> {
                limit.cancel(false);
                sent.response().cancel(true);
            });
            return sent.distrust();
        } catch (CanvassException e) {
            // The client is closed, which ends the waiting requests.
            return () -> {};
        }
    }

    /** Whether a response was too long to be read. */
    private static boolean isPage(@Nullable Throwable failure) {
        return failure instanceof ForeignResponseException || (failure != null && isPage(failure.getCause()));
    }

    private void later(Runnable task) {
        calls.later(calls.nodes().patience().now().toNanos(), task);
    }
}
