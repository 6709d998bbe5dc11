package io.canvass.raft.transport;

import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.random.RandomGenerator;

import io.canvass.raft.core.Lane;
import io.canvass.raft.core.ReplicaKey;

/**
 * The rules for one process's peer streams: it accepts handshakes, selects streams, matches responses to requests and
 * reports lost streams. It has no I/O, clock or threads, so the simulator uses it too. Thread-safe and non-blocking.
 *
 * <p><b>Rules</b>
 *
 * <ul>
 *   <li>One stream is active per replica, lane and direction, and a newer one replaces it. An incoming stream never
 *       replaces the stream of another replica, even if that replica has the same node ID.
 *   <li>A response uses the stream of its request. It is dropped if that stream has ended or was replaced.
 *   <li>Each stream numbers its requests from a random first number, so responses meant for another stream or an
 *       earlier process do not match.
 *   <li>The loss of an outgoing stream is reported to the core once, after the stream's last message.
 *   <li>If two processes claim to be one replica, the connected one is kept and the other is refused, unless only
 *       the other has answered at the member's address. See {@link IdentityOwners}.
 * </ul>
 *
 * <p><b>Handshake.</b> Each end of a connection has its own table and its own stream object.
 *
 * <ol>
 *   <li>The dialler sends {@link #greeting} as the first message.
 *   <li>The peer passes it to {@link #greeted}. If it is accepted, the peer closes any replaced stream and responds
 *       with its key and incarnation. Otherwise the peer sends the reason and closes the new stream.
 *   <li>The dialler passes the response to {@link #opened}, closes any replaced stream and reports its loss to the
 *       core.
 * </ol>
 *
 * <p><b>Requests</b>
 *
 * <ol>
 *   <li>{@link #request} returns the stream and wire number for a request. Without a stream, the request is dropped.
 *   <li>The peer passes that number to {@link #requestArrived}, and gives its core the returned correlation ID.
 *   <li>{@link #response} maps the same correlation ID back to the stream and wire number for the response.
 *   <li>The dialler passes that number to {@link #responseArrived}, which returns the request's original correlation
 *       ID.
 * </ol>
 *
 * <p>When a stream ends, each end calls {@link #ended} and reports the result to its core. A restarted process uses a
 * new table.
 *
 * <p><b>Duplicate processes.</b> After refusing one process, use the streams in {@link Welcome.Refused#ask} to ask the
 * other process whether it is alive, and call {@link #confirmed} if it responds. A dialler refused with
 * {@link RefusalReason#DIRECTORY_IN_USE} calls {@link #disputed} and retries later. A dialler refused with
 * {@link RefusalReason#DIRECTORY_COPIED} calls {@link #withdraw} and stops its core, and its peers then call
 * {@link #withdrawn}.
 *
 * @param <S> the stream type, compared by identity
 */
public final class StreamTable<S> {
    /** Upper bound for a stream's first request number, so that numbers cannot overflow. */
    private static final long FIRST_NUMBERS = 1L << 62;

    private final UUID clusterId;
    private final ReplicaKey self;
    private final Incarnation incarnation;
    private final int protocolVersion;
    private final RandomGenerator random;
    private final Starts starts;
    private final IdentityHashMap<S, Line<S>> lines = new IdentityHashMap<>();
    private final Map<Place, Line<S>> inUse = new HashMap<>();
    private final IdentityOwners holders = new IdentityOwners();
    private Set<String> dialledNodes = Set.of();
    private long rival;
    private boolean stopped;

    private enum Direction {
        INBOUND,
        DIALLED
    }

    /** @param peer has no directory ID for an outgoing stream, because each node is dialled at a single address */
    private record Place(Direction direction, ReplicaKey peer, Lane lane) {}

    private record Line<S>(
            S stream, Place place, ReplicaKey peer, Incarnation incarnation, OutstandingRequests outstanding) {
        Optional<Lost> lost() {
            return place.direction() == Direction.DIALLED ? Optional.of(new Lost(peer, place.lane())) : Optional.empty();
        }
    }

    /**
     * Where to send a message.
     *
     * @param number the message's correlation ID on this stream
     */
    public record Route<S>(S stream, long number) {}

