package io.canvass.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

@Timeout(60)
class CancellationTest {
    private static final Duration LONG = Duration.ofHours(1);

    @ParameterizedTest
    @ValueSource(strings = {"locks", "leases"})
    void aGrantThatArrivesAfterCancellationIsReleased(String resource) throws Exception {
        CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
        CompletableFuture<String> deleted = new CompletableFuture<>();
        FakeNode.Behaviour grantsLate = exchange -> {
            cancelled.join();
            if (exchange.getRequestMethod().equals("DELETE")) {
                deleted.complete(exchange.getRequestURI().getPath());
            }
            FakeNode.answers(200, "{\"token\":7,\"id\":\"a\"}").answer(exchange);
        };
        try (FakeNode node = new FakeNode(grantsLate);
                CanvassClient client = CanvassClient.builder().nodes(node.url()).timeout(LONG).build()) {
            CompletableFuture<?> grant = resource.equals("locks")
                    ? client.async().acquire(client.lock("a").ttl(LONG), Duration.ZERO)
                    : client.async().lease(LONG);
            cancelled.complete(grant.cancel(true));
            assertThat(deleted.get()).isEqualTo("/v1/" + resource + "/a");
        }
    }
}
