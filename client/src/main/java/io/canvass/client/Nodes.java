package io.canvass.client;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/** The cluster's nodes. Requests go to one of them until it fails. Thread-safe. */
final class Nodes {
    /** Time without a response after which the next node is tried. */
    static final Duration PATIENCE = Duration.ofSeconds(1);

    private static final int NODES_BEHIND_A_URL = 3;

    private final List<URI> urls;
    private final Duration longestPatience;
    private final AtomicInteger preferred;

    /** @throws IllegalArgumentException if a URL is not a valid HTTP or HTTPS URL */
    Nodes(List<String> urls) {
        this(urls, PATIENCE);
    }

    Nodes(List<String> urls, Duration longestPatience) {
        this.longestPatience = longestPatience;
        if (urls.isEmpty()) {
            throw new IllegalArgumentException("CanvassClient needs the URL of at least one node." + Hints.NODES);
        }
        this.urls = urls.stream().map(Nodes::parse).distinct().toList();
        // Each client starts with a random node, so that the nodes share the load.
        this.preferred = new AtomicInteger(ThreadLocalRandom.current().nextInt(this.urls.size()));
    }

    private static URI parse(String url) {
        if (url.contains("@")) {
            throw new IllegalArgumentException("The URL of a node must not contain a user or a password." + Hints.NODES);
        }
        String trimmed = url.strip().replaceFirst("/+$", "");
        try {
            URI uri = URI.create(trimmed);
            if (("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))
                    && uri.getHost() != null
                    && uri.getPort() <= 0xffff
                    && uri.getRawQuery() == null
                    && uri.getRawFragment() == null) {
                return uri;
            }
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(refusal(url), e);
        }
        throw new IllegalArgumentException(refusal(url));
    }

    private static String refusal(String url) {
        return "\"" + url + "\" is not a valid node URL. Use a URL such as http://kv-1:8080." + Hints.NODES;
    }

    int size() {
        return urls.size();
    }

    /** How many attempts may fail before a pause. Behind a single URL there may be several nodes. */
    int round() {
        return urls.size() == 1 ? NODES_BEHIND_A_URL : urls.size();
    }

    boolean anyUsesHttps() {
        return urls.stream().anyMatch(url -> url.getScheme().equals("https"));
    }

    /** All nodes, the preferred one first. */
    List<URI> inOrder() {
        List<URI> ordered = new ArrayList<>(urls);
        Collections.rotate(ordered, -Math.floorMod(preferred.get(), urls.size()));
        return ordered;
    }

    /** How long to wait for one node, so that every node can be tried within the timeout. */
    Duration patience(Duration timeout) {
        Duration share = timeout.dividedBy(urls.size());
        return share.compareTo(longestPatience) < 0 ? share : longestPatience;
    }

    /** Later requests begin with the next node. */
    void failed(URI node) {
        int current = preferred.get();
        if (urls.get(Math.floorMod(current, urls.size())).equals(node)) {
            preferred.compareAndSet(current, current + 1);
        }
    }

    /** Later requests begin with this node. */
    void prefer(URI node) {
        preferred.set(urls.indexOf(node));
    }

    @Override
    public String toString() {
        return urls.toString();
    }
}
