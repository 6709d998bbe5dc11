package io.canvass.client;

import java.net.URI;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** Checks that the nodes where requests are waiting are alive. All requests at one node share a check. Thread-safe. */
// Callbacks complete the result, so their own futures are not needed.
@SuppressWarnings("FutureReturnValueIgnored")
final class Probes {
    static final Duration INTERVAL = Duration.ofSeconds(3);

    /** A node counts as alive if it answers any of these tries. One silent connection must not end all waits. */
    private static final int TRIES = 3;

    private final Calls calls;
    /** The checks that are running, or that succeeded within {@link Nodes#PATIENCE}. Guarded by this. */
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
        calls.execute(() -> probe(route, alive, TRIES, Optional.empty()));
        return alive;
    }

    /** Whether the route's node serves requests. The result may never complete. */
    CompletableFuture<Boolean> isReady(URI route) {
        return CompletableFuture.completedFuture(route).thenComposeAsync(to -> calls.connections().send(
                Calls.request(to, Request.of("GET", "/readyz"), "").timeout(Patience.LIMIT).build(),
                HttpResponse.BodyHandlers.discarding(), (info, body) -> info.statusCode() < 500).response(), calls::execute);
    }

    private synchronized void forget(URI route) {
        checks.remove(route);
    }

    private void probe(URI route, CompletableFuture<Boolean> alive, int triesLeft, Optional<Connections.Pool> suspect) {
        if (alive.isDone() || triesLeft == 0) {
            alive.complete(false);
            return;
        }
        suspect.ifPresent(calls.connections()::distrust);
        try {
            Connections.Exchange<Boolean> exchange = calls.connections().send(
                    Calls.request(route, Request.of("GET", "/livez"), "").build(), HttpResponse.BodyHandlers.discarding(),
                    // A proxy sends these for a node that it cannot reach. It may refuse the path itself, which says nothing about the node.
                    (info, body) -> info.statusCode() < 502 || info.statusCode() > 504);
            exchange.response().thenAcceptAsync(reached -> {
                if (reached) {
                    alive.complete(true);
                }
            }, calls::execute);
            alive.thenRun(() -> exchange.response().cancel(true));
            later(() -> probe(route, alive, triesLeft - 1, Optional.of(exchange.pool())));
        } catch (CanvassException e) {
            // The client is closed, which ends the waiting requests.
        }
    }

    private void later(Runnable task) {
        try {
            calls.timer().schedule(() -> calls.execute(task), Nodes.PATIENCE.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            // The client is closed, which ends the waiting requests.
        }
    }
}
