package io.canvass.kv.e2e.faults;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import io.canvass.kv.e2e.harness.LeaderChanges;
import io.canvass.kv.e2e.harness.NamespacedNode;
import io.canvass.kv.e2e.harness.Tempo;
import io.canvass.kv.e2e.harness.ZonedCluster;
import io.canvass.kv.e2e.load.NodeWatchers;
import io.canvass.kv.e2e.load.SteadyLoad;
import org.awaitility.core.ConditionTimeoutException;

import static io.canvass.kv.e2e.harness.Namespaces.shell;
import static io.canvass.kv.e2e.harness.ZonedCluster.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Gives each {@link Fault} to the leader and to a follower under {@link SteadyLoad}, and prints what the clients of the other two
 * nodes see. The counts include the repair and the round of leadership after it, which have a tenth of the load. The
 * times end before them.
 */
final class FaultTable {
    private static final String HEADER = """
            | Fault | Node | Requests | Failed | Lost leases | Leader changes | Usual write | Longest pause | Normal after | Aim | Result |
            |---|---|--:|--:|--:|--:|--:|--:|--:|--:|---|""";
    private static final Duration SETTLED = Duration.ofMillis(20);
    private static final int MAX_SETTLING_SECONDS = 15;
    /** The TTL of the leases in production. */
    private static final Duration AFTER_REACTION = Duration.ofSeconds(5);

    /** A follower notices after ten election timeouts that it is behind. Its fault has already lasted five. */
    private static final int WATCHERS_SECONDS = 15;

    private record Row(String role, Fault fault) {
        boolean onLeader() {
            return role.equals("leader");
        }

        boolean needsNewLeader() {
            return onLeader() && fault.kind != Fault.Kind.OUTPUT && fault.kind != Fault.Kind.LINK;
        }

        @Override
        public String toString() {
            return role + ":" + fault.name;
        }
    }

    private final ZonedCluster cluster;
    private final Row row;
    private final List<String> problems = new ArrayList<>();

    private FaultTable(ZonedCluster cluster, Row row) {
        this.cluster = cluster;
        this.row = row;
    }

    /** @param args the {@link Tempo}, the rows, such as {@code leader:killed,paused,follower} or {@code all}, and a node's JVM arguments */
    public static void main(String[] args) {
        List<Row> rows = Stream.of(args[1].split(",")).flatMap(name -> select(name).stream()).toList();
        ZonedCluster.runAndExit(Tempo.valueOf(args[0]), List.of(args).subList(2, args.length), List.of(), cluster -> print(cluster, rows));
    }

    private static List<Row> select(String name) {
        List<Row> all = Fault.all().stream().flatMap(fault -> Stream.of(new Row("leader", fault), new Row("follower", fault))).toList();
        List<Row> selected = all.stream().filter(row -> List.of("all", row.role(), row.fault().name, row.toString()).contains(name)).toList();
        assertThat(selected).withFailMessage("There is no row '%s'. The rows are %s", name, all).isNotEmpty();
        return selected;
    }

    private static void print(ZonedCluster cluster, List<Row> rows) throws InterruptedException {
        if (cluster.tempo() == Tempo.PRODUCTION) {
            SteadyLoad.warmUp(cluster);
        }
        System.out.println(HEADER);
        List<Row> failed = new ArrayList<>();
        for (Row row : rows) {
            if (!new FaultTable(cluster, row).passes()) {
                failed.add(row);
            }
        }
        assertThat(failed).as("failed rows").isEmpty();
    }

    private boolean passes() throws InterruptedException {
        Optional<String> cells = Optional.empty();
        try {
            cells = Optional.of(measure(prepare()));
        } catch (AssertionError | RuntimeException e) {
            problems.add("The row did not finish: " + e);
        }
        System.out.printf("| %s | %s | %s | %s | %s |%n",
                row.fault().name, row.role(), cells.orElse("- | - | - | - | - | - | -"), seconds(row.fault().kind.aim), problems.isEmpty() ? "ok" : "FAILED");
        problems.forEach(problem -> System.out.println("  " + problem));
        if (cells.isEmpty()) {
            cluster.form();
        }
        return problems.isEmpty();
    }

    private Victim prepare() {
        NamespacedNode leader = cluster.awaitWhole();
        if (row.onLeader() && row.fault().kind == Fault.Kind.SLOWNESS) {
            // A leader that an operator chose, as after the last row, does not hand over for speed.
            leader.kill();
            cluster.start(leader);
            leader = cluster.awaitWhole();
        }
        Victim victim = new Victim(cluster, row.onLeader() ? leader : cluster.after(leader));
        mark(victim, "preparation");
        row.fault().preparation.accept(victim);
        cluster.makeLeader(leader);
        return victim;
    }

