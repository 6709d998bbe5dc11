package io.canvass.kv.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import io.canvass.kv.store.model.Commands;
import io.canvass.raft.simulation.ClusterRun;
import io.canvass.raft.simulation.InvariantViolation;
import io.canvass.raft.simulation.ServerFault;

/** One run of whole nodes, fully determined by its seed. */
final class NodeRun {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final long LOOK_NANOS = SECOND / 10;
    private static final long RECOVERY_NANOS = 60 * SECOND;
    private static final int RELEASED_VERSION = 11;
    private static final List<Duration> TTLS = IntStream.of(1, 2, 3, 5, 5, 5, 60).mapToObj(Duration::ofSeconds).toList();

    final NodeCluster cluster;
    final AccessTokens tokens = new AccessTokens();
    private final ClusterRun run;
    private final Kind kind;
    private final SplittableRandom random;
    private final List<SimulatedClient> clients = new ArrayList<>();
    private final boolean bursts;
    private Duration pause = Duration.ofSeconds(1);
    private int stalls;
    private int harmed;
    private long lastHarmNanos = Long.MIN_VALUE / 2;
    private long countedNanos;
    private long countedSkipNanos;
    private boolean recovering;

    enum Kind {
        /** Any faults at once, on a bad network. Judges safety, and the recovery afterwards. */
        STORM,
        /** Lasting faults of a minority, and an operator's routines. Also judges progress at all times. */
        MINORITY,
        YEAR;

        static Kind of(long seed) {
            return seed % 2 == 0 ? STORM : MINORITY;
        }
    }

    /** The clients of each node. Races need many requests of one kind at once. */
    private enum Mix {
        EVERYTHING(1, 2),
        WRITES(4, 0),
        LEASES(0, 6);

        final int keyClients;
        final int leaseClients;

        Mix(int keyClients, int leaseClients) {
            this.keyClients = keyClients;
            this.leaseClients = leaseClients;
        }
    }

    /** @param violation empty if the run has passed */
    record Report(Optional<InvariantViolation> violation, Map<String, Long> counts, List<String> trace) {}

    private NodeRun(long seed, Kind kind, boolean traced) {
        this.kind = kind;
        random = new SplittableRandom(Long.reverse(seed));
        int voters = kind == Kind.MINORITY && random.nextInt(3) == 0 ? 5 : 3;
        cluster = new NodeCluster(nodes -> kind == Kind.STORM
                ? ClusterRun.stormy(seed, nodes, traced)
                : ClusterRun.calm(seed, voters, 1, nodes, traced));
        run = cluster.run;
        cluster.set("watch.progress-interval", WatchClient.PROGRESS);
        bursts = kind != Kind.YEAR && random.nextInt(3) == 0;
    }

    static Report of(long seed, boolean traced) {
        NodeRun one = new NodeRun(seed, Kind.of(seed), traced);
        return one.report(one.kind == Kind.STORM ? one::storm : one::minority);
    }

    static Report ofDays(long seed, int days, boolean traced) {
        NodeRun one = new NodeRun(seed, Kind.YEAR, traced);
        return one.report(() -> one.year(days));
    }

    private Report report(Runnable play) {
        Optional<InvariantViolation> violation = Optional.empty();
        try (cluster) {
            play.run();
            recover();
        } catch (InvariantViolation found) {
            violation = Optional.of(found);
        }
        cluster.count(kind + " run");
        cluster.counts.put("virtual seconds", run.now() / SECOND);
        cluster.counts.put("simulator's events", run.events());
        return new Report(violation, cluster.counts, run.trace());
    }

    // ---- the kinds of runs