    /** A stream loss that must be reported to the core. */
    public record Lost(ReplicaKey peer, Lane lane) {}

    /** Notified of each new process of a peer, before any message from it. The table is locked during the call. */
    @FunctionalInterface
    public interface Starts {
        /** @param again whether an earlier process of the replica was connected, which must therefore have ended */
        void started(ReplicaKey peer, boolean again);
    }

    /** Creates a table without a listener for new processes. */
    public StreamTable(
            UUID clusterId, ReplicaKey self, Incarnation incarnation, int protocolVersion, RandomGenerator random) {
        this(clusterId, self, incarnation, protocolVersion, random, (_, _) -> {});
    }

    /**
     * @param self this replica, including its directory ID
     * @param incarnation this process
     * @param protocolVersion the highest version that this replica supports
     * @param random must differ between two processes of a replica
     */
    public StreamTable(
            UUID clusterId, ReplicaKey self, Incarnation incarnation, int protocolVersion, RandomGenerator random, Starts starts) {
        this.starts = starts;
        this.clusterId = clusterId;
        this.self = self;
        this.incarnation = incarnation;
        this.protocolVersion = protocolVersion;
        this.random = random;
    }

    Incarnation incarnation() {
        return incarnation;
    }

    /** Sets the nodes whose addresses this process dials. */
    synchronized void dials(Set<String> nodeIds) {
        dialledNodes = Set.copyOf(nodeIds);
    }

    // ---- handshake

    /** @param to the expected peer, whose directory ID may be unassigned */
    public synchronized Greeting greeting(ReplicaKey to, Lane lane) {
        return new Greeting(
                clusterId, self, to, lane, TransportConfig.OLDEST_PROTOCOL_VERSION, protocolVersion, incarnation, rival);
    }

    /** Runs the handshake checks that do not depend on existing streams. Returns the refusal, if any. */
    public Optional<Welcome.Refused<S>> objection(Greeting greeting) {
        if (!greeting.clusterId().equals(clusterId)) {
            return refused(RefusalReason.INCONSISTENT_CLUSTER_ID, "This replica belongs to cluster " + clusterId);
        }
        if (!greeting.to().matches(self)) {
            return refused(RefusalReason.INVALID_VOTER_KEY, "This replica is " + self + ", not " + greeting.to());
        }
        if (!canBePeer(greeting.from())) {
            return refused(
                    RefusalReason.INVALID_SENDER, "The handshake from " + greeting.from() + " does not identify a peer");
        }
        if (!speaks(greeting.minVersion(), greeting.maxVersion())) {
            return refused(
                    RefusalReason.UNSUPPORTED_VERSION,
                    "This replica supports protocol versions " + TransportConfig.OLDEST_PROTOCOL_VERSION + " to "
                            + protocolVersion);
        }
        return Optional.empty();
    }

    private Optional<Welcome.Refused<S>> refused(RefusalReason reason, String why) {
        return Optional.of(new Welcome.Refused<>(reason, why, 0, List.of()));
    }

    /**
     * A peer needs its own node ID and directory ID. A peer with this replica's directory ID is running on a copied
     * disk.
     */
    private boolean canBePeer(ReplicaKey from) {
        return from.isKnown()
                && from.nodeId().length() <= TransportConfig.MAX_NODE_ID_LENGTH
                && !from.directoryId().equals(ReplicaKey.UNASSIGNED)
                && !from.directoryId().equals(self.directoryId())
                && !from.nodeId().equals(self.nodeId());
    }

    /**
     * Whether this version range overlaps this replica's. Values are unsigned on the wire, so huge ones appear
     * negative.
     */
    boolean speaks(int min, int max) {
        return 0 <= min && min <= max && min <= protocolVersion && max >= TransportConfig.OLDEST_PROTOCOL_VERSION;
    }

    /** Handles the greeting on an incoming stream. */
    public synchronized Welcome<S> greeted(S stream, Greeting greeting) {
        Optional<Welcome.Refused<S>> objection = objection(greeting);
        if (objection.isPresent()) {
            return objection.get();
        }
        Place place = new Place(Direction.INBOUND, greeting.from(), greeting.lane());
        return claim(
                new Line<>(stream, place, greeting.from(), greeting.incarnation(), numbers(greeting.lane())),
                greeting.rival());
    }

