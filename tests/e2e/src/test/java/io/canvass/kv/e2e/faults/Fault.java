package io.canvass.kv.e2e.faults;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

import com.google.common.util.concurrent.Uninterruptibles;
import io.canvass.kv.e2e.harness.Api;
import io.canvass.kv.e2e.harness.NamespacedNode;

import static io.canvass.kv.e2e.harness.Namespaces.shell;
import static io.canvass.kv.e2e.harness.ZonedCluster.until;

/** A fault of one node. {@link FaultTable} runs its steps in the order of the fields. */
final class Fault {
    /** The aim is the time after which the other nodes should serve normally on a quiet host. */
    enum Kind {
        CRASH(200),
        SILENCE(1500),
        DISK(6000),
        NETWORK(6000),
        /** Between two nodes. The leader must stay, and all three nodes must serve. */
        LINK(4000),
        SLOWNESS(15_000),
        OUTPUT(0),
        MEMBERSHIP(1500);

        final Duration aim;

        Kind(long aimMillis) {
            aim = Duration.ofMillis(aimMillis);
        }
    }

    private static final String TO_PEER_PORT = "tcp dport " + NamespacedNode.PEER_PORT;
    private static final String FROM_PEER_PORT = "tcp sport " + NamespacedNode.PEER_PORT;
    /** Leaves the packets that open a connection, and bare acknowledgements. */
    private static final String DATA_OR_END = " tcp flags & (psh|fin|rst) != 0";

    private static final String JUMBO = "meta length gt 1500";

    final String name;
    final Kind kind;
    /** Runs before the load starts, and may restart the node. */
    Consumer<Victim> preparation = _ -> {};

    final Consumer<Victim> injection;
    /** A request without which the node might not notice the fault. */
    Optional<Consumer<Api>> trigger = Optional.empty();
    /** Runs once a faulty leader is replaced. */
    Consumer<Victim> sequel = _ -> {};
    /** Must become true, so that a fault without effect cannot pass. */
    final Predicate<Victim> evidence;
    /** What is needed besides {@link ZonedCluster#endFaults}, before a stopped node is started. */
    Consumer<Victim> repair = _ -> {};

    /** Whether the node cannot even end its streams. Only a client's own timeout would leave it. */
    boolean freezes;
    /**
     * Whether the node hears from no other. It cannot tell that from their failure, so it keeps each watcher that does
     * not require a leader.
     */
    boolean isolates;

    private Fault(String name, Kind kind, Consumer<Victim> injection, Predicate<Victim> evidence) {
        this.name = name;
        this.kind = kind;
        this.injection = injection;
        this.evidence = evidence;
    }

    static List<Fault> all() {
        return Stream.of(ofProcess(), ofDisk(), ofNetwork(), ofSpeed(), ofMembership()).flatMap(List::stream).toList();
    }

    private static List<Fault> ofProcess() {
        Consumer<Victim> loseHost = victim -> {
            victim.cluster().links().cut(victim.node());
            victim.node().kill();
        };
        return List.of(
                new Fault("killed", Kind.CRASH, victim -> victim.node().kill(), victim -> victim.dial() == Victim.Dial.REFUSED),
                new Fault("paused", Kind.SILENCE, victim -> shell("kill -STOP " + victim.node().pid()),
                        Victim::isPaused)
                        .freezing(),
                new Fault("host-lost", Kind.SILENCE, loseHost, victim -> victim.dial() == Victim.Dial.UNANSWERED),
                new Fault("killed-behind-proxy", Kind.SILENCE, victim -> victim.node().kill(),
                                victim -> !victim.node().isRunning() && victim.dial() == Victim.Dial.ACCEPTED)
                        .after(Victim::putBehindProxy));
    }

    private static List<Fault> ofDisk() {
        return List.of(
                new Fault("log-hangs", Kind.DISK, victim -> victim.disk().hangSyncs(), victim -> victim.disk().hasAffectedASync()),
                new Fault("state-hangs", Kind.DISK, victim -> victim.disk().hangReads(), Victim::hasStoppedApplying).onColdKey(Fault::put),
                // The leader reads the previous value before it proposes this write, so its applier does not hang.
                new Fault("state-hangs-in-request", Kind.DISK, victim -> victim.disk().hangReads(), Victim::hasStoppedApplying)
                        .onColdKey(api -> api.swap(Victim.COLD_KEY, "new")),
                new Fault("no-space", Kind.DISK, Victim::fillDisk, reports("DISK_LOW").or(reports("No space left")))
                        .after(Victim::moveToSmallDisk)
                        .repairedBy(Victim::leaveSmallDisk));
    }

