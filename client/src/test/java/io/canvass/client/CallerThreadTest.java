package io.canvass.client;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

import com.sun.net.httpserver.HttpExchange;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The first write leaves an idle connection. The node does not answer the second one until the test lets it. */
@Timeout(120)
class CallerThreadTest {
    private static final Duration LONG = Duration.ofHours(1);
    private static final Executor PLAIN_THREAD = task -> Calls.daemon("caller", task).start();

    private final AtomicInteger requests = new AtomicInteger();
    private final CompletableFuture<HttpExchange> held = new CompletableFuture<>();
    private final CompletableFuture<Thread> caller = new CompletableFuture<>();
    private final FakeNode node = new FakeNode(exchange -> {
        if (requests.incrementAndGet() == 2) {
            held.complete(exchange);
        } else {
            FakeNode.answers(200, "{\"revision\":7}").answer(exchange);
        }
    });
    private final CanvassClient.Builder builder = CanvassClient.builder().nodes(node.url()).timeout(LONG).patience(LONG);

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void aBlockingCallUsesAnIdleConnectionItself() throws Exception {
        try (CanvassClient client = builder.build()) {
            CompletableFuture<Written> write = secondWrite(client);
            assertThat(callerIsAtTheSocket()).isTrue();

            FakeNode.answers(200, "{\"revision\":8}").answer(held.get());

            assertThat(write.get().revision()).isEqualTo(8);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void soDoTransactionsAndCounters(boolean counter) throws Exception {
        try (CanvassClient client = builder.build()) {
            Supplier<Object> call = () -> counter ? client.counter("c").add(1) : client.transaction().commit();

            assertThat(second(client, PLAIN_THREAD, call)).isNotDone();
            assertThat(callerIsAtTheSocket()).isTrue();
        }
    }

    @Test
    void aThreadOfAForkJoinPoolWaitsInAWayThatItsPoolSees() throws Exception {
        ForkJoinPool pool = new ForkJoinPool(1);
        try (CanvassClient client = builder.build()) {
            assertThat(second(client, pool, () -> client.put("k", "v"))).isNotDone();
            assertThat(callerIsAtTheSocket()).isFalse();
        } finally {
            pool.shutdown();
        }
    }

    @Test
    void anAsynchronousCallDoesNotBlock() throws Exception {
        try (CanvassClient client = builder.build()) {
            client.put("k", "v");

            assertThat(client.async().put("k", new byte[0])).isNotDone();
        }
    }

    @Test
    void anInterruptEndsTheCallWithoutAnotherAttempt() throws Exception {
        try (CanvassClient client = builder.build()) {
            CompletableFuture<Written> write = secondWrite(client);

            caller.get().interrupt();

            assertFails(write, "interrupted");
            client.put("k", "v");
            assertThat(requests).hasValue(3);
        }
    }

    @Test
    void closingTheClientEndsTheCall() throws Exception {
        CompletableFuture<Written> write;
        try (CanvassClient client = builder.build()) {
            write = secondWrite(client);
        }

        assertFails(write, "client-closed");
    }

    @Test
    void theAnswerToALaterAttemptEndsTheCall() throws Exception {
        try (CanvassClient client = builder.patience(Duration.ofSeconds(2)).build()) {
            assertThat(secondWrite(client).get().revision()).isEqualTo(7);
        }
    }

    @Test
    void aBrokenConnectionLeadsToAnotherAttempt() throws Exception {
        try (CanvassClient client = builder.build()) {
            CompletableFuture<Written> write = secondWrite(client);

            held.get().close();

            assertThat(write.get().revision()).isEqualTo(7);
        }
    }

    private CompletableFuture<Written> secondWrite(CanvassClient client) throws Exception {
        return second(client, PLAIN_THREAD, () -> client.put("k", "v"));
    }

    private <T> CompletableFuture<T> second(CanvassClient client, Executor thread, Supplier<T> call) throws Exception {
        client.put("k", "v");
        CompletableFuture<T> write = CompletableFuture.supplyAsync(() -> {
            caller.complete(Thread.currentThread());
            return call.get();
        }, thread);
        held.get();
        return write;
    }

    private boolean callerIsAtTheSocket() throws Exception {
        return Arrays.stream(caller.get().getStackTrace()).anyMatch(frame -> frame.getClassName().equals(DirectSocket.class.getName()));
    }

    private static void assertFails(CompletableFuture<Written> write, String type) {
        assertThatThrownBy(write::get).cause().isInstanceOfSatisfying(CanvassException.class, failure -> assertThat(failure)
                .extracting(CanvassException::type, CanvassException::outcome)
                .containsExactly(type, CanvassException.Outcome.UNKNOWN));
    }
}
