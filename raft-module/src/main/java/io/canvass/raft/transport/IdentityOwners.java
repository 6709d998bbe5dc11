package io.canvass.raft.transport;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

import io.canvass.raft.core.ReplicaKey;

/**
 * Tracks which process holds each replica's identity, to detect copied data directories. Not thread-safe.
 *
 * <p>A process locks its directory and durably increments a start counter before any handshake. Two processes of one
 * replica can therefore overlap only if the directory was copied. The connected process is preferred, because a copy
 * may lack entries and votes that the original acknowledged.
 *
 * <p>A process gets requests only at its member's address. One that has only dialled in, and has neither campaigned nor
 * led, has therefore acknowledged nothing. It is <em>provisional</em>, and yields to the process at that address.
 *
 * <p>Handshakes can be delayed or reordered, so a handshake from an older process proves nothing. Each of the following
 * proves that the directory was copied:
 *
 * <ul>
 *   <li>two processes have the same start count;
 *   <li>an older process knows the process number of a newer one;
 *   <li>an older process responds after the handshake of a newer one has arrived.
 * </ul>
 */
final class IdentityOwners {
    /** Maximum number of replicas to track. The least recently used is evicted. */
    private static final int MAX_REPLICAS = 1024;

    private static final long FIRM = -1;

    /** How a process came into contact with this one. */
    enum Contact {
        /** It answered at its member's address. */
        ANSWERED,
        /** It dialled in, and this process is dialling its member's address. */
        CALLED,
        /** It dialled in, and this process knows no address to compare it with. */
        CALLED_AS_STRANGER
    }

    /** The result of a process's claim to a replica's identity. */
    enum Claim {
        ACCEPTED,
        /** Refused for now: the holder may still be running, or the claimant may already have exited. */
        DISPUTED,
        /** Refused permanently: two processes are running on copies of one directory. */
        PROVEN_COPY
    }

    /**
     * @param outlived the number of a competing process, if this process still responded after the competitor's
     *     handshake; otherwise 0
     * @param refused the number of a process that was refused in favour of this or an earlier holder, and not accepted
     *     since; 0 if none
     * @param settled whether an operator has resolved the dispute; this process is then preferred only while connected
     * @param yieldsFrom the lowest start count to which a provisional process yields; otherwise {@link #FIRM}
     */
    private record Holder(Incarnation incarnation, long outlived, long refused, boolean settled, long yieldsFrom) {
        boolean yieldsTo(Incarnation claimant) {
            return yieldsFrom != FIRM && claimant.starts() >= yieldsFrom;
        }

        Holder firm() {
            return new Holder(incarnation, outlived, refused, settled, FIRM);
        }

        boolean precedes(Incarnation claimant) {
            return settled || claimant.starts() > incarnation.starts();
        }

        Holder refusing(Incarnation claimant) {
            return refused == 0 ? new Holder(incarnation, outlived, claimant.process(), settled, yieldsFrom) : this;
        }

        /** A dispute persists even if the accepted process restarts. */
        Holder followedBy(Incarnation next) {
            // A process may displace this one only if the starts that its directory lacks were all provisional.
            boolean stillProvisional = yieldsFrom != FIRM && next.starts() == incarnation.starts() + 1;
            long least = stillProvisional ? yieldsFrom : next.starts();
            return new Holder(next, 0, settled || refused == next.process() ? 0 : refused, false, least);
        }
    }

    private final Map<ReplicaKey, Holder> holders = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<ReplicaKey, Holder> eldest) {
            return size() > MAX_REPLICAS;
        }
    };

    Optional<Incarnation> of(ReplicaKey replica) {
        return Optional.ofNullable(holders.get(replica)).map(Holder::incarnation);
    }

    /**
     * @param rival the process in whose favour the claimant was refused earlier; 0 if none
     * @param holderConnected whether the holder has an open stream
     */
    Claim claim(ReplicaKey replica, Incarnation claimant, Contact contact, long rival, boolean holderConnected) {
        Holder holder = holders.get(replica);
        if (holder == null || holder.incarnation().process() == claimant.process()) {
            return accept(replica, claimant, contact);
        }
        if ((holder.precedes(claimant) && !holderConnected)
                || (contact == Contact.ANSWERED && holder.yieldsTo(claimant))) {
            return accept(replica, claimant, contact);
        }
        holders.put(replica, holder.refusing(claimant));
        return !holder.yieldsTo(claimant) && isProven(holder, claimant, rival) ? Claim.PROVEN_COPY : Claim.DISPUTED;
    }

    private Claim accept(ReplicaKey replica, Incarnation claimant, Contact contact) {
        if (of(replica).filter(claimant::equals).isEmpty()) {
            Holder before = holders.get(replica);
            holders.put(replica, before == null
                    ? new Holder(claimant, 0, 0, false, claimant.starts())
                    : before.followedBy(claimant));
        }
        if (contact != Contact.CALLED) {
            acted(replica, claimant);
        }
        return Claim.ACCEPTED;
    }

    /** Records that this process may have changed its directory in a way that the cluster relies on. */
    void acted(ReplicaKey replica, Incarnation incarnation) {
        holders.computeIfPresent(
                replica, (_, holder) -> holder.incarnation().equals(incarnation) ? holder.firm() : holder);
    }

    /** Whether another process holds the identity now. */
    boolean isDisplaced(ReplicaKey replica, Incarnation incarnation) {
        Holder holder = holders.get(replica);
        return holder != null && !holder.incarnation().equals(incarnation);
    }

    private static boolean isProven(Holder holder, Incarnation claimant, long rival) {
        return holder.precedes(claimant)
                ? holder.outlived() == claimant.process()
                : claimant.starts() == holder.incarnation().starts() || rival == holder.incarnation().process();
    }

    /** Records that this process was still responding after the handshake of a competing process arrived. */
    void outlived(ReplicaKey replica, Incarnation incarnation, long claimant) {
        holders.computeIfPresent(replica, (_, holder) -> holder.incarnation().equals(incarnation)
                ? new Holder(incarnation, claimant, holder.refused(), holder.settled(), holder.yieldsFrom())
                : holder);
    }

    /** Records that this incarnation has given up the replica's identity. */
    void withdrawn(ReplicaKey replica, Incarnation incarnation) {
        if (of(replica).filter(incarnation::equals).isPresent()) {
            holders.remove(replica);
        }
    }

    /** Records that an operator has resolved all disputes. */
    void settled() {
        holders.replaceAll((_, holder) -> new Holder(
                holder.incarnation(), holder.outlived(), holder.refused(), holder.refused() != 0, holder.yieldsFrom()));
    }
}
