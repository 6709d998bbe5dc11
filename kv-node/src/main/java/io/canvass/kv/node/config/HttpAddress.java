package io.canvass.kv.node.config;

import java.util.Map;
import java.util.TreeMap;

/**
 * The address of this node's HTTP API. Peers without a configured URL are assumed to use the same scheme, port and
 * path.
 *
 * @param scheme {@code http} or {@code https}
 * @param address the address to listen on, or empty for all interfaces
 * @param path the context path, or empty
 */
public record HttpAddress(String scheme, String address, int port, String path) {
    /** The host at which a client on this machine reaches the API. */
    String localHost() {
        return listensEverywhere() ? PeerAddresses.LOOPBACK : HostNames.bracketed(address);
    }

    /** @throws InvalidSettingException if the peer listener would take the port of the API */
    void requireDistinctFromPeerPort(String peerHost, int peerPort) {
        if (port > 0 && port == peerPort && overlaps(peerHost)) {
            throw new InvalidSettingException(
                    "server.port", Integer.toString(port), "that is also this node's peer port",
                    "use two ports. The port in " + Voter.PROPERTY + " and kv.peer.port is for peers, not for HTTP");
        }
    }

    /** @param host empty for all interfaces */
    record Listener(String host, int port) {}

    /**
     * The etcd port listens on this address too.
     *
     * @param others the node's other ports, by name
     * @throws InvalidSettingException if one of them is the etcd port
     */
    void requireFreeForEtcd(KvProperties.Etcd etcd, Map<String, Listener> others) {
        Integer etcdPort = etcd.port();
        Integer metricsPort = etcd.metricsPort();
        if (etcdPort != null) {
            requireFree("kv.etcd.port", etcdPort, others);
        }
        if (metricsPort != null) {
            if (etcdPort == null) {
                throw new InvalidSettingException("kv.etcd.metrics-port", metricsPort.toString(), "the etcd API is off", "also set kv.etcd.port");
            }
            requireFree("kv.etcd.metrics-port", metricsPort, others);
            requireFree("kv.etcd.metrics-port", metricsPort, Map.of("etcd", new Listener(address, etcdPort)));
        }
    }

    private void requireFree(String setting, int wanted, Map<String, Listener> others) {
        new TreeMap<>(others).forEach((name, other) -> {
            if (wanted > 0 && wanted == other.port() && overlaps(other.host())) {
                throw new InvalidSettingException(
                        setting, Integer.toString(wanted), "that is also this node's " + name + " port", "give the etcd API a port of its own");
            }
        });
    }

    private boolean overlaps(String host) {
        return listensEverywhere() || host.isEmpty() || HostNames.isWildcard(host) || HostNames.bare(host).equals(HostNames.bare(address));
    }

    private boolean listensEverywhere() {
        return address.isEmpty() || HostNames.isWildcard(address);
    }

    /** Adds the context path to a URL that leads straight to the port, as those that {@code kvctl init} writes do. */
    String completed(String url, String host) {
        return url.equals(scheme + "://" + host + ":" + port) ? url + path : url;
    }

    /** @throws InvalidSettingException if no client could connect */
    String at(String host) {
        if (scheme.equals("https") && host.indexOf('_') >= 0) {
            throw new InvalidSettingException(
                    "server.ssl",
                    "on",
                    "Java rejects TLS connections to " + host + ", because the name contains an underscore",
                    "use another name or the IP address, or set the client URL in " + Voter.PROPERTY
                            + " or kv.node.url");
        }
        return scheme + "://" + host + ":" + port + path;
    }
}
