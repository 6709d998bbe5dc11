package io.canvass.raft.simulation;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Lane;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.transport.Greeting;
import io.canvass.raft.transport.Incarnation;
import io.canvass.raft.transport.StreamTable;
import io.canvass.raft.transport.Welcome;

/**
 * The streams of one process, managed by the production {@link StreamTable}. A stream is opened on demand, and
 * connecting succeeds or fails immediately.
 */
final class Streams {
    /** A stream, shared by its two ends. */
    static final class Stream {
        private final Streams dialler;
        private final Streams acceptor;
        private final Lane lane;

        private Stream(Streams dialler, Streams acceptor, Lane lane) {
            this.dialler = dialler;
            this.acceptor = acceptor;
            this.lane = lane;
        }

        Lane lane() {
            return lane;
        }
    }

    private record Dial(Streams dialler, ReplicaKey to, Lane lane) {}

    private final Simulation simulation;
    private final SimulatedReplica replica;
    private final StreamTable<Stream> table;
    private final List<Stream> open = new ArrayList<>();
    private final Set<Dial> backlog = new LinkedHashSet<>();

    Streams(Simulation simulation, SimulatedReplica replica, RandomGenerator random) {
        this.simulation = simulation;
        this.replica = replica;
        this.table = new StreamTable<>(
                RunOptions.CLUSTER,
                replica.key(),
                new Incarnation(replica.life(), 1 + random.nextLong(Long.MAX_VALUE - 1)),
                replica.version(),
                random,
                (peer, again) -> {
                    if (again) {
                        replica.peerRestarted(peer);
                    }
                });
    }

    /** The stream and correlation ID for this message; empty if there is no stream. */
    Optional<StreamTable.Route<Stream>> route(Effect.Send send) {
        if (send.message() instanceof Message.Response) {
            return table.response(send.to(), send.lane(), send.correlation());
        }
        Optional<StreamTable.Route<Stream>> route = table.request(send.to(), send.lane(), send.correlation());
        if (route.isEmpty() && dial(send.to(), send.lane())) {
            return table.request(send.to(), send.lane(), send.correlation());
        }
        return route;
    }

    /** Whether a stream to this peer exists on this lane, after trying to open one. */
    boolean isReady(ReplicaKey to, Lane lane) {
        SimulatedReplica peer = simulation.replica(to.nodeId());
        return open.stream().anyMatch(one -> one.dialler == this && one.lane == lane && one.acceptor.replica == peer)
                || dial(to, lane);
    }

    private boolean dial(ReplicaKey to, Lane lane) {
        SimulatedReplica peer = simulation.replica(to.nodeId());
        if (!simulation.network().isOpen(replica, peer)) {
            return false;
        }
        Streams other = peer.streams();
        if (peer.isPaused()) {
            other.backlog.add(new Dial(this, to, lane));
            return false;
        }
        Stream stream = new Stream(this, other, lane);
        Greeting greeting = table.greeting(to, lane);
        boolean admitted = other.admits(stream, other.table.greeted(stream, greeting))
                && admits(stream, table.opened(stream, peer.key(), lane, other.incarnationFor(greeting)));
        if (!admitted) {
            endBothEnds(stream);
        }
        return admitted;
    }

    /** Opens the streams that were dialled during a pause, because a kernel accepts connections meanwhile. */
    void acceptBacklog() {
        List<Dial> waiting = List.copyOf(backlog);
        backlog.clear();
        for (Dial dial : waiting) {
            SimulatedReplica from = dial.dialler().replica;
            if (from.isUp() && !from.isPaused() && from.streams() == dial.dialler()) {
                dial.dialler().isReady(dial.to(), dial.lane());
            }
        }
    }

    /** A process outside the simulation opens a stream on each lane and sends nothing but its greeting. */
    void dialledBy(ReplicaKey stranger) {
        int version = replica.version();
        for (Lane lane : Lane.values()) {
            Stream stream = new Stream(this, this, lane);
            Greeting greeting = new Greeting(RunOptions.CLUSTER, stranger, replica.key(), lane, 0, version, new Incarnation(1, 1), 0);
            admits(stream, table.greeted(stream, greeting));
        }
    }

    private Incarnation incarnationFor(Greeting greeting) {
        return table.greeting(greeting.from(), greeting.lane()).incarnation();
    }

    /** Handles the handshake's result, and returns whether this end accepted the stream. */
    private boolean admits(Stream stream, Welcome<Stream> welcome) {
        return switch (welcome) {
            case Welcome.Accepted<Stream>(Optional<Stream> replaced, Optional<StreamTable.Lost> lost) -> {
                open.add(stream);
                replaced.ifPresent(this::endBothEnds);
                lost.ifPresent(this::tell);
                yield true;
            }
            case Welcome.Refused<Stream> refused -> {
                simulation.tally().count(Tally.Count.STREAM_REFUSED);
                replica.trace("refuses a stream: " + refused.reason() + ", " + refused.why());
                yield false;
            }
        };
    }

    /** The correlation ID to give the core with an incoming message; empty to drop the message. */
    OptionalLong arrived(Stream stream, long number, Message message) {
        return message instanceof Message.Request
                ? table.requestArrived(stream, number)
                : table.responseArrived(stream, number);
    }

    private void endBothEnds(Stream stream) {
        stream.dialler.ended(stream);
        stream.acceptor.ended(stream);
    }

    private void ended(Stream stream) {
        if (open.remove(stream)) {
            table.ended(stream).ifPresent(this::tell);
        }
    }

    private void tell(StreamTable.Lost lost) {
        if (replica.isUp() && replica.streams() == this) {
            replica.streamLost(lost.peer(), lost.lane());
        }
    }

    /** Breaks all streams to and from this peer on this lane. */
    void breakWith(SimulatedReplica other, Lane lane) {
        for (Stream stream : List.copyOf(open)) {
            if (stream.lane == lane && (stream.dialler.replica == other || stream.acceptor.replica == other)) {
                endBothEnds(stream);
            }
        }
    }

    /** Breaks the streams that this process opened to the peer. */
    void reset(SimulatedReplica other) {
        for (Stream stream : List.copyOf(open)) {
            if (stream.dialler == this && stream.acceptor.replica == other) {
                endBothEnds(stream);
            }
        }
    }

    /** Called when this process crashes. Each peer notices after a random delay. */
    void crashed(LongSupplier delayNanos) {
        for (Stream stream : open) {
            Streams other = stream.dialler == this ? stream.acceptor : stream.dialler;
            simulation.agenda().in(delayNanos.getAsLong(), () -> other.ended(stream));
        }
    }
}
