package io.canvass.raft.simulation;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Lane;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.transport.StreamTable;
import org.jspecify.annotations.Nullable;

/**
 * An unreliable network. Messages can be delayed, reordered, lost or duplicated, and requests can survive restarts.
 * Links are cut per direction. As in the peer protocol, a response reaches only the process that sent the request,
 * except that a control lane response may also reach the same server's next process after a restart.
 */
final class Network {
    /**
     * @param delayNanos the maximum normal delay
     * @param spikeNanos the maximum delay during a spike
     * @param spikes the fraction of messages delayed by a spike
     * @param lost the fraction that is lost
     * @param doubled the fraction that is duplicated
     * @param inOrder whether each lane preserves order; a run that starts this way uses {@link Streams}
     */
    record Weather(
            long delayNanos, long spikeNanos, double spikes, double lost, double doubled, boolean inOrder) {
        static final Weather CALM = steady(RunOptions.TIMEOUT_NANOS / 100);

        /** No loss, duplication or delay spikes. */
        static Weather steady(long delayNanos) {
            return new Weather(delayNanos, 1, 0, 0, 0, false);
        }

        /** Reliable, ordered delivery. */
        static Weather settled(long delayNanos) {
            return new Weather(delayNanos, 1, 0, 0, 0, true);
        }

        static Weather draw(RandomGenerator random) {
            long timeout = RunOptions.TIMEOUT_NANOS;
            long[] delays = {timeout / 200, timeout / 50, timeout / 10, timeout / 3};
            double[] shares = {0, 0, 0.01, 0.1, 0.1, 0.4};
            return new Weather(
                    delays[random.nextInt(delays.length)],
                    timeout * (1 + random.nextInt(3)),
                    shares[random.nextInt(shares.length)] / 2,
                    shares[random.nextInt(shares.length)],
                    shares[random.nextInt(shares.length)],
                    random.nextInt(3) == 0);
        }
    }

    /** The incarnation that sent a request, and its correlation ID. */
    private record Asked(long life, long correlation) {}

    private record Way(int from, int to, Lane lane) {}

    /**
     * @param sender the sender's identity at the time of sending
     * @param life the sender's incarnation
     */
    record Envelope(
            SimulatedReplica from,
            ReplicaKey sender,
            long life,
            SimulatedReplica to,
            Lane lane,
            long correlation,
            Message message,
            Streams.@Nullable Stream stream) {}

    private final Simulation simulation;
    private final RandomGenerator random;
    private final boolean[][] cut;
    private final Map<Long, Asked> asked = new HashMap<>();
    private final Map<Way, Long> lastOnWay = new HashMap<>();
    /** Whether messages use streams, as in production. Otherwise each travels independently, which is harsher. */
    private final boolean onStreams;

    private Weather weather;
    private Predicate<Envelope> detains = envelope -> false;
    private final List<Envelope> detained = new ArrayList<>();

    Network(Simulation simulation, RandomGenerator random) {
        this.simulation = simulation;
        this.random = random;
        this.weather = simulation.options().weather();
        this.onStreams = weather.inOrder();
        int members = simulation.options().servers();
        this.cut = new boolean[members][members];
    }

    void send(SimulatedReplica from, Effect.Send send) {
        SimulatedReplica to = simulation.replica(send.to().nodeId());
        Envelope envelope = new Envelope(
                from, from.key(), from.life(), to, send.lane(), send.correlation(), send.message(), null);
        if (simulation.links().drops(envelope)) {
            trace(envelope, "is dropped silently");
        } else if (simulation.links().isTooLarge(envelope)) {
            trace(envelope, "is too large for its link");
            simulation.agenda().in(Links.DEAD_LINK_NANOS, () -> breakStreams(from, to, send.lane()));
        } else if (onStreams) {
            sendOnStream(envelope, send);
        } else {
            sendAlone(envelope);
        }
    }

    private void sendOnStream(Envelope envelope, Effect.Send send) {
        Optional<StreamTable.Route<Streams.Stream>> route = envelope.from().streams().route(send);
        if (route.isEmpty()) {
            simulation.tally().count(Tally.Count.NO_STREAM);
            trace(envelope, "has no stream");
            return;
        }
        boolean cutOff = isTunnelCut(envelope).orElse(cut[envelope.from().number()][envelope.to().number()]);
        if (cutOff || random.nextDouble() < weather.lost()) {
            simulation.tally().count(cutOff ? Tally.Count.LOST_ON_A_CUT_LINK : Tally.Count.LOST);
            trace(envelope, "is lost, and its stream breaks");
            // If the link is cut, both ends notice only after a delay.
            long noticed = cutOff ? 1 + random.nextLong(RunOptions.TIMEOUT_NANOS) : 0;
            simulation.agenda().in(noticed, () -> breakStreams(envelope.from(), envelope.to(), send.lane()));
            return;
        }
        StreamTable.Route<Streams.Stream> on = route.get();
        deliverLater(new Envelope(
                envelope.from(),
                envelope.sender(),
                envelope.life(),
                envelope.to(),
                envelope.lane(),
                on.number(),
                envelope.message(),
                on.stream()));
    }

