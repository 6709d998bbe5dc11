package io.canvass.raft.simulation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Lane;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.progress.HandoverSettings;

/** Injects random, overlapping faults into a cluster. */
final class Faults {
    enum Kind {
        PARTITION,
        ISOLATION,
        CUT_LINK,
        CUT_ONE_WAY,
        MEND,
        CRASH,
        RESTART,
        CRASH_ALL,
        FLAPPING_LINK,
        PAUSE,
        CLOCK_JUMP,
        DISK_STALL,
        DISK_FAILS,
        DISK_LOST,
        APPLIER_STALL,
        RESIGNATION,
        GRACEFUL_STOP,
        TRANSFER,
        HANDOVER,
        MEMBERS,
        STREAM_LOST,
        KILL,
        KILL_AND_RESTART,
        FIREWALL_REJECTS,
        PROXY_RESTARTS,
        SOME_ADDRESSES_REFUSE,
        ALL_CONNECTIONS_RESET
    }

    private static final long TIMEOUT = RunOptions.TIMEOUT_NANOS;
    private static final List<Lane> LANES = List.of(Lane.CONTROL, Lane.DATA, Lane.SNAPSHOT);
    private static final long LONGEST_LULL_NANOS = 3 * TIMEOUT;
    private static final long LONGEST_HARM_NANOS = 4 * TIMEOUT;

    private final Simulation simulation;
    private final SplittableRandom schedule;
    private final Set<Integer> leftOut;
    /** Each kind of fault appears in this list as many times as its weight. */
    private final List<Kind> kinds = new ArrayList<>();
    /** Each fault has its own generator, so that omitting one does not change the others. */
    private RandomGenerator random;
    private int strikes;
    private boolean over;

    /** @param leftOut the numbers of the faults to omit, from 0 */
    Faults(Simulation simulation, SplittableRandom random, Set<Integer> leftOut) {
        this.simulation = simulation;
        this.schedule = random;
        this.random = random.split();
        this.leftOut = leftOut;
        for (Kind kind : Kind.values()) {
            kinds.addAll(Collections.nCopies(simulation.options().harm().getOrDefault(kind, 0), kind));
        }
    }

    /** The number of faults so far, including omitted ones. */
    int strikes() {
        return strikes;
    }

    void begin() {
        if (!kinds.isEmpty()) {
            again();
        }
    }

    /** Adds a fault that lasts until all faults end, and gives one server a priority. */
    void beginPartial(RandomGenerator own) {
        simulation.replica(own.nextInt(simulation.options().servers())).ask(node -> node.use(new HandoverSettings(1, true)));
        simulation.agenda().in(own.nextLong(simulation.options().faultyNanos() / 2), () -> {
            SimulatedReplica victim = Objects.requireNonNullElse(simulation.leader(), simulation.replica(0));
            PartialFault fault = PartialFault.draw(own);
            victim.trace("! " + fault);
            fault.strike(simulation, victim, own);
            simulation.tally().count(Tally.Count.PARTIAL_FAULT);
        });
    }

    private void again() {
        // Faults often come in quick succession, because most protocol bugs need two at once.
        long lull = schedule.nextBoolean() ? LONGEST_LULL_NANOS : TIMEOUT / 5;
        simulation.agenda().in(1 + schedule.nextLong(lull), () -> {
            if (over) {
                return;
            }
            random = schedule.split();
            Kind kind = kinds.get(random.nextInt(kinds.size()));
            if (!leftOut.contains(strikes++)) {
                strike(kind);
            }
            again();
        });
    }

    private void strike(Kind drawn) {
        // The installation of a snapshot is so short that a random crash would hardly ever hit one.
        Optional<SimulatedReplica> installing = simulation.replicas().stream()
                .filter(replica -> replica.isUp() && replica.disk().isInstalling() && kinds.contains(Kind.CRASH))
                .findFirst();
        Kind kind = installing.isPresent() ? Kind.CRASH : drawn;
        SimulatedReplica victim = installing.orElseGet(this::victim);
        int other = random.nextInt(simulation.options().servers());
        if (simulation.trace().isOn()) {
            simulation.trace().add("", "! " + (strikes - 1) + " " + kind + " " + victim.key().nodeId() + " n" + other);
        }
        if (bites(kind, victim, other)) {
            simulation.tally().bit(kind);
        }
    }

