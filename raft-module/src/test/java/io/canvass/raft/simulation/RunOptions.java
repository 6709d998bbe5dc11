package io.canvass.raft.simulation;

import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.random.RandomGenerator;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.RaftConfig;
import io.canvass.raft.core.ReplicaKey;

/**
 * The settings of one run. Each run uses a random subset of faults with random weights, because faults that always
 * occur together can mask each other.
 *
 * @param harm the relative frequency of each kind of fault
 * @param faultyNanos the duration of the fault phase
 */
record RunOptions(
        Cluster cluster,
        Pace pace,
        Bounds bounds,
        Network.Weather weather,
        Map<Faults.Kind, Integer> harm,
        long faultyNanos) {
    /** The election timeout, T, of every run. */
    static final long TIMEOUT_NANOS = 1_000_000_000;
    /** The duration of a log read on a healthy disk. */
    static final long QUICK_READ_NANOS = TIMEOUT_NANOS / 50;

    static final UUID CLUSTER = new UUID(0x0ca17a55L, 1);

    /** Picks the cluster size at random. */
    static final int ANY_SIZE = 0;

    static final int MAX_VOTERS = 7;

    /** The commit delay of a replica without Pre-Vote. */
    private static final long OLD_COMMIT_DELAY_NANOS = TIMEOUT_NANOS / 500;

    private static final int PLENTY_BYTES = 1 << 20;
    private static final int MANY = 1000;
    private static final int LEASELESS_DRAWS = 16;
    private static final int MOST_SERVERS = 16;
    static final int KEEPS_ALL = Integer.MAX_VALUE;

    /**
     * Servers are numbered in this order: voters, observers, non-members.
     *
     * @param oldPeers the servers without Pre-Vote
     * @param leaseReads whether lease reads are on
     * @param leaseless the servers that have lease reads off regardless
     * @param knowsDirectories whether the configuration contains directory IDs
     */
    record Cluster(
            int voters,
            int observers,
            int spares,
            Set<Integer> oldPeers,
            boolean leaseReads,
            Set<Integer> leaseless,
            boolean knowsDirectories) {
        int servers() {
            return voters + observers + spares;
        }
    }

    /**
     * @param slowestSyncNanos the longest write on a healthy disk
     * @param slowestReadNanos the longest log read
     * @param slowestApplyNanos the longest delay before committed entries are applied
     * @param clientPauseNanos the longest pause between client requests
     * @param driftPermille the largest clock drift
     */
    record Pace(
            long heartbeatNanos,
            long commitDelayNanos,
            long slowestSyncNanos,
            long slowestReadNanos,
            long slowestApplyNanos,
            long clientPauseNanos,
            int driftPermille) {
        static final long STEADY_PAUSE_NANOS = TIMEOUT_NANOS / 40;

        /** Clients call so often that appends, commits and reads overlap. */
        Pace withSteadyLoad() {
            // The slowest state machines can apply fewer entries than these clients write, and could not catch up in time.
            long apply = Math.min(slowestApplyNanos, TIMEOUT_NANOS / 200);
            return new Pace(heartbeatNanos, commitDelayNanos, slowestSyncNanos, slowestReadNanos, apply, STEADY_PAUSE_NANOS, driftPermille);
        }

        boolean hasSteadyLoad() {
            return clientPauseNanos == STEADY_PAUSE_NANOS;
        }
    }

    /**
     * @param maxTailBytes the log cache size; a small value forces disk reads for lagging peers
     * @param keptEntries the applied entries to retain; a small value forces snapshots
     */
    record Bounds(
            int maxTailBytes, int maxAppendBytes, int maxUncommittedBytes, int maxPendingReads, int keptEntries) {
        static final Bounds PLENTY = new Bounds(PLENTY_BYTES, PLENTY_BYTES, PLENTY_BYTES, MANY, KEEPS_ALL);

        /** The further entries to retain for a peer that gets a snapshot. */
        int heldEntries() {
            return keptEntries < 100 ? 100 : 100 * keptEntries;
        }
    }

    RunOptions {
        harm = Map.copyOf(harm);
    }

    /** A cluster without faults or load, for scripted scenarios. */
    static RunOptions calm(int voters) {
        return new RunOptions(
                new Cluster(voters, 0, 0, Set.of(), false, Set.of(), true),
                new Pace(TIMEOUT_NANOS / 10, 0, TIMEOUT_NANOS / 1000, QUICK_READ_NANOS, 0, TIMEOUT_NANOS / 4, 0),
                Bounds.PLENTY,
                Network.Weather.CALM,
                Map.of(),
                0);
    }

    int voters() {
        return cluster.voters();
    }

    int servers() {
        return cluster.servers();
    }

    RunOptions withOldPeer(int number) {
        return with(new Cluster(
                cluster.voters(),
                cluster.observers(),
                cluster.spares(),
                Set.of(number),
                cluster.leaseReads(),
                cluster.leaseless(),
                cluster.knowsDirectories()));
    }

    RunOptions with(Cluster other) {
        return new RunOptions(other, pace, bounds, weather, harm, faultyNanos);
    }

    RunOptions with(Network.Weather other) {
        return new RunOptions(cluster, pace, bounds, other, harm, faultyNanos);
    }

    RunOptions with(Pace other) {
        return new RunOptions(cluster, other, bounds, weather, harm, faultyNanos);
    }

    RunOptions with(Bounds other) {
        return new RunOptions(cluster, pace, other, weather, harm, faultyNanos);
    }

    RunOptions withFaultsFor(long nanos) {
        return new RunOptions(cluster, pace, bounds, weather, harm, nanos);
    }

    // ---- random options

    /** @param size the number of voters, or {@link #ANY_SIZE} */
    static RunOptions draw(RandomGenerator random, int size) {
        Cluster cluster = drawCluster(random, size);
        return new RunOptions(
                cluster,
                drawPace(random),
                drawBounds(random),
                Network.Weather.draw(random),
                drawHarm(random),
                TIMEOUT_NANOS * (8 + random.nextInt(18)));
    }

    private static Cluster drawCluster(RandomGenerator random, int size) {
        int[] sizes = {1, 2, 3, 3, 3, 3, 3, 3, 4, 5, 5, 5, 5, 6, MAX_VOTERS, MAX_VOTERS};
        int drawn = sizes[random.nextInt(sizes.length)];
        int voters = size == ANY_SIZE ? drawn : size;
        int observers = random.nextInt(4) == 0 ? 1 + random.nextInt(2) : 0;
        Set<Integer> old = new TreeSet<>();
        if (voters > 1 && random.nextInt(6) == 0) {
            int count = random.nextInt(3) == 0 ? 1 + random.nextInt(voters) : 1;
            while (old.size() < count) {
                old.add(random.nextInt(voters));
            }
        }
        int spares = random.nextInt(3) == 0 ? 1 + random.nextInt(2) : 0;
        int leases = random.nextInt(4 * LEASELESS_DRAWS);
        return new Cluster(
                voters,
                observers,
                spares,
                new HashSet<>(old),
                leases % 4 == 0,
                leaseless(leases / 4),
                random.nextBoolean());
    }

    /** Picks the servers that have lease reads off: none in half of the runs, otherwise a third, two thirds or all. */
    private static Set<Integer> leaseless(int draw) {
        int thirds = draw < LEASELESS_DRAWS / 2 ? 0 : draw - LEASELESS_DRAWS / 2;
        Set<Integer> numbers = new HashSet<>();
        for (int number = 0; number < MOST_SERVERS; number++) {
            if (((thirds >> (number % 3)) & 1) == 1) {
                numbers.add(number);
            }
        }
        return numbers;
    }

    /** Most disks are fast. One in sixteen takes up to 2T per sync, like a shared or worn disk. */
    private static long drawSlowestSync(int draw) {
        return switch (draw) {
            case 0 -> 2 * TIMEOUT_NANOS;
            case 4 -> TIMEOUT_NANOS;
            case 8, 12 -> TIMEOUT_NANOS / 5;
            default -> TIMEOUT_NANOS / 200;
        };
    }

    /** Disks with slow writes also have slow reads. Some others have only slow reads. */
    private static long drawSlowestRead(int draw) {
        return switch (draw) {
            case 0, 1 -> 2 * TIMEOUT_NANOS;
            case 4, 5 -> TIMEOUT_NANOS;
            default -> QUICK_READ_NANOS;
        };
    }

    private static Pace drawPace(RandomGenerator random) {
        int[] drifts = {0, 0, 0, 5, 50, 200};
        long heartbeat = random.nextInt(3) == 0 ? TIMEOUT_NANOS / 3 : TIMEOUT_NANOS / 10;
        long commitDelay = random.nextBoolean() ? TIMEOUT_NANOS / 500 : 0;
        int disk = random.nextInt(16);
        return new Pace(
                heartbeat,
                commitDelay,
                drawSlowestSync(disk),
                drawSlowestRead(disk),
                random.nextBoolean() ? 0 : TIMEOUT_NANOS / (random.nextBoolean() ? 200 : 4),
                random.nextInt(4) == 0 ? TIMEOUT_NANOS / 25 : TIMEOUT_NANOS / 4,
                drifts[random.nextInt(drifts.length)]);
    }

    private static Bounds drawBounds(RandomGenerator random) {
        boolean smallTail = random.nextInt(3) == 0;
        boolean fewWait = random.nextInt(4) == 0;
        return new Bounds(
                smallTail ? 400 : PLENTY_BYTES,
                smallTail ? 150 : PLENTY_BYTES,
                fewWait ? 300 : PLENTY_BYTES,
                fewWait ? 3 : MANY,
                random.nextInt(3) > 0 ? random.nextInt(30) : KEEPS_ALL);
    }

    private static Map<Faults.Kind, Integer> drawHarm(RandomGenerator random) {
        int[] weights = {0, 0, 1, 1, 1, 2, 8};
        Map<Faults.Kind, Integer> harm = new EnumMap<>(Faults.Kind.class);
        for (Faults.Kind kind : Faults.Kind.values()) {
            int weight = weights[random.nextInt(weights.length)];
            if (weight > 0) {
                // Membership changes get extra weight, because interesting cases need several in a row.
                harm.put(kind, kind == Faults.Kind.MEMBERS ? 6 * weight : weight);
            }
        }
        return harm;
    }

    // ---- settings per replica

    /** The server as the configuration records it. */
    Configuration.Member memberOf(int number, ReplicaKey key) {
        return new Configuration.Member(key, key.nodeId() + ":7000");
    }

    RaftConfig configOf(int number, ReplicaKey key) {
        RaftConfig config = new RaftConfig(
                CLUSTER,
                key,
                TIMEOUT_NANOS,
                pace.heartbeatNanos(),
                isOld(number) ? OLD_COMMIT_DELAY_NANOS : pace.commitDelayNanos(),
                bounds.maxAppendBytes(),
                pace.hasSteadyLoad() ? 64 : 4,
                4 * bounds.maxAppendBytes(),
                bounds.maxUncommittedBytes(),
                bounds.maxPendingReads(),
                bounds.maxTailBytes(),
                !isOld(number),
                false,
                0);
        return cluster.leaseReads() && !cluster.leaseless().contains(number) ? config.withLease(leaseNanos()) : config;
    }

    /** The longest lease that the clock drift allows. Runs with clock jumps have no leases. */
    private long leaseNanos() {
        // With drift d, a voter's T can be as short as T / (1 + d), and the leader's clock can run at (1 - d).
        long drift = pace.driftPermille();
        return harm.containsKey(Faults.Kind.CLOCK_JUMP) ? 0 : TIMEOUT_NANOS * (1000 - drift) / (1000 + drift) - 1;
    }

    boolean isOld(int number) {
        return cluster.oldPeers().contains(number);
    }

    /** The rate of one machine's clock. */
    int drawClockRate(RandomGenerator random) {
        int drift = pace.driftPermille();
        return drift == 0 ? LocalClock.TRUE_PERMILLE : LocalClock.TRUE_PERMILLE - drift + random.nextInt(2 * drift + 1);
    }
}