    private String measure(Victim victim) throws InterruptedException {
        boolean onLink = row.fault().kind == Fault.Kind.LINK;
        List<NamespacedNode> healthy = onLink ? cluster.nodes() : cluster.others(victim.node());
        // The link's other end may lose the leader until the detour works.
        LeaderChanges changes = new LeaderChanges(onLink ? cluster.others(victim.witness()) : healthy);
        try (SteadyLoad load = new SteadyLoad(cluster, healthy);
                NodeWatchers watchers = load.watch(row.fault().isolates)) {
            Duration usual = settle(load);
            assertThat(victim.node().health().leads()).as("%s leads before the fault", victim.node()).isEqualTo(row.onLeader());
            mark(victim, "fault");
            long faultNanos = System.nanoTime();
            row.fault().injection.accept(victim);
            row.fault().trigger.ifPresent(load::alsoSend);
            if (row.needsNewLeader()) {
                expect("The leader was not replaced", () -> healthy.stream().anyMatch(node -> node.health().leads()));
            }
            long reactedNanos = System.nanoTime();
            hold(victim);
            long endNanos = System.nanoTime();
            load.slowDown();
            watchers.expectCurrent(
                    row.fault().freezes ? healthy : cluster.nodes(), cluster.tempo().seconds(WATCHERS_SECONDS));
            repair(victim);
            long changed = row.needsNewLeader() ? changes.countReplacements() : changes.count();
            if (changed != (row.needsNewLeader() ? 1 : 0)) {
                problems.add("The leader changed " + changed + " times" + changes.stories());
            }
            leadInTurn(victim);
            problems.addAll(load.finish());
            problems.addAll(watchers.finish());
            return "%d | %d | %d | %d | %d ms | %s | %s".formatted(
                    load.requests(), load.failedRequests(), load.lostLeases(), changed, usual.toMillis(),
                    seconds(load.times().longestPause(faultNanos, endNanos)),
                    cluster.tempo() == Tempo.PATIENT
                            ? "-"
                            : load.times().untilNormal(faultNanos, reactedNanos, endNanos).map(FaultTable::seconds).orElse("never"));
        }
    }

    /** Gives a restarted node some time to compile its code. Returns the median time of the last second's writes. */
    private Duration settle(SteadyLoad load) throws InterruptedException {
        Duration second = Duration.ofSeconds(1);
        Duration usual = second;
        Thread.sleep(second);
        for (int left = cluster.tempo() == Tempo.PRODUCTION ? MAX_SETTLING_SECONDS : 1; left > 0 && usual.compareTo(SETTLED) > 0; left--) {
            long fromNanos = System.nanoTime();
            Thread.sleep(second);
            usual = load.times().median(fromNanos, System.nanoTime()).orElse(second);
        }
        return usual;
    }

    /** A follower's fault lasts as long as the cluster may take to react to a leader's, so that a needless reaction is seen. */
    private void hold(Victim victim) throws InterruptedException {
        Duration aim = row.fault().kind.aim;
        Thread.sleep(row.onLeader() || aim.compareTo(AFTER_REACTION) < 0 ? AFTER_REACTION : aim);
        row.fault().sequel.accept(victim);
        expect("The fault had no effect", () -> row.fault().evidence.test(victim));
    }

    private void repair(Victim victim) {
        mark(victim, "repair");
        cluster.endFaults(victim.node());
        row.fault().repair.accept(victim);
        if (row.onLeader() && row.fault().kind == Fault.Kind.SLOWNESS && !victim.node().health().leads()) {
            // Otherwise the node would wait longer before its handover in a later row.
            victim.node().kill();
        }
        if (!victim.node().isRunning()) {
            victim.start();
        }
        cluster.awaitWhole();
    }

    /** A broken connection may stay hidden until its other end leads. */
    private void leadInTurn(Victim victim) {
        mark(victim, "round of leadership");
        NamespacedNode leader = cluster.awaitWhole();
        for (int turn = 1; turn < cluster.nodes().size(); turn++) {
            NamespacedNode next = cluster.after(leader);
            // A node that has just been repaired may be refused as long as the others' reports of it are outdated.
            until("a transfer to " + next, () -> next.health().leads()
                    || next.send("POST", "/v1/cluster/leader", "{\"to\":\"" + next.id() + "\"}").isSuccess());
            for (NamespacedNode node : cluster.nodes()) {
                if (!node.acceptsAWrite() || !node.send("GET", "/v1/kv/" + node.id(), "").isSuccess()) {
                    problems.add(node + " does not serve after the transfer to " + next);
                }
            }
            assertThat(next.health().leads()).as("%s leads in its turn", next).isTrue();
            leader = next;
        }
    }

    private void expect(String otherwise, Callable<Boolean> condition) {
        Duration limit = cluster.tempo().seconds(45);
        try {
            await().atMost(limit).pollInterval(Duration.ofMillis(400)).until(condition);
        } catch (ConditionTimeoutException _) {
            problems.add(otherwise + " within " + seconds(limit));
        }
    }

    /** Adds a line to each node's log. */
    private void mark(Victim victim, String step) {
        shell("echo '%s ==== %s on %s: %s' | tee -a kv-?.log".formatted(Instant.now(), row, victim.node(), step));
    }

    private static String seconds(Duration time) {
        return String.format(Locale.ROOT, "%.2f s", time.toMillis() / 1e3);
    }
}
