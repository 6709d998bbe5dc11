package io.canvass.client;

import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Finds the leader's URL, so that no node has to forward a busy client's writes. Responses name their node and the leader, but no
 * URL, so writes try the URLs whose node is unknown. A wrong guess is harmless, because any node accepts a write. Thread-safe.
 */
final class LeaderRoute {
    /** Another URL costs a connection, and a second if its node hangs. That pays only for a client that writes often. */
    static final int FORWARDED_BEFORE_MOVE = 64;

    /** How long a URL is avoided after a failure. The other nodes may reach a leader that this client cannot. */
    static final long AVOID_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final List<URI> urls;
    private final LongSupplier nanoClock;

    // Guarded by this.
    private final Map<URI, String> nodeIds = new HashMap<>();
    private final Map<URI, Long> failedNanos = new HashMap<>();
    private Optional<URI> leader = Optional.empty();
    private Optional<URI> guess = Optional.empty();
    private int forwarded;

    LeaderRoute(List<URI> urls, LongSupplier nanoClock) {
        this.urls = urls;
        this.nanoClock = nanoClock;
    }

    /** The route for a write's first attempt. Only one write tries each guess. */
    synchronized Optional<URI> next() {
        Optional<URI> route = leader.or(() -> guess);
        guess = Optional.empty();
        return route;
    }

    /** A write has got its result. */
    synchronized void answered(URI route, String nodeId, String leaderId) {
        if (!urls.contains(route)) {
            return;
        }
        nodeIds.put(route, nodeId);
        if (nodeId.equals(leaderId)) {
            leader = Optional.of(route);
            forwarded = 0;
            return;
        }
        leave(route);
        if (++forwarded >= FORWARDED_BEFORE_MOVE) {
            forwarded = 0;
            guess = guess(leaderId);
        }
    }

    private Optional<URI> guess(String leaderId) {
        long now = nanoClock.getAsLong();
        failedNanos.values().removeIf(failed -> now - failed >= AVOID_NANOS);
        boolean known = nodeIds.containsValue(leaderId);
        return urls.stream()
                .filter(url -> !failedNanos.containsKey(url) && (known ? leaderId.equals(nodeIds.get(url)) : !nodeIds.containsKey(url)))
                .findFirst();
    }

    synchronized void failed(URI url) {
        failedNanos.put(url, nanoClock.getAsLong());
        leave(url);
    }

    private void leave(URI route) {
        leader = leader.filter(url -> !url.equals(route));
        guess = guess.filter(url -> !url.equals(route));
    }
}
