package io.canvass.kv.e2e.load;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;

import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.Repository;
import io.canvass.kv.e2e.harness.Secured;
import io.canvass.kv.node.security.TestIssuer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** What valid JWTs cost three nodes with TLS and the default timeouts. */
@Tag("timed")
@Tag("alone")
class TimedJwts {
    private static final int WARM_UP_PAIRS = 40;
    private static final int PAIRS = 41;

    @AutoClose
    private final TestIssuer issuer = new TestIssuer();

    @RegisterExtension
    final LocalCluster cluster =
            LocalCluster.ofRelease(Repository::imageApplication, new Secured(), 3, issuer.settings()).inOwnSessions();

    @Test
    void readsWithAJwtAreWithinATenthOfThoseWithAToken() throws InterruptedException {
        issuer.publish(TestIssuer.rsaKey());
        // As long as the tokens of Keycloak and Kubernetes.
        String jwt = issuer.sign(issuer.claims("ann").claim("more", "m".repeat(350)));
        List<String> tokens = List.of(JwtLoad.admitShop(cluster).token(), jwt);
        AtomicReference<String> token = new AtomicReference<>(jwt);
        List<Double> ratios = new ArrayList<>();
        double[] rates = new double[2];
        try (JwtLoad reads = new JwtLoad(List.of(cluster.awaitLeader()), 64, "GET /v1/kv/k", token::get)) {
            for (int pair = 0; pair < WARM_UP_PAIRS + PAIRS; pair++) {
                for (int kind : List.of(pair % 2, 1 - pair % 2)) {
                    token.set(tokens.get(kind));
                    long before = reads.count();
                    long beganNanos = System.nanoTime();
                    Thread.sleep(500);
                    rates[kind] = (reads.count() - before) * 1e9 / (System.nanoTime() - beganNanos);
                }
                ratios.add(rates[1] / rates[0]);
            }
            reads.requireOnly(200);
        }
        List<Double> sorted = ratios.stream().skip(WARM_UP_PAIRS).sorted().toList();
        System.out.printf(Locale.ROOT, "A JWT of %d characters / a token: median %.3f, quartiles %.3f and %.3f."
                + " The last pair: %.0f and %.0f reads/s%n", jwt.length(), sorted.get(PAIRS / 2), sorted.get(PAIRS / 4),
                sorted.get(3 * PAIRS / 4), rates[1], rates[0]);
        assertThat(sorted.get(PAIRS / 2)).isGreaterThan(0.9);
    }
}