    private static List<Fault> ofNetwork() {
        // As after a wrong MTU: heartbeats pass, and appends do not.
        Consumer<Victim> dropLargePackets = victim -> {
            victim.dropOutgoing(JUMBO);
            victim.dropIncoming(JUMBO);
        };
        // New connections open, but get no data, and their dialler never learns that the other end has given up.
        Consumer<Victim> halfOpenDialled = victim -> {
            victim.dropIncoming(FROM_PEER_PORT + DATA_OR_END);
            NamespacedNode.reset(List.of(victim.node()), "dport = :" + NamespacedNode.PEER_PORT);
        };
        Consumer<Victim> halfOpenAccepted = victim -> {
            victim.dropOutgoing(FROM_PEER_PORT + DATA_OR_END);
            NamespacedNode.reset(victim.cluster().others(victim.node()),
                    "dst " + victim.node().address() + " dport = :" + NamespacedNode.PEER_PORT);
        };
        return List.of(
                // The leader loses the follower on which it relies, and a follower loses the other follower.
                new Fault("broken-link", Kind.LINK, victim -> victim.breakLinkTo(victim.witness()),
                                Victim::takesADetour)
                        .repairedBy(victim -> until("the direct link", () -> !victim.takesADetour()
                                && !new Victim(victim.cluster(), victim.witness()).takesADetour())),
                new Fault("cannot-send", Kind.NETWORK, victim -> victim.dropOutgoing(""), Victim::hasLostPackets)
                        .isolating(),
                new Fault("cannot-receive", Kind.NETWORK, victim -> victim.dropIncoming(""), Victim::hasLostPackets)
                        .isolating(),
                new Fault("peer-port-unreachable", Kind.NETWORK, victim -> victim.dropIncoming(TO_PEER_PORT), Victim::hasLostPackets),
                new Fault("own-connections-lost", Kind.NETWORK, victim -> victim.dropOutgoing(TO_PEER_PORT), Victim::hasLostPackets),
                new Fault("large-packets-lost", Kind.NETWORK, dropLargePackets, Victim::hasLostPackets),
                new Fault("cannot-receive-large", Kind.NETWORK, victim -> victim.dropIncoming(JUMBO),
                        Victim::hasLostPackets),
                new Fault("cannot-send-large", Kind.NETWORK, victim -> victim.dropOutgoing(JUMBO),
                        Victim::hasLostPackets),
                new Fault("half-open-dialled", Kind.NETWORK, halfOpenDialled, Victim::hasLostPackets),
                new Fault("half-open-accepted", Kind.NETWORK, halfOpenAccepted, Victim::hasLostPackets));
    }

    private static List<Fault> ofSpeed() {
        // The rhythm of a container with a limit of 100m. A real cgroup would outlive the test's namespaces.
        Consumer<Victim> throttle = victim -> victim.node().startHelper("bash", "-c",
                "renice -n -15 $$ &>/dev/null; exec 3<> <(:); while kill -STOP $0; do read -rt 0.09 -u 3; kill -CONT $0; read -rt 0.01 -u 3; done",
                Long.toString(victim.node().pid()));
        return List.of(
                new Fault("slow-syncs", Kind.SLOWNESS, victim -> victim.disk().delaySyncs(Duration.ofMillis(200)),
                        victim -> victim.disk().hasAffectedASync()),
                new Fault("slow-links", Kind.SLOWNESS, victim -> victim.cluster().links().delay(victim.node(), Duration.ofMillis(40)),
                        victim -> victim.roundTripMillis() > 75),
                new Fault("slow-cpu", Kind.SLOWNESS, throttle, Victim::isPaused),
                new Fault("congested-links", Kind.NETWORK, Fault::congest,
                        victim -> victim.roundTripMillis() > victim.cluster().tempo().seconds(1).toMillis()),
                new Fault("log-pipe-full", Kind.OUTPUT, Victim::fillLogPipe, Victim::waitsForLogPipe));
    }

    /** The round trip grows to one and a half election timeouts, in steps that are too small to be a silence. */
    private static void congest(Victim victim) {
        Duration timeout = victim.cluster().tempo().seconds(1);
        for (int step = 1; step <= 30; step++) {
            victim.cluster().links().delay(victim.node(), timeout.multipliedBy(step).dividedBy(40));
            Uninterruptibles.sleepUninterruptibly(timeout.dividedBy(10));
        }
    }

    private static List<Fault> ofMembership() {
        Consumer<Victim> wipe = victim -> victim.cluster().wipe(victim.node());
        return List.of(
                new Fault("removed", Kind.MEMBERSHIP, victim -> victim.succeed("DELETE", victim.memberPath(), ""),
                                victim -> victim.witness().health().voters() == 2)
                        .repairedBy(wipe),
                new Fault("empty-disk", Kind.MEMBERSHIP, wipe,
                                victim -> victim.witness().get("/v1/cluster/status").toString().contains("DISK_REPLACED"))
                        .then(Victim::start)
                        .repairedBy(victim -> until(
                                "the replacement", () -> victim.witness().send("POST", victim.memberPath() + "/replace", "").isSuccess())),
                new Fault("catching-up", Kind.MEMBERSHIP, victim -> victim.node().kill(), Victim::hasReceivedASnapshot)
                        .then(victim -> {
                            victim.leaveBehind();
                            victim.start();
                            victim.cluster().awaitWhole();
                        }),
                new Fault("damaged", Kind.MEMBERSHIP, Victim::damageState, reports("CORRUPT"))
                        .onColdKey(Fault::put)
                        .repairedBy(victim -> {
                            victim.node().kill();
                            victim.cluster().kvctl("heal", "--data-dir", victim.node().data().toString());
                        }));
    }

    private static void put(Api api) {
        api.put(Victim.COLD_KEY, "new");
    }

    private static Predicate<Victim> reports(String text) {
        return victim -> victim.node().health().text().contains(text);
    }

    private Fault after(Consumer<Victim> step) {
        preparation = step;
        return this;
    }

    private Fault onColdKey(Consumer<Api> request) {
        trigger = Optional.of(request);
        return after(Victim::storeColdKeys);
    }

    private Fault freezing() {
        freezes = true;
        return this;
    }

    private Fault isolating() {
        isolates = true;
        return this;
    }

    private Fault then(Consumer<Victim> step) {
        sequel = step;
        return this;
    }

    private Fault repairedBy(Consumer<Victim> step) {
        repair = step;
        return this;
    }
}