    /** Injects the fault, or returns false if it does not apply. */
    private boolean bites(Kind kind, SimulatedReplica victim, int other) {
        return switch (kind) {
            case PARTITION -> partition();
            case ISOLATION -> {
                simulation.network().isolate(victim.number());
                streamsLost(victim);
                yield simulation.options().servers() > 1;
            }
            case CUT_LINK -> {
                simulation.network().cutBoth(victim.number(), other);
                yield victim.number() != other;
            }
            case CUT_ONE_WAY -> {
                simulation.network().cut(victim.number(), other);
                yield victim.number() != other;
            }
            case MEND -> {
                simulation.network().mendAll();
                yield true;
            }
            case CRASH -> crash(victim, harm());
            case RESTART -> crash(victim, 1);
            case CRASH_ALL -> crashAll();
            case FLAPPING_LINK -> flap(victim.number(), other);
            case PAUSE -> pause(victim);
            case CLOCK_JUMP -> {
                victim.jump(1 + random.nextLong(3 * TIMEOUT));
                yield victim.isUp();
            }
            case DISK_STALL -> {
                victim.disk().stallUntil(simulation.now() + harm());
                yield victim.isUp();
            }
            case DISK_FAILS -> {
                victim.disk().failNext();
                yield victim.isUp();
            }
            case DISK_LOST -> loseDisk(victim);
            case APPLIER_STALL -> {
                victim.applyNothingUntil(simulation.now() + harm());
                yield victim.isUp();
            }
            case RESIGNATION -> resign(victim);
            case GRACEFUL_STOP -> stop(victim);
            case TRANSFER -> transfer(victim, other);
            case HANDOVER -> handOver(victim, other);
            case MEMBERS -> Churn.strike(simulation, random);
            case STREAM_LOST -> streamLost(victim, simulation.replica(other));
            case KILL -> kill(victim, harm());
            case KILL_AND_RESTART -> kill(victim, 1);
            case FIREWALL_REJECTS -> FalseAlarms.firewallRejects(simulation, simulation.replica(other), victim, harm());
            case PROXY_RESTARTS -> FalseAlarms.proxyRestarts(simulation, victim, 1 + random.nextLong(TIMEOUT / 2));
            case SOME_ADDRESSES_REFUSE -> FalseAlarms.someAddressesRefuse(simulation, victim, harm(), random);
            case ALL_CONNECTIONS_RESET -> FalseAlarms.allConnectionsReset(simulation);
        };
    }

    private boolean kill(SimulatedReplica victim, long downNanos) {
        if (victim.isUp()) {
            simulation.ports().kill(victim);
        }
        return crash(victim, downNanos);
    }

    private boolean crashAll() {
        if (random.nextInt(3) != 0) {
            return false;
        }
        simulation.replicas().forEach(replica -> crash(replica, harm()));
        return true;
    }

    /** Picks a random replica, with a bias towards leaders. */
    private SimulatedReplica victim() {
        SimulatedReplica leader = simulation.leader();
        if (leader != null && random.nextInt(3) == 0) {
            return leader;
        }
        return simulation.replica(random.nextInt(simulation.options().servers()));
    }

    private long harm() {
        return 1 + random.nextLong(random.nextBoolean() ? LONGEST_HARM_NANOS : TIMEOUT);
    }

    private boolean partition() {
        if (random.nextBoolean()) {
            simulation.network().mendAll();
        }
        int members = simulation.options().servers();
        int side = random.nextInt(1 << members);
        for (int one = 0; one < members; one++) {
            for (int other = 0; other < members; other++) {
                if ((side >> one & 1) != (side >> other & 1)) {
                    simulation.network().cut(one, other);
                }
            }
        }
        return side != 0 && side != (1 << members) - 1;
    }

    private boolean crash(SimulatedReplica victim, long downNanos) {
        if (!victim.isUp()) {
            return false;
        }
        victim.crash();
        streamsLost(victim);
        long life = victim.life();
        simulation.agenda().in(downNanos, () -> {
            if (victim.life() == life && !over) {
                victim.start();
            }
        });
        return true;
    }

    /** Repeatedly cuts and restores a link for a while. */
    private boolean flap(int one, int other) {
        if (one == other) {
            return false;
        }
        RandomGenerator flapping = random;
        flapOnce(one, other, simulation.now() + 2 * LONGEST_HARM_NANOS, true, flapping);
        return true;
    }

    private void flapOnce(int one, int other, long until, boolean cut, RandomGenerator flapping) {
        if (over) {
            return;
        }
        if (cut && simulation.now() < until) {
            simulation.network().cutBoth(one, other);
        } else {
            simulation.network().mendBoth(one, other);
        }
        if (simulation.now() < until) {
            long pause = 1 + flapping.nextLong(TIMEOUT);
            simulation.agenda().in(pause, () -> flapOnce(one, other, until, !cut, flapping));
        }
    }