    private void storm() {
        drawLimits();
        if (random.nextBoolean()) {
            cluster.set("request.timeout", "3s");
            cluster.set("forward.max-in-flight", 1 + random.nextInt(8));
        }
        cluster.set("cluster.auto-join", random.nextBoolean());
        drawVersions(Commands.ETCD_VERSION);
        stalls = 1;
        IntStream.range(0, run.servers()).forEach(run::start);
        startClients(Mix.values()[random.nextInt(3)], random.nextBoolean() ? TTLS : TTLS.subList(0, 2));
        pass(random.nextLong(3 * SECOND), () -> false);
        pass(run.beginStorm(), () -> false);
        run.endStorm();
        // A new cluster has no transactions or leases until one leader has met all of its voters.
        if (cluster.processes().stream().noneMatch(process -> process.node.replication.supports(Commands.ETCD_VERSION))) {
            IntStream.range(0, run.voters()).filter(server -> cluster.process(server).isEmpty()).forEach(run::start);
        }
        cluster.counts.putAll(run.stormFaults());
    }

    private void minority() {
        drawLimits();
        drawVersions(RELEASED_VERSION);
        form(random.nextInt(4) == 0);
        boolean isLong = random.nextInt(8) == 0;
        startClients(isLong || random.nextBoolean() ? Mix.EVERYTHING : random.nextBoolean() ? Mix.LEASES : Mix.WRITES, TTLS);
        // Each run has only a few kinds of actions, because they can mask each other.
        List<Enum<?>> actions = new ArrayList<>();
        for (int kinds = 1 + random.nextInt(3); kinds > 0; kinds--) {
            Enum<?>[] group = random.nextInt(3) == 0 ? Operator.Routine.values() : ServerFault.values();
            actions.add(group[random.nextInt(group.length)]);
        }
        for (int number = 0; number < run.voters() / 2; number++) {
            add(new Operator(this, number, actions));
        }
        pause = isLong ? pause.multipliedBy(4) : pause;
        pass((isLong ? 125 : run.voters() == 3 ? 8 : 20) * SECOND, () -> false);
    }

    private void year(int days) {
        Arrays.fill(cluster.versions, RELEASED_VERSION);
        cluster.set("cluster.replace-after", "10s");
        pause = Duration.ofSeconds(4);
        form(true);
        startClients(Mix.EVERYTHING, List.of(Duration.ofSeconds(5), Duration.ofHours(2), Duration.ofHours(96)));
        YearOperator operator = new YearOperator(this, days);
        add(operator);
        pass(Long.MAX_VALUE / 2, operator::isDone);
        cluster.counts.put("days", (long) days);
    }

    /** Small limits make the rare paths common. */
    private void drawLimits() {
        if (random.nextBoolean()) {
            cluster.set("watch.buffer-revisions", 1 + random.nextInt(8));
        }
        if (random.nextBoolean()) {
            cluster.set("history.max-revisions", 100 + random.nextInt(100));
            cluster.set("history.interval", "1s");
        }
    }

    private void drawVersions(int oldest) {
        int version = random.nextInt(3) == 0 ? random.nextInt(oldest, NodeCluster.NEWEST) : NodeCluster.NEWEST;
        for (int server = 0; server < run.servers(); server++) {
            cluster.versions[server] = run.isInitialMember(server) && random.nextBoolean() ? version : NodeCluster.NEWEST;
        }
        if (IntStream.of(cluster.versions).anyMatch(one -> one < NodeCluster.NEWEST)) {
            cluster.count("run with mixed versions");
        }
    }

    /** Starts the voters, and waits until they have agreed on a version. */
    private void form(boolean authentication) {
        if (authentication) {
            tokens.require(cluster);
            cluster.count("run with authentication");
        }
        IntStream.range(0, run.voters()).forEach(run::start);
        Checks.require(pass(RECOVERY_NANOS, () -> cluster.processes().stream()
                        .allMatch(process -> process.isReady() && process.node.replication.supports(RELEASED_VERSION))),
                "NodesReturn", () -> "the cluster has not formed");
        IntStream.range(0, run.voters()).forEach(cluster::declareSound);
        if (authentication) {
            Operator operator = new Operator(this, 0, List.of());
            run.clients().execute(() -> tokens.creation(wallMillis()).forEach(operator::write));
            pass(SECOND, () -> false);
        }
    }

