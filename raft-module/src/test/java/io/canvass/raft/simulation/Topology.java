package io.canvass.raft.simulation;

import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * A healthy network of one to three regions. Servers are named by their numbers.
 *
 * @param regions the region of each server
 * @param apartNanos at each index, the round trip between the two other regions
 * @param shared whether the hosts of a region share one uplink, which the traffic among them does not pass
 */
record Topology(List<Integer> regions, List<Long> apartNanos, int voters, boolean shared, Uplink.Shape shape) {
    private static final long MILLI = 1_000_000;

    /** Draws a network in which no voter would be clearly faster than this leader, so that it has no reason to go. */
    static Topology draw(RandomGenerator random, RunOptions options, int leader, Uplink.Shape shape) {
        int count = List.of(1, 2, 3, 3).get(random.nextInt(4));
        boolean shared = count > 1 && random.nextBoolean();
        while (true) {
            int first = random.nextInt(options.voters());
            List<Integer> regions = IntStream.range(0, options.servers())
                    .mapToObj(server -> (first + server) % options.voters() % count)
                    .toList();
            long farthest = random.nextBoolean() ? 30 * MILLI : 150 * MILLI;
            Topology drawn = new Topology(
                    regions, random.longs(3, 0, farthest).boxed().toList(), options.voters(), shared, shape);
            if (IntStream.range(0, options.voters())
                    .allMatch(voter -> drawn.distanceNanos(leader) <= 2 * drawn.distanceNanos(voter) + 10 * MILLI)) {
                return drawn;
            }
        }
    }

    Topology unshared() {
        return new Topology(regions, apartNanos, voters, false, shape);
    }

    void build(Simulation simulation) {
        Links links = simulation.links();
        links.distance((one, other) -> roundTripNanos(one.number(), other.number()) / 2);
        for (SimulatedReplica host : simulation.replicas()) {
            if (!shared) {
                links.uplink(host, shape);
            } else if (neighbours(simulation, host).getFirst() == host) {
                links.uplink(neighbours(simulation, host), shape);
            }
        }
    }

    /** All hosts of this one's region. */
    List<SimulatedReplica> neighbours(Simulation simulation, SimulatedReplica host) {
        return simulation.replicas().stream().filter(other -> areNeighbours(host.number(), other.number())).toList();
    }

    /** Whether the voters outside this server's region are a majority. */
    boolean canDoWithoutRegionOf(int server) {
        return IntStream.range(0, voters).filter(voter -> !areNeighbours(server, voter)).count() > voters / 2;
    }

    long longestRoundTripNanos() {
        return IntStream.range(0, voters * voters)
                .mapToLong(pair -> roundTripNanos(pair / voters, pair % voters))
                .max()
                .orElseThrow();
    }

    private long distanceNanos(int voter) {
        long[] trips = IntStream.range(0, voters).mapToLong(other -> roundTripNanos(voter, other)).toArray();
        Arrays.sort(trips);
        return trips[voters / 2];
    }

    private long roundTripNanos(int one, int other) {
        return areNeighbours(one, other) ? 0 : apartNanos.get(3 - regions.get(one) - regions.get(other));
    }

    private boolean areNeighbours(int one, int other) {
        return regions.get(one).equals(regions.get(other));
    }
}