    /** Simulates the loss of the victim's disk, but only if the remaining voters can still form a majority. */
    private boolean loseDisk(SimulatedReplica victim) {
        if (victim.isForeign()
                || !victim.isUp()
                || !simulation.canDoWithout(Set.of(victim))
                || isNeededAfterACrash(victim)) {
            return false;
        }
        crash(victim, harm());
        victim.loseDisk();
        return true;
    }

    /** A crash undoes a change of the members that a hung disk has not stored. */
    private boolean isNeededAfterACrash(SimulatedReplica victim) {
        return simulation.replicas().stream()
                .filter(SimulatedReplica::isUp)
                .map(SimulatedReplica::durableConfiguration)
                .anyMatch(members -> simulation.votersOf(members).stream().filter(voter -> voter != victim).count() < members.majority());
    }

    /** A graceful stop: the replica transfers leadership and closes shortly afterwards. */
    private boolean stop(SimulatedReplica victim) {
        if (!victim.isRunning()) {
            return false;
        }
        resign(victim);
        long life = victim.life();
        long down = harm();
        simulation.agenda().in(1 + random.nextLong(TIMEOUT / 5), () -> {
            if (victim.life() == life && victim.isUp()) {
                victim.close(() -> {
                    if (victim.life() == life && over) {
                        victim.crash();
                        victim.start();
                    } else if (victim.life() == life) {
                        crash(victim, down);
                    }
                });
            }
        });
        return true;
    }

    private boolean pause(SimulatedReplica victim) {
        if (!victim.isRunning()) {
            return false;
        }
        victim.pause();
        long life = victim.life();
        simulation.agenda().in(harm(), () -> {
            if (victim.life() == life && victim.isUp() && victim.isPaused()) {
                victim.resume();
            }
        });
        return true;
    }

    private static boolean resign(SimulatedReplica victim) {
        boolean led = victim.leads();
        victim.resign();
        return led;
    }

    /** Injects a transfer request and a resignation. The messages may arrive in either order. */
    private boolean transfer(SimulatedReplica leader, int target) {
        if (!leader.isRunning() || !leader.leads() || leader.number() == target) {
            return false;
        }
        boolean orderFirst = random.nextBoolean();
        ReplicaKey to = simulation.replica(target).key();
        Message order = new Message.TransferRequest(
                RunOptions.CLUSTER, to, leader.core().hardState().epoch(), leader.disk().log().size());
        Effect.Send send = new Effect.Send(to, Lane.CONTROL, Long.MAX_VALUE, order, 0);
        if (orderFirst) {
            simulation.network().send(leader, send);
        }
        leader.resign();
        if (!orderFirst) {
            simulation.network().send(leader, send);
        }
        return true;
    }

    /** Requests a leadership transfer through the production API. Sometimes the leader resigns meanwhile. */
    private boolean handOver(SimulatedReplica leader, int target) {
        if (!leader.isRunning()) {
            return false;
        }
        ReplicaKey to = random.nextBoolean() ? ReplicaKey.NONE : simulation.replica(target).key();
        simulation.clients().handOver(leader, to, 1 + random.nextLong(2 * TIMEOUT));
        if (random.nextInt(4) == 0) {
            leader.resign();
        }
        return true;
    }

    private void streamsLost(SimulatedReplica victim) {
        for (SimulatedReplica other : simulation.replicas()) {
            if (other != victim && random.nextBoolean()) {
                streamLost(victim, other);
            }
        }
    }

    private boolean streamLost(SimulatedReplica one, SimulatedReplica other) {
        if (one == other) {
            return false;
        }
        Lane lane = LANES.get(random.nextInt(LANES.size()));
        simulation.agenda().in(1 + random.nextLong(TIMEOUT), () -> {
            simulation.network().breakStreams(one, other, lane);
        });
        return true;
    }

    /** Ends all faults. A minority of the servers may stay down. */
    void end() {
        over = true;
        simulation.links().repair();
        simulation.network().mendAll();
        simulation.network().weather(Network.Weather.settled(TIMEOUT / 50));
        SimulatedReplica picked = victim();
        boolean oneStaysDead = random.nextInt(3) == 0 && simulation.canDoWithout(Set.of(picked));
        SimulatedReplica dead = oneStaysDead ? picked : null;
        for (SimulatedReplica replica : simulation.replicas()) {
            replica.mend();
            if (replica.isUp()) {
                replica.raft().use(HandoverSettings.DEFAULT);
            }
            if (replica.isPaused()) {
                replica.resume();
            }
            if (replica == dead && replica.isUp()) {
                replica.crash();
            } else if (replica != dead && !replica.isUp()) {
                replica.start();
            }
        }
    }
}