    /** Breaks one lane's streams between two servers, and notifies both nodes. */
    void breakStreams(SimulatedReplica one, SimulatedReplica other, Lane lane) {
        if (!onStreams) {
            one.streamLost(other.key(), lane);
            other.streamLost(one.key(), lane);
        } else if (one.isUp()) {
            one.streams().breakWith(other, lane);
        } else if (other.isUp()) {
            other.streams().breakWith(one, lane);
        }
    }

    private void sendAlone(Envelope envelope) {
        SimulatedReplica from = envelope.from();
        if (detains.test(envelope)) {
            trace(envelope, "is detained");
            detained.add(envelope);
            return;
        }
        boolean cutOff =
                isTunnelCut(envelope).orElse(cut[from.number()][envelope.to().number()] || isRejected(envelope));
        if (cutOff || random.nextDouble() < weather.lost()) {
            simulation.tally().count(cutOff ? Tally.Count.LOST_ON_A_CUT_LINK : Tally.Count.LOST);
            trace(envelope, "is lost");
            if (envelope.lane() == Lane.SNAPSHOT) {
                boolean request = envelope.message() instanceof Message.Request;
                breakStream(request ? from : envelope.to(), request ? envelope.to() : from);
            }
            return;
        }
        deliverLater(envelope);
        if (envelope.lane() != Lane.SNAPSHOT && random.nextDouble() < weather.doubled()) {
            simulation.tally().count(Tally.Count.DOUBLED);
            deliverLater(envelope);
        }
    }

    /** Called before a crash, to notify the peers that have a stream to this replica. */
    void crashing(SimulatedReplica receiver) {
        boolean killed = simulation.ports().wasKilled(receiver);
        List<SimulatedReplica> others = simulation.replicas().stream().filter(other -> other != receiver).toList();
        if (onStreams) {
            // Streams are opened on demand here, but a real peer always has a control stream to lose.
            others.stream().filter(SimulatedReplica::isRunning).forEach(other -> other.streams().isReady(receiver.key(), Lane.CONTROL));
            receiver.streams().crashed(() -> killed ? drawDelay() : 1 + random.nextLong(RunOptions.TIMEOUT_NANOS));
            return;
        }
        ReplicaKey key = receiver.key();
        for (SimulatedReplica other : others) {
            breakStream(other, receiver);
            if (killed) {
                simulation.agenda().in(drawDelay(), () -> other.streamLost(key, Lane.CONTROL));
            }
        }
    }

    /** Resets the connections that one server has opened to another. */
    void reset(SimulatedReplica from, SimulatedReplica to) {
        if (simulation.hasApplication()) {
            simulation.application().reset(from.number(), to.number());
        }
        if (!onStreams) {
            from.streamLost(to.key(), Lane.CONTROL);
            from.streamLost(to.key(), Lane.DATA);
        } else if (from.isRunning()) {
            from.streams().isReady(to.key(), Lane.CONTROL);
            from.streams().reset(to);
        } else if (from.isUp()) {
            from.streams().reset(to);
        }
    }

    /** A delay without a spike. */
    long drawDelay() {
        return 1 + random.nextLong(weather.delayNanos());
    }

    /** Whether a firewall rejects the connection that this message needs. A response uses the connection of its request. */
    private boolean isRejected(Envelope envelope) {
        return envelope.message() instanceof Message.Request
                ? simulation.ports().rejectsAll(envelope.from(), envelope.to())
                : simulation.ports().rejectsAll(envelope.to(), envelope.from());
    }

    /** Snapshot chunks are never lost silently: the stream breaks and the sender is notified. */
    private void breakStream(SimulatedReplica sender, SimulatedReplica receiver) {
        simulation.agenda().in(
                1 + random.nextLong(RunOptions.TIMEOUT_NANOS), () -> sender.streamLost(receiver.key(), Lane.SNAPSHOT));
    }

    /** Delivers the message now, even over a cut link. */
    void hand(SimulatedReplica from, Effect.Send send) {
        SimulatedReplica to = simulation.replica(send.to().nodeId());
        deliver(new Envelope(from, from.key(), from.life(), to, send.lane(), send.correlation(), send.message(), null));
        simulation.settle();
    }

    private void deliverLater(Envelope envelope) {
        simulation.links().upload(envelope, () -> propagate(envelope));
    }

    private void propagate(Envelope envelope) {
        boolean spike = random.nextDouble() < weather.spikes();
        if (spike) {
            simulation.tally().count(Tally.Count.DELAYED_FOR_LONG);
        }
        long most = spike ? weather.spikeNanos() : weather.delayNanos();
        long at = simulation.now() + 1 + random.nextLong(most) + simulation.links().delayNanos(envelope.from(), envelope.to());
        at += simulation.links().enqueue(envelope);
        if (weather.inOrder() || envelope.lane() == Lane.SNAPSHOT || simulation.links().hasUplinks()) {
            Way way = new Way(envelope.from().number(), envelope.to().number(), envelope.lane());
            at = Math.max(at, lastOnWay.getOrDefault(way, 0L));
            lastOnWay.put(way, at);
        }
        simulation.agenda().at(at, () -> deliver(envelope));
    }

