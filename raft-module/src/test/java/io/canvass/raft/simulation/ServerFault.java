package io.canvass.raft.simulation;

import java.util.random.RandomGenerator;

/** A fault of one server that lasts until it is repaired. */
public enum ServerFault {
    KILLED,
    CRASHED,
    PAUSED,
    ISOLATED,
    /** All of them once, and then those of the application now and then. */
    CONNECTIONS_RESET,
    LARGE_MESSAGES_LOST,
    LOG_HANGS,
    STATE_HANGS,
    NO_SPACE,
    PORT_UNREACHABLE,
    CALLS_UNANSWERED,
    APPENDS_LOST,
    SLOW_SYNCS,
    SLOW_LINKS;

    /** Striking again changes nothing, apart from another reset. */
    void strike(Simulation simulation, SimulatedReplica victim, RandomGenerator random) {
        switch (this) {
            case KILLED, CRASHED -> {
                if (victim.isUp() && this == KILLED) {
                    victim.kill();
                } else if (victim.isUp()) {
                    victim.crash();
                }
            }
            case PAUSED -> victim.pause();
            case ISOLATED -> simulation.network().isolate(victim.number());
            case CONNECTIONS_RESET -> simulation.replicas().stream().filter(other -> other != victim).forEach(other -> {
                simulation.network().reset(victim, other);
                simulation.network().reset(other, victim);
            });
            case LARGE_MESSAGES_LOST -> simulation.links().narrow(victim);
            default -> PartialFault.valueOf(name()).strike(simulation, victim, random);
        }
    }
}
