package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.canvass.kv.store.model.Right;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class PendingTest extends ServiceTest {
    private Duration listened = Duration.ZERO;

    private final Client client = new Client() {
        @Override
        public boolean isGone() {
            return false;
        }

        @Override
        public long listenedNanos(long nowNanos) {
            return listened.toNanos();
        }

        @Override
        public void disconnectIfBlocked(Duration silence) {}
    };

    /** {@link Holders} disconnects a client that has taken too long, even in the middle of its response. */
    @ParameterizedTest
    @ValueSource(ints = {3, 11, 40})
    void onlyTheTimeAfterTheResultCountsAgainstTheClient(int clusterSeconds) throws InterruptedException {
        try (Admitted known = request(rights.token("writer", Rights.grant(Right.WRITE, "a")));
                Admitted request = SERVICE.layer.admission.admit(known.call(), client)) {
            request.madeProgress();
            listened = Duration.ofSeconds(clusterSeconds);
            String _ = request.run(() -> Pending.join(CompletableFuture.completedFuture("result")));
            listened = listened.plusSeconds(1);

            assertThat(request.sinceProgress()).isEqualTo(Duration.ofSeconds(1));
        }
    }
}