    private void deliver(Envelope envelope) {
        if (envelope.stream() != null) {
            if (envelope.to().isUp()) {
                envelope.to()
                        .streams()
                        .arrived(envelope.stream(), envelope.correlation(), envelope.message())
                        .ifPresent(correlation -> deliver(envelope, correlation));
            }
            return;
        }
        if (envelope.lane() == Lane.SNAPSHOT && !envelope.to().isUp()) {
            breakStream(envelope.from(), envelope.to());
            return;
        }
        if (envelope.to().isUp()) {
            envelope.to().redials().heard(envelope.from(), envelope.life());
        }
        switch (envelope.message()) {
            case Message.Request request -> {
                // The receiver only echoes this number, so it can identify the stream too.
                long number = asked.size();
                asked.put(number, new Asked(envelope.life(), envelope.correlation()));
                deliver(envelope, number);
            }
            case Message.Response response -> {
                Asked request = asked.get(envelope.correlation());
                if (request == null) {
                    throw new InvariantViolation("AnswersBearTheirRequest", TraceText.of(response) + " answers no request");
                }
                if (request.life() == envelope.to().life() || envelope.lane() == Lane.CONTROL) {
                    deliver(envelope, request.correlation());
                }
            }
        }
    }

    private static void deliver(Envelope envelope, long correlation) {
        envelope.to().deliver(envelope.sender(), envelope.lane(), correlation, envelope.message());
    }

    boolean isReady(SimulatedReplica from, ReplicaKey to, Lane lane) {
        return onStreams ? from.streams().isReady(to, lane) : isOpen(from, simulation.replica(to.nodeId()));
    }

    /** Whether a stream in this direction would work now. */
    boolean isOpen(SimulatedReplica from, SimulatedReplica to) {
        return isTunnelOpen(from, to).orElseGet(() -> isOpenDirectly(from, to));
    }

    /** Empty unless the dialler takes a detour. */
    Optional<Boolean> isTunnelOpen(SimulatedReplica dialler, SimulatedReplica acceptor) {
        return SimulatedWays.relay(dialler, acceptor)
                .map(relay -> relay.isRunning() && isOpenDirectly(dialler, relay) && isOpenDirectly(relay, acceptor));
    }

    private Optional<Boolean> isTunnelCut(Envelope envelope) {
        return (envelope.message() instanceof Message.Request
                ? isTunnelOpen(envelope.from(), envelope.to())
                : isTunnelOpen(envelope.to(), envelope.from())).map(open -> !open);
    }

    boolean isOpenDirectly(SimulatedReplica from, SimulatedReplica to) {
        return to.isUp() && isLinked(from, to) && !simulation.ports().rejectsAll(from, to);
    }

    /** Whether messages go both ways between these two servers. */
    boolean isLinked(SimulatedReplica one, SimulatedReplica other) {
        return !cut[one.number()][other.number()] && !cut[other.number()][one.number()];
    }

    void cut(int from, int to) {
        cut[from][to] = true;
    }

    void cutBoth(int one, int other) {
        cut[one][other] = true;
        cut[other][one] = true;
    }

    void mend(int from, int to) {
        cut[from][to] = false;
    }

    void mendBoth(int one, int other) {
        mend(one, other);
        mend(other, one);
    }

    void isolate(int number) {
        for (int other = 0; other < cut.length; other++) {
            if (other != number) {
                cutBoth(number, other);
            }
        }
    }

    void mendAll() {
        for (boolean[] row : cut) {
            Arrays.fill(row, false);
        }
        simulation.ports().mendAll();
    }

    Weather weather() {
        return weather;
    }

    void weather(Weather next) {
        weather = next;
    }

    /** Holds matching messages until they are released, so that a test can control their order. */
    void detain(Predicate<Envelope> which) {
        detains = which;
    }

    /** The held messages, in order. */
    List<Envelope> detained() {
        return List.copyOf(detained);
    }

    /** Delivers the matching held messages in order, and keeps the rest. */
    void release(Predicate<Envelope> which) {
        List<Envelope> released = detained.stream().filter(which).toList();
        detained.removeAll(released);
        released.forEach(this::deliver);
        simulation.settle();
    }

    /** Delivers all held messages in order, and stops holding new ones. */
    void letGo() {
        detains = envelope -> false;
        release(envelope -> true);
    }

    private void trace(Envelope envelope, String fate) {
        if (simulation.trace().isOn()) {
            simulation.trace().add("", envelope.from().key().nodeId() + " -> " + envelope.to().key().nodeId() + " "
                    + TraceText.of(envelope.message()) + " " + fate);
        }
    }
}
