package io.canvass.kv.node.config;

import io.canvass.raft.transport.PeerTls;

/**
 * Who can act as a peer. The peer port has no tokens: any caller may join, and the leader trusts the requests that a
 * member forwards. Only TLS keeps other machines out.
 */
public final class PeerExposure {
    private PeerExposure() {}

    /**
     * The modes {@code accept} and {@code dial} pass, because a running cluster has no other way to TLS.
     *
     * @throws InvalidSettingException if other machines could reach a port without TLS, and no setting allows that
     */
    static void check(KvProperties properties, ClusterPlan plan) {
        KvProperties.Peer peer = properties.peer();
        if (isOpen(properties, plan) && !peer.tls().isOn() && !peer.insecure() && !properties.security().insecure()) {
            throw new InvalidSettingException(
                    "kv.peer.tls.bundle",
                    "",
                    "the peer port listens on " + plan.bindHost() + ", so any machine that reaches it could join the"
                            + " cluster and get full access. The node was not started",
                    "set up TLS between nodes, with kvctl init or as in docs/operate/tls.md. If the other nodes run"
                            + " without TLS, begin with kv.peer.tls.mode=accept. If only members can reach the port,"
                            + " you can set kv.peer.insecure=true instead");
        }
    }

    /** Whether other machines can use the peer port without a certificate. */
    public static boolean isOpen(KvProperties properties, ClusterPlan plan) {
        KvProperties.Tls tls = properties.peer().tls();
        return !PeerAddresses.isThisMachineOnly(plan.bindHost()) && !(tls.isOn() && tls.mode() == PeerTls.Mode.REQUIRE);
    }
}
