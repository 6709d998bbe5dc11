package io.canvass.raft.transport;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Configuration.Member;
import io.canvass.raft.core.Lane;
import io.canvass.raft.core.ReplicaKey;
import io.grpc.Channel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maintains a link to every other member of the configuration. Thread-safe. */
final class Dialler {
    private static final Logger LOG = LoggerFactory.getLogger(Dialler.class);

    private final PeerContext context;
    private final ConcurrentMap<String, PeerLink> links = new ConcurrentHashMap<>();

    /** The status of members that have no link because their address is invalid. */
    private final ConcurrentMap<String, Transport.PeerConnection> undialled = new ConcurrentHashMap<>();

    Dialler(PeerContext context) {
        this.context = context;
    }

    synchronized void connect(Configuration configuration) {
        undialled.clear();
        Map<String, Member> members = new TreeMap<>();
        for (Member member : configuration.members()) {
            if (!member.key().nodeId().equals(context.config().self().nodeId())) {
                members.put(member.key().nodeId(), member);
            }
        }
        for (String nodeId : links.keySet()) {
            if (!members.containsKey(nodeId)) {
                drop(nodeId, "The peer is no longer a member");
            }
        }
        members.values().forEach(this::link);
    }

    private void link(Member member) {
        String nodeId = member.key().nodeId();
        PeerAddress address;
        try {
            address = PeerAddress.parse(member.address());
        } catch (IllegalArgumentException e) {
            drop(nodeId, "Its address changed");
            String why = "Its address " + e.getMessage();
            undialled.put(
                    nodeId,
                    new Transport.PeerConnection(member.key(), member.address(), false, System.nanoTime(), why, Optional.empty()));
            LOG.warn("Cannot connect to {}: {}. Correct the member's address.", nodeId, why);
            return;
        }
        PeerLink existing = links.get(nodeId);
        if (existing != null && existing.takesOver(member.key(), address)) {
            return;
        }
        drop(nodeId, "Its address or directory changed");
        PeerLink link = new PeerLink(context, member.key(), address);
        links.put(nodeId, link);
        link.open();
    }

    private void drop(String nodeId, String why) {
        PeerLink link = links.remove(nodeId);
        if (link != null) {
            link.close(why);
        }
    }

    /** Connects now to a peer that has just started. May be called from any thread. */
    void redial(String nodeId) {
        PeerLink link = links.get(nodeId);
        if (link != null) {
            link.lane(Lane.CONTROL).redial();
            link.lane(Lane.DATA).redial();
        }
    }

    /** May be called from any thread. */
    boolean prepare(String nodeId, Lane lane) {
        PeerLink link = links.get(nodeId);
        return link != null && link.prepare(lane);
    }

    /** Empty unless this replica is another member. May be called from any thread. */
    Optional<PeerLink> linkTo(ReplicaKey replica) {
        return Optional.ofNullable(links.get(replica.nodeId())).filter(link -> link.leadsTo(replica));
    }

    /** @throws TransportException if there is no link to this member */
    Channel channelTo(String nodeId) {
        PeerLink link = links.get(nodeId);
        if (link == null) {
            throw new TransportException("Node " + nodeId + " is not a peer of " + context.config().self().nodeId()
                    + "; nothing was sent. The members are " + links.keySet() + ".");
        }
        return link.serviceChannel();
    }

    Map<String, Transport.PeerConnection> peers() {
        Map<String, Transport.PeerConnection> peers = new TreeMap<>(undialled);
        links.forEach((nodeId, link) -> peers.put(nodeId, link.status()));
        return peers;
    }

    /** Must be called on the dial loop. */
    void closeNow() {
        links.values().forEach(link -> link.closeNow("This replica is closing its transport"));
        links.clear();
    }
}