    private void startClients(Mix mix, List<Duration> ttls) {
        pause = mix == Mix.WRITES ? pause.dividedBy(2) : pause;
        LockClient.Lock ticket = new LockClient.Lock(false);
        LockClient.Lock key = new LockClient.Lock(true);
        for (int server = 0; server < (kind == Kind.STORM ? Math.max(2, run.servers()) : run.voters()); server++) {
            int home = server % run.servers();
            IntStream.range(0, mix.keyClients).forEach(_ -> add(new KeyClient(this, home)));
            IntStream.range(0, mix.leaseClients).forEach(_ -> add(new LeaseClient(this, home, ttls)));
            if (mix == Mix.EVERYTHING) {
                add(new LockClient(this, home, ticket));
                add(new LockClient(this, home, key));
            }
            add(new WatchClient(this, home, false));
        }
        add(new WatchClient(this, 0, true));
    }

    private void add(SimulatedClient client) {
        clients.add(client);
        client.start();
    }

    /** Once the faults are over, every member must serve, and every client must succeed. */
    private void recover() {
        recovering = true;
        pass(2 * RECOVERY_NANOS, () -> harmed == 0);
        long since = run.now();
        Supplier<Optional<String>> missing = () -> cluster.processes().stream()
                .filter(process -> run.isMember(process.number()) && !process.node.gate.isRemoved())
                .flatMap(process -> process.node.health.notReady().map(why -> "n" + process.number() + ": " + why).stream())
                .findFirst()
                .or(() -> clients.stream().flatMap(client -> client.missing(since).stream()).findFirst());
        Checks.require(pass(RECOVERY_NANOS, () -> missing.get().isEmpty()), "Recovers", () -> missing.get().orElseThrow());
    }

    /** Lets time pass until the condition holds, and returns whether it does. */
    private boolean pass(long nanos, BooleanSupplier done) {
        for (long end = run.now() + nanos; run.now() < end && !done.getAsBoolean(); ) {
            run.runUntil(() -> false, LOOK_NANOS);
            countedNanos += stalls == 0 && run.leader().isPresent() ? LOOK_NANOS : 0;
            clients.forEach(SimulatedClient::checkTimes);
        }
        return done.getAsBoolean();
    }

    // ---- for the clients

    Duration pause() {
        return pause;
    }

    boolean hasBursts() {
        return bursts;
    }

    boolean isRecovering() {
        return recovering;
    }

    boolean hasSoundMajority() {
        return kind != Kind.STORM;
    }

    long wallMillis() {
        return cluster.processes().iterator().next().server.host().currentTimeMillis();
    }

    /** The time that counts for the end of a lease: with a leader, and without a stall. */
    long countedNanos() {
        return countedNanos + countedSkipNanos;
    }

    /** The skipped time to which the leader has not yet had a chance to react. */
    long uncountedSkipNanos() {
        return run.skippedNanos() - countedSkipNanos;
    }

    // ---- for the operators

    /** A second fault may overlap the first, once the cluster has had time to deal with that. */
    boolean mayHarm() {
        return !recovering && (harmed == 0 || run.now() - lastHarmNanos > 10 * SECOND);
    }

    void beginHarm(int server) {
        cluster.declareUnsound(server);
        lastHarmNanos = run.now();
        if (++harmed > 1) {
            cluster.count("two lasting faults at once");
        }
    }

    void endHarm(int server) {
        harmed--;
        cluster.declareSound(server);
    }

    void beginStall() {
        stalls++;
    }

    void endStall() {
        stalls--;
    }

    /** Requests that are in progress meet their deadlines, and no client renews a lease. */
    void skip(Duration time) {
        run.skip(time.toNanos());
        IntStream.range(0, run.voters()).filter(cluster::isSound).forEach(cluster::declareSound);
    }

    void countSkippedTime() {
        countedSkipNanos = run.skippedNanos();
    }
}
