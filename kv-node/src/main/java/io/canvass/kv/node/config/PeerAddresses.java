package io.canvass.kv.node.config;

import java.util.Collection;
import java.util.function.Supplier;

/**
 * The address that this node binds for peers, and the addresses that it advertises.
 *
 * @param address the advertised peer address, as host:port
 * @param url the advertised URL of the HTTP API
 */
record PeerAddresses(String bindHost, int bindPort, String address, String url) {
    static final int DEFAULT_PEER_PORT = 9080;
    static final String LOOPBACK = "127.0.0.1";
    private static final String ALL_ADDRESSES = "0.0.0.0";
    private static final String ADVERTISE = "kv.peer.advertise";

    /** For a single-node cluster. Binds to loopback unless an address is configured. */
    static PeerAddresses alone(KvProperties properties, HttpAddress http) {
        String advertised = advertised(properties);
        String host = properties.peer().host();
        String bindHost = host.isEmpty() ? defaultBindHost(advertised.isEmpty() ? LOOPBACK : hostOf(advertised)) : host;
        int bindPort = bindPort(properties, advertised);
        String address = advertised.isEmpty() ? join(bindHost, bindPort) : advertised;
        String reachedAt = advertised.isEmpty() ? http.localHost() : hostOf(advertised);
        return new PeerAddresses(bindHost, bindPort, address, ownUrl(properties, () -> http.at(reachedAt)));
    }

    /** For a node in the voter list. */
    static PeerAddresses listed(KvProperties properties, Voter self, String listedUrl) {
        String advertised = advertised(properties);
        if (!advertised.isEmpty() && !advertised.equals(self.address())) {
            throw new InvalidSettingException(
                    ADVERTISE, advertised, Voter.PROPERTY + " lists " + self.id() + " at " + self.address(),
                    "remove the setting, or correct the list on every node");
        }
        String host = properties.peer().host();
        Integer port = properties.peer().port();
        return new PeerAddresses(
                host.isEmpty() ? defaultBindHost(self.host()) : host,
                port == null ? self.port() : port,
                self.address(),
                ownUrl(properties, () -> listedUrl));
    }

    /** For a node that is not in the voter list and joins the listed nodes. */
    static PeerAddresses joining(KvProperties properties, Collection<Voter> voters, HttpAddress http) {
        String advertised = advertised(properties);
        String host = properties.peer().host();
        int bindPort = bindPort(properties, advertised);
        String address = advertised.isEmpty() ? join(derivedHost(properties, voters), requireKnown(bindPort)) : advertised;
        return new PeerAddresses(
                host.isEmpty() ? defaultBindHost(hostOf(address)) : host,
                bindPort,
                address,
                ownUrl(properties, () -> http.at(hostOf(address))));
    }

    /** @throws InvalidSettingException if voters on other machines would connect to themselves when they dial this node */
    void requireReachableBy(Collection<Voter> voters, boolean listed) {
        if (HostNames.isWildcard(hostOf(address))
                && voters.stream().map(Voter::host).anyMatch(host -> !HostNames.isLoopback(host) && !HostNames.isWildcard(host))) {
            throw new InvalidSettingException(
                    listed ? Voter.PROPERTY : ADVERTISE, address, "other machines cannot connect to " + hostOf(address),
                    "use the name or address of this machine. kv.peer.host sets the address to listen on");
        }
    }

    private static String derivedHost(KvProperties properties, Collection<Voter> voters) {
        String host = properties.peer().host();
        if (!host.isEmpty() && !HostNames.isWildcard(host)) {
            return host;
        }
        if (voters.stream().allMatch(voter -> HostNames.isLoopback(voter.host()))) {
            return LOOPBACK;
        }
        throw new InvalidSettingException(
                ADVERTISE, "", "this node, " + properties.node().id() + ", is not in " + Voter.PROPERTY + " and needs"
                        + " an advertised address to join the cluster",
                "set the address as host:port. If this node should be an initial voter, correct kv.node.id or the list");
    }

    private static int requireKnown(int port) {
        if (port == 0) {
            throw new InvalidSettingException(
                    "kv.peer.port", "0", "a node that joins a cluster needs a fixed port", "choose a port");
        }
        return port;
    }

    /** Returns {@code kv.peer.advertise}, or an empty string if it is not set. */
    private static String advertised(KvProperties properties) {
        String advertised = properties.peer().advertise();
        if (!advertised.isEmpty() && !Voter.isAddress(advertised)) {
            throw new InvalidSettingException(
                    ADVERTISE, advertised, "that is not host:port", "use a value such as kv-3.example.net:9080");
        }
        return advertised;
    }

    private static int bindPort(KvProperties properties, String advertised) {
        Integer port = properties.peer().port();
        if (port != null) {
            return port;
        }
        return advertised.isEmpty()
                ? DEFAULT_PEER_PORT
                : Integer.parseInt(advertised.substring(advertised.lastIndexOf(':') + 1));
    }

    private static String ownUrl(KvProperties properties, Supplier<String> otherwise) {
        String url = properties.node().url();
        return url.isEmpty()
                ? otherwise.get()
                : Voter.baseUrl(url)
                        .orElseThrow(() -> new InvalidSettingException(
                                "kv.node.url", url, "that is not the base URL of an HTTP API",
                                "use a URL such as http://kv-3.example.net:8080"))
                        .toString();
    }

    private static String hostOf(String address) {
        return address.substring(0, address.lastIndexOf(':'));
    }

    private static String join(String host, int port) {
        return HostNames.bracketed(host) + ":" + port;
    }

    private static String defaultBindHost(String reachedAt) {
        if (!HostNames.isLoopback(reachedAt)) {
            return ALL_ADDRESSES;
        }
        // Listening requires an IP address, so replace a name such as localhost with the loopback address.
        return Character.isLetter(reachedAt.charAt(0)) ? LOOPBACK : HostNames.bare(reachedAt);
    }

    static boolean isThisMachineOnly(String bindHost) {
        return HostNames.isLoopback(bindHost);
    }
}
