package io.canvass.raft.transport;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.Security;
import java.util.List;

/** Resolves a host name. May block. */
@FunctionalInterface
interface HostResolver {
    /**
     * The system resolver. The JVM caches results for {@code networkaddress.cache.ttl} seconds (default 30) and
     * failures for {@code networkaddress.cache.negative.ttl} seconds (default 10). To find moved peers sooner, set
     * these security properties before the first lookup.
     */
    HostResolver SYSTEM = host -> List.of(InetAddress.getAllByName(host));

    /** Returns at least one address. */
    List<InetAddress> resolve(String host) throws UnknownHostException;

    /** Whether the JVM caches lookups forever, in which case a peer that moves is never found again. */
    static boolean cachesForever() {
        String seconds = Security.getProperty("networkaddress.cache.ttl");
        return seconds != null && seconds.strip().startsWith("-");
    }
}