    /**
     * Handles the peer's acceptance of an outgoing stream.
     *
     * @param peer the key in the response, including the directory ID
     * @param answered the incarnation in the response
     */
    public synchronized Welcome<S> opened(S stream, ReplicaKey peer, Lane lane, Incarnation answered) {
        Place place = new Place(Direction.DIALLED, ReplicaKey.ofNode(peer.nodeId()), lane);
        return claim(new Line<>(stream, place, peer, answered, numbers(lane)), 0);
    }

    private OutstandingRequests numbers(Lane lane) {
        return new OutstandingRequests(random.nextLong(FIRST_NUMBERS), StreamBounds.outstandingRequests(lane));
    }

    private Welcome<S> claim(Line<S> line, long knownRival) {
        if (stopped) {
            return new Welcome.Refused<>(
                    RefusalReason.WITHDRAWN,
                    "Replica " + self + " has stopped, because another process runs on a copy of its data directory",
                    0,
                    List.of());
        }
        Optional<Incarnation> holder = holders.of(line.peer());
        List<S> held = lines.values().stream()
                .filter(other -> other.peer().equals(line.peer()) && holder.equals(Optional.of(other.incarnation())))
                .map(Line::stream)
                .toList();
        return switch (holders.claim(line.peer(), line.incarnation(), contact(line), knownRival, !held.isEmpty())) {
            case ACCEPTED -> {
                if (!holder.equals(Optional.of(line.incarnation()))) {
                    starts.started(line.peer(),
                            holder.filter(before -> line.incarnation().starts() > before.starts()).isPresent());
                }
                yield use(line);
            }
            case DISPUTED ->
                new Welcome.Refused<>(
                        RefusalReason.DIRECTORY_IN_USE,
                        "Replica " + line.peer() + " has already connected from " + holder.orElseThrow()
                                + ", but this connection is from " + line.incarnation(),
                        holder.orElseThrow().process(),
                        held);
            case PROVEN_COPY ->
                new Welcome.Refused<>(
                        RefusalReason.DIRECTORY_COPIED,
                        held.isEmpty()
                                ? outdatedCopy(line, holder.orElseThrow())
                                : runningCopy(line, holder.orElseThrow()),
                        holder.orElseThrow().process(),
                        held);
        };
    }

    private IdentityOwners.Contact contact(Line<S> line) {
        if (line.place().direction() == Direction.DIALLED) {
            return IdentityOwners.Contact.ANSWERED;
        }
        return dialledNodes.contains(line.peer().nodeId())
                ? IdentityOwners.Contact.CALLED
                : IdentityOwners.Contact.CALLED_AS_STRANGER;
    }

    private static String runningCopy(Line<?> line, Incarnation holder) {
        return "Two processes run as " + line.peer() + ", on copies of one data directory: " + holder + " stays connected, and "
                + line.incarnation() + " is refused";
    }

    private static String outdatedCopy(Line<?> line, Incarnation holder) {
        return "The data directory of " + line.peer() + " was rolled back or copied: " + line.incarnation() + " is refused,"
                + " because it lacks the changes of " + holder + ", which is no longer connected. If the disk was rolled back, treat"
                + " it as lost";
    }

    private Welcome<S> use(Line<S> line) {
        lines.put(line.stream(), line);
        Line<S> before = inUse.put(line.place(), line);
        if (before == null) {
            return new Welcome.Accepted<>(Optional.empty(), Optional.empty());
        }
        lines.remove(before.stream());
        return new Welcome.Accepted<>(Optional.of(before.stream()), before.lost());
    }

    // ---- two processes of one replica

    /** Records that the process on this stream was still alive after another process claimed its identity. */
    public synchronized void confirmed(S stream, long claimant) {
        Line<S> line = lines.get(stream);
        if (line != null) {
            holders.outlived(line.peer(), line.incarnation(), claimant);
        }
    }

    /** Records that the process on this stream campaigns or leads. Call it before {@link #requestArrived}. */
    synchronized void acted(S stream) {
        Line<S> line = lines.get(stream);
        if (line != null) {
            holders.acted(line.peer(), line.incarnation());
        }
    }

