package io.canvass.kv.e2e.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Function;

import io.canvass.client.CanvassException;
import io.canvass.kv.e2e.faults.FrontProxy.State;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.Secured;
import io.canvass.kv.e2e.harness.SharedCluster;
import io.canvass.kv.e2e.harness.Tempo;
import io.canvass.kv.node.support.files.Programs;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Java clients reach three nodes through nginx and Traefik, while routes vanish and the proxies restart. One route always works. */
@Tag("full")
@Timeout(3600)
class ClientBehindProxiesIT {
    /** The length of the random faults, such as {@code -Dcanvass.faults.time=PT10M}. With them, nodes and clients have their default times. */
    private static final Duration TIME = Duration.parse(System.getProperty("canvass.faults.time", "PT0S"));

    private final Secured secured = new Secured();

    @RegisterExtension
    private final LocalCluster cluster = TIME.isZero()
            ? LocalCluster.in(secured, 3, SharedCluster.ELECTION_TIMEOUT, LocalCluster.RARE_HEARTBEATS)
            : LocalCluster.in(secured, 3).inOwnSessions();

    @BeforeAll
    static void requireProxies() {
        assumeTrue(Programs.isInstalled("nginx") && Programs.isInstalled("traefik"), "A proxy is not on the PATH");
    }

    @Test
    void noLockIsLostNoWatchEndsAndNoOutcomeIsFalse(@TempDir Path folder) throws Exception {
        try (FrontProxy nginx = new FrontProxy.Nginx(cluster, secured.authority, folder.resolve("nginx"));
                FrontProxy traefik = new FrontProxy.Traefik(cluster, secured.authority, folder.resolve("traefik"));
                ProxiedLoad load = new ProxiedLoad(Secured.application(cluster), TIME.isZero() ? Tempo.PATIENT : Tempo.PRODUCTION)) {
            List<FrontProxy> proxies = List.of(nginx, traefik);
            repair(proxies);
            load.start(proxies.stream().flatMap(proxy -> cluster.nodes().stream().map(proxy::url)).toList());
            load.awaitProgress();
            causeEachFault(nginx, traefik, load);
            causeRandomFaults(proxies, load);
            repair(proxies);
            load.verify(cluster.urls());
        }
    }

    private static void repair(List<FrontProxy> proxies) throws IOException {
        for (FrontProxy proxy : proxies) {
            proxy.route(_ -> State.WORKS);
        }
    }

    private void causeEachFault(FrontProxy nginx, FrontProxy traefik, ProxiedLoad load) throws IOException {
        nginx.route(inOrder(State.APPLIES_AND_FAILS, State.APPLIES_AND_FAILS, State.WORKS));
        traefik.close();
        load.awaitOutcome(CanvassException.Outcome.NOT_APPLIED);
        traefik.route(_ -> State.GONE);
        load.awaitProgress();
        traefik.route(inOrder(State.WORKS, State.GONE, State.GONE));
        nginx.close();
        nginx.route(inOrder(State.LOGIN, State.REDIRECT, State.PAGE));
        load.awaitProgress();
    }

    private Function<LocalNode, State> inOrder(State... states) {
        return node -> states[cluster.nodes().indexOf(node)];
    }

    private void causeRandomFaults(List<FrontProxy> proxies, ProxiedLoad load) throws IOException, InterruptedException {
        long seed = Long.getLong("canvass.seed", System.nanoTime());
        System.out.println("Seed of the proxies' faults: " + seed);
        Random random = new Random(seed);
        List<State> states = List.of(State.values());
        Function<LocalNode, State> any = _ -> states.get(random.nextInt(states.size()));
        int rounds = 0;
        int restarts = 0;
        for (long endNanos = System.nanoTime() + TIME.toNanos(); endNanos - System.nanoTime() > 0; rounds++) {
            int chosen = random.nextInt(2);
            FrontProxy working = proxies.get(chosen);
            FrontProxy other = proxies.get(1 - chosen);
            LocalNode reachable = cluster.nodes().get(random.nextInt(3));
            working.route(_ -> State.WORKS);
            working.route(node -> node.equals(reachable) ? State.WORKS : any.apply(node));
            if (random.nextBoolean()) {
                other.close();
                restarts++;
                Thread.sleep(random.nextInt(3000));
            }
            other.route(any);
            // Some rounds outlast the locks' TTL.
            Thread.sleep(random.nextInt(12_000));
            load.awaitProgress();
        }
        System.out.println("Random faults: " + rounds + " changes of the routes, and " + restarts + " restarts");
    }
}
