package io.canvass.client;

import java.net.InetAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The further addresses of the names in node URLs. The JDK's HTTP client connects only to a name's first address, so each of the
 * others gets a URL of its own. They are looked up only once the name has failed. Thread-safe.
 *
 * <p>A request to such an address has it in its {@code Host} header, and no TLS server name. The certificate must still
 * match the name.
 */
final class Addresses {
    private static final int MAX_ADDRESSES = 8;
    private static final int MAX_NAMES = 1024;
    /** The JVM caches names, so most lookups cost nothing. */
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(5);

    interface Resolver {
        InetAddress[] all(String name) throws UnknownHostException;
    }

    private record Found(List<URI> others, long nanos, boolean refreshing) {}

    private final Resolver resolver;
    private final List<URI> urls;
    private final Map<URI, Found> byUrl = new ConcurrentHashMap<>();
    /** The name of each recently found address. It outlasts {@link #byUrl}'s entry, because a connection may still be opening. */
    private final Map<String, String> names = new LinkedHashMap<>();

    Addresses(Resolver resolver, List<URI> urls) {
        this.urls = urls;
        this.resolver = resolver;
    }

    /** Whether the host is an IP address. */
    static boolean isLiteral(String host) {
        return host.contains(":") || host.matches("[0-9.]+");
    }

    /** Starts the first lookup for this URL. */
    void failed(URI url) {
        if (!isLiteral(url.getHost()) && byUrl.putIfAbsent(url, new Found(List.of(), 0, true)) == null) {
            refresh(url);
        }
    }

    /** Does not block. */
    List<URI> others(URI url) {
        Found found = byUrl.get(url);
        if (found == null) {
            return List.of();
        }
        if (!found.refreshing()
                && System.nanoTime() - found.nanos() > MAX_AGE_NANOS
                && byUrl.replace(url, found, new Found(found.others(), 0, true))) {
            refresh(url);
        }
        return found.others();
    }

    private void refresh(URI url) {
        Calls.daemon("canvass-client-lookup", () -> byUrl.put(url, new Found(lookUp(url), System.nanoTime(), false))).start();
    }

    private List<URI> lookUp(URI url) {
        try {
            ProxySelector proxies = ProxySelector.getDefault();
            if (proxies != null && proxies.select(url).stream().anyMatch(proxy -> proxy.type() == Proxy.Type.HTTP)) {
                return List.of();
            }
            List<URI> others = Stream.of(resolver.all(url.getHost()))
                    .limit(MAX_ADDRESSES)
                    .skip(1)
                    .map(address -> at(url, address))
                    .filter(other -> !urls.contains(other))
                    .toList();
            others.forEach(other -> remember(other, url.getHost()));
            return others;
        } catch (UnknownHostException | RuntimeException e) {
            // The requests to the name report this failure.
            return List.of();
        }
    }

    private static URI at(URI url, InetAddress address) {
        String text = address.getHostAddress();
        return URI.create(url.getScheme() + "://" + (text.contains(":") ? "[" + text + "]" : text)
                + (url.getPort() < 0 ? "" : ":" + url.getPort()) + url.getRawPath());
    }

    /** The name that a node's certificate must have, if the host is one of these addresses. Otherwise the host itself. */
    synchronized String nameOf(String host, int port) {
        return names.getOrDefault(key(host, port), host);
    }

    private synchronized void remember(URI other, String name) {
        String key = key(other.getHost(), other.getPort() < 0 ? 443 : other.getPort());
        names.remove(key);
        names.put(key, name);
        if (names.size() > MAX_NAMES) {
            names.remove(names.keySet().iterator().next());
        }
    }

    private static String key(String host, int port) {
        return host.replaceAll("[\\[\\]]|%.*", "") + " " + port;
    }
}
