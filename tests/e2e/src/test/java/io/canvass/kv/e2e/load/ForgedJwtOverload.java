package io.canvass.kv.e2e.load;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.Repository;
import io.canvass.kv.e2e.harness.Secured;
import io.canvass.kv.node.security.TestIssuer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** Forged JWTs on three nodes with TLS and the default timeouts. Like {@link ShortOverload}, it runs by itself. */
@Tag("full")
@Tag("alone")
class ForgedJwtOverload {
    private static final int FLOOD_SECONDS = 30;

    @AutoClose
    private final TestIssuer issuer = new TestIssuer();

    @RegisterExtension
    final LocalCluster cluster =
            LocalCluster.ofRelease(Repository::imageApplication, new Secured(), 3, issuer.settings()).inOwnSessions();

    @Test
    void aFloodOfForgedTokensMovesNoLeaderAndCausesFewFetches() throws InterruptedException {
        issuer.publish(TestIssuer.rsaKey());
        JwtLoad.admitShop(cluster);
        long epoch = cluster.awaitLeader().health().epoch();
        String[] parts = issuer.token("eve").split("\\.", -1);
        Function<Supplier<String>, Supplier<String>> forged = keyId -> () -> String.join(".",
                TestIssuer.header(issuer.key()).keyID(keyId.get()).build().toBase64URL().toString(),
                issuer.claims("eve").build().toPayload().toBase64URL().toString(), parts[2]);
        List<LocalNode> nodes = cluster.nodes();
        int fetchesBefore = issuer.fetches.get();
        long beganNanos = System.nanoTime();
        try (JwtLoad signatures = new JwtLoad(nodes, 150, "PUT /v1/kv/k", forged.apply(issuer.key()::getKeyID));
                JwtLoad keys = new JwtLoad(nodes, 150, "GET /v1/cluster", forged.apply(() -> "k" + UUID.randomUUID()));
                JwtLoad known = new JwtLoad(nodes, 3, "PUT /v1/kv/k", () -> String.join(".", parts));
                JwtLoad fresh = new JwtLoad(nodes, 3, "PUT /v1/kv/k", () -> issuer.token("ann"))) {
            TimeUnit.SECONDS.sleep(FLOOD_SECONDS);
            System.out.printf("Writes: %d with a known token, %d with new ones. Forged: %d signatures, %d keys.%n",
                    known.requireOnly(200), fresh.requireOnly(200), signatures.requireOnly(401), keys.requireOnly(401));
        }
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNanos);
        int fetches = issuer.fetches.get() - fetchesBefore;
        System.out.printf("The three nodes fetched the keys %d times in %d s.%n", fetches, seconds);
        assertThat((long) fetches).isLessThanOrEqualTo(nodes.size() * (2 + seconds / 5));
        assertThat(nodes).allMatch(node -> node.health().epoch() == epoch);
    }
}
