package io.canvass.client;

import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/** The routes to the cluster: its URLs, and their further {@link Addresses}. Requests take one route until it fails. Thread-safe. */
final class Nodes {
    /** Time without a response after which the next node is tried. */
    static final Duration PATIENCE = Duration.ofSeconds(1);

    static final Duration CONNECT_TIMEOUT = PATIENCE.multipliedBy(2);

    private static final int NODES_BEHIND_A_URL = 3;

    private final List<URI> urls;
    /** Each client has its own order, so that the clients of a failed node spread over the others. */
    private final List<URI> order;
    private final Patience patience;
    private final Addresses addresses;
    private final AtomicReference<URI> preferred;
    private final LeaderRoute leader;
    private final Set<URI> warned = ConcurrentHashMap.newKeySet();
    private final Spread spread;
    private volatile boolean reached;

    /** @throws IllegalArgumentException if a URL is not a valid HTTP or HTTPS URL */
    Nodes(List<String> urls) {
        this(urls, PATIENCE);
    }

    Nodes(List<String> urls, Duration leastPatience) {
        this(urls, leastPatience, InetAddress::getAllByName);
    }

    Nodes(List<String> urls, Duration leastPatience, Addresses.Resolver resolver) {
        this(urls, leastPatience, resolver, System::nanoTime);
    }

    Nodes(List<String> urls, Duration leastPatience, Addresses.Resolver resolver, LongSupplier nanoClock) {
        this.patience = new Patience(leastPatience, nanoClock);
        if (urls.isEmpty()) {
            throw new IllegalArgumentException("CanvassClient needs the URL of at least one node." + Hints.NODES);
        }
        this.urls = urls.stream().map(Nodes::parse).distinct().toList();
        this.order = new ArrayList<>(this.urls);
        Collections.shuffle(order);
        this.preferred = new AtomicReference<>(order.get(0));
        this.spread = new Spread(this, order.get(0), nanoClock);
        this.addresses = new Addresses(resolver, this.urls);
        this.leader = new LeaderRoute(this.urls, nanoClock);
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
        if (url.strip().matches("https?://[^/]*_.*")) {
            return "The host in \"" + url + "\" has an underscore, which Java's HTTP client does not accept. Use a name without one, such as a"
                    + " network alias, or an IP address." + Hints.NODES;
        }
        return "\"" + url + "\" is not a valid node URL. Use a URL such as http://kv-1:8080." + Hints.NODES;
    }

    List<URI> urls() {
        return urls;
    }

    LeaderRoute leader() {
        return leader;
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

    Addresses addresses() {
        return addresses;
    }

    /** Whether the route is a configured URL, and not a further address of one. */
    boolean isUrl(URI route) {
        return urls.contains(route);
    }

    boolean areAllAmong(Set<URI> routes) {
        return routes.containsAll(urls);
    }

    /**
     * Whether a foreign response calls for new connections. Behind a single URL, they may reach another proxy. With several URLs,
     * their handshakes would only delay the one that works.
     */
    boolean leavesForeignConnections() {
        return urls.size() == 1;
    }

    /** A node has answered, so the URLs are not all wrong. */
    void reached() {
        reached = true;
    }

    boolean wereReached() {
        return reached;
    }

    /** Logs that a URL does not lead to Canvass. */
    void warnOnce(URI url, String message) {
        if (warned.add(url)) {
            System.getLogger(CanvassClient.class.getName()).log(System.Logger.Level.WARNING, message);
        }
    }

    /** All routes, the preferred one first. */
    List<URI> inOrder() {
        List<URI> routes = new ArrayList<>(order);
        for (URI url : urls) {
            addresses.others(url).stream().filter(other -> !routes.contains(other)).forEach(routes::add);
        }
        Collections.rotate(routes, -Math.max(0, routes.indexOf(preferred.get())));
        return routes;
    }

    Patience patience() {
        return patience;
    }

    Spread spread() {
        return spread;
    }

    /** How long to wait for one attempt at a fast cluster, so that a whole round can be tried within the timeout. */
    Duration patience(Duration timeout) {
        Duration share = timeout.dividedBy(round());
        return share.compareTo(patience.least()) < 0 ? share : patience.least();
    }

    /** Later requests begin with the next route. */
    void failed(URI route) {
        spread.failed();
        if (isUrl(route)) {
            addresses.failed(route);
            leader.failed(route);
        }
        URI current = preferred.get();
        List<URI> routes = inOrder();
        if (routes.get(0).equals(route)) {
            preferred.compareAndSet(current, routes.get(1 % routes.size()));
        }
    }

    /** Later requests begin with this route. */
    void prefer(URI route) {
        preferred.set(route);
    }

    @Override
    public String toString() {
        return urls.toString();
    }
}