    /** Records that the process on this stream has withdrawn, so another process of that replica may be accepted. */
    public synchronized void withdrawn(S stream) {
        Line<S> line = lines.get(stream);
        if (line != null) {
            holders.withdrawn(line.peer(), line.incarnation());
        }
    }

    /**
     * Records that an operator has resolved all disputes. Once the accepted process of a disputed replica disconnects,
     * the next process is accepted regardless of its start count.
     */
    synchronized void settled() {
        holders.settled();
    }

    /** Records that a peer refused this process in favour of another. Later greetings name that process. */
    public synchronized void disputed(long process) {
        rival = process;
    }

    /**
     * Withdraws this process because its directory was copied. All later handshakes are refused, and no messages are
     * sent or delivered.
     *
     * @return the open streams, on which the caller must announce the withdrawal before closing them
     */
    public synchronized List<S> withdraw() {
        stopped = true;
        List<S> open = List.copyOf(lines.keySet());
        lines.clear();
        inUse.clear();
        return open;
    }

    /** Whether {@link #withdraw} was called, after which no peer may be dialled. */
    public synchronized boolean hasWithdrawn() {
        return stopped;
    }

    // ---- messages

    /**
     * Registers and routes an outgoing request. If it is not sent, call {@link #responseArrived} to unregister it.
     *
     * @param correlation the core's ID for the request
     */
    public synchronized Optional<Route<S>> request(ReplicaKey to, Lane lane, long correlation) {
        Line<S> line = inUse.get(new Place(Direction.DIALLED, ReplicaKey.ofNode(to.nodeId()), lane));
        return line == null || !line.peer().matches(to)
                ? Optional.empty()
                : Optional.of(new Route<>(line.stream(), line.outstanding().add(correlation)));
    }

    /**
     * Registers a request from an incoming stream.
     *
     * @return the correlation ID for the core; empty if the stream is no longer active and the request must be dropped
     */
    public synchronized OptionalLong requestArrived(S stream, long number) {
        Line<S> line = lines.get(stream);
        return line == null || holders.isDisplaced(line.peer(), line.incarnation())
                ? OptionalLong.empty()
                : OptionalLong.of(line.outstanding().add(number));
    }

    /** Routes an outgoing response. Returns empty if the request's stream is no longer active. */
    public synchronized Optional<Route<S>> response(ReplicaKey to, Lane lane, long correlation) {
        Line<S> line = inUse.get(new Place(Direction.INBOUND, to, lane));
        long number = line == null ? OutstandingRequests.NONE : line.outstanding().remove(correlation);
        return line == null || number == OutstandingRequests.NONE
                ? Optional.empty()
                : Optional.of(new Route<>(line.stream(), number));
    }

    /**
     * Matches a response on an outgoing stream to its request.
     *
     * @return the core's ID for the request; empty if none matches and the response must be dropped
     */
    public synchronized OptionalLong responseArrived(S stream, long number) {
        Line<S> line = lines.get(stream);
        long correlation = line == null ? OutstandingRequests.NONE : line.outstanding().remove(number);
        return correlation == OutstandingRequests.NONE ? OptionalLong.empty() : OptionalLong.of(correlation);
    }

    /** The active outgoing stream to this replica. */
    synchronized Optional<S> dialled(ReplicaKey to, Lane lane) {
        return Optional.ofNullable(inUse.get(new Place(Direction.DIALLED, ReplicaKey.ofNode(to.nodeId()), lane)))
                .filter(line -> line.peer().matches(to))
                .map(Line::stream);
    }

    /**
     * Whether a stream from this peer is open. Its process then counts as alive, even if its port refuses connections.
     */
    public synchronized boolean hasStreamFrom(ReplicaKey peer) {
        return inUse.keySet().stream().anyMatch(place -> place.direction() == Direction.INBOUND && place.peer().matches(peer));
    }

    // ---- closing

    /** Removes a stream that either side has closed. Returns the loss to report to the core, if any. */
    public synchronized Optional<Lost> ended(S stream) {
        Line<S> line = lines.remove(stream);
        if (line == null) {
            return Optional.empty();
        }
        inUse.remove(line.place());
        return line.lost();
    }
}
