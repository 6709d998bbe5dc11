package io.canvass.client;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

import com.sun.net.httpserver.HttpExchange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Timeout(60)
class TokenChangeTest {
    private static final Duration LONG = Duration.ofHours(1);
    private static final FakeNode.Behaviour DENIES = FakeNode.answers(401, "{\"type\":\"/problems/unauthenticated\"}");

    private final AtomicLong nanos = new AtomicLong();

    private static CanvassClient client(FakeNode node, Supplier<String> token) {
        return CanvassClient.builder().nodes(node.url()).token(token).timeout(LONG).patience(LONG).build();
    }

    private static void grant(HttpExchange exchange) throws IOException {
        (exchange.getRequestURI().getPath().equals("/v1/watch")
                        ? FakeNode.streams("{\"event\":\"connected\",\"revision\":1}\n")
                        : FakeNode.answers(200, "{\"token\":7,\"id\":\"a\",\"released\":true}"))
                .answer(exchange);
    }

    private static boolean has(HttpExchange exchange, String token) {
        return ("Bearer " + token).equals(exchange.getRequestHeaders().getFirst("Authorization"));
    }

    private static List<String> tokensSentTo(FakeNode node) {
        return node.requests().stream().map(sent -> sent.getFirst("Authorization").replace("Bearer ", "")).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock", "election", "leased lock", "lease", "watch"})
    void aRequestThatOutlivesItsTokenIsRepeatedWithTheNewOne(String kind) {
        AtomicReference<String> token = new AtomicReference<>("new");
        try (FakeNode node = new FakeNode(exchange -> {
                    token.set("new");
                    (has(exchange, "new") ? (FakeNode.Behaviour) TokenChangeTest::grant : DENIES).answer(exchange);
                });
                CanvassClient client = client(node, token::get)) {
            Lease lease = client.lease(LONG);
            token.set("old");
            switch (kind) {
                case "lock" -> assertThat(client.lock("l").ttl(LONG).acquire(LONG)).isPresent();
                case "election" -> assertThat(client.election("l").ttl(LONG).acquire(LONG)).isPresent();
                case "leased lock" -> assertThat(client.lock("l").acquireWith(lease, LONG)).contains(7L);
                case "lease" -> client.lease(LONG).close();
                default -> client.watch("a", (revision, changes) -> {}).close();
            }
            assertThat(tokensSentTo(node)).startsWith("new", "old", "new");
        }
    }

    @Test
    void anUnchangedTokenIsSentOnceAndChangingOnesFourTimes() {
        try (FakeNode node = new FakeNode(DENIES);
                CanvassClient same = client(node, () -> "same");
                CanvassClient changing = client(node, () -> "t" + nanos.incrementAndGet())) {
            for (CanvassClient client : List.of(same, changing)) {
                assertThatThrownBy(() -> client.get("a")).isInstanceOf(DeniedException.class);
                assertThatThrownBy(() -> client.watch("a", (revision, changes) -> {}).close())
                        .isInstanceOf(DeniedException.class);
            }
            assertThat(tokensSentTo(node)).hasSize(2 + 8).startsWith("same", "same", "t1");
        }
    }

    @Test
    void theFormerTokenStandsInUntilTheNodeKnowsTheNewOne(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("token"), "a");
        AtomicReference<String> known = new AtomicReference<>("a");
        try (FakeNode node = new FakeNode(exchange ->
                        (has(exchange, known.get()) ? (FakeNode.Behaviour) TokenChangeTest::grant : DENIES)
                                .answer(exchange));
                CanvassClient client = client(node, new TokenFile(file, nanos::get))) {
            for (String next : List.of("half", "b", "b")) {
                Files.writeString(file, next);
                nanos.addAndGet(LONG.toNanos());
                client.watch("a", (revision, changes) -> {}).close();
            }
            known.set("b");
            client.lease(LONG);
            // A denial makes the client read the file at once.
            Files.writeString(file, "c");
            known.set("c");
            client.lease(LONG);
            assertThat(tokensSentTo(node)).containsExactly("half", "a", "b", "a", "b", "a", "a", "b", "b", "c");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
    void utf16NeedsItsByteOrderMark(Charset charset, @TempDir Path folder) throws IOException {
        Path file = folder.resolve("token");
        for (Charset marked : List.of(charset, StandardCharsets.UTF_8)) {
            Files.writeString(file, "\ufeff kv_a-1\r\n\n", marked);
            assertThat(new TokenFile(file, nanos::get).get()).isEqualTo("kv_a-1");
        }
        Files.writeString(file, "kv_a-1", charset);
        assertThatThrownBy(() -> new TokenFile(file, nanos::get))
                .hasMessageContainingAll(file.toString(), "Save it as UTF-8").hasMessageNotContaining("kv_a");
    }

    @Test
    void aSwappedLinkIsFollowedAndAnEmptyOrMissingFileIsNot(@TempDir Path folder) throws IOException {
        Path first = Files.writeString(Files.createDirectory(folder.resolve("1")).resolve("token"), "a");
        Files.writeString(Files.createDirectory(folder.resolve("2")).resolve("token"), "b");
        Path data = Files.createSymbolicLink(folder.resolve("..data"), Path.of("1"));
        Path link = Files.createSymbolicLink(folder.resolve("token"), Path.of("..data/token"));
        TokenFile token = new TokenFile(link, nanos::get);
        nanos.addAndGet(Duration.ofSeconds(1).toNanos());

        Files.writeString(first, "");
        assertThat(token.get()).isEqualTo("a");
        Files.delete(first);
        assertThat(token.get()).isEqualTo("a");
        Path next = Files.createSymbolicLink(folder.resolve("..next"), Path.of("2"));
        Files.move(next, data, StandardCopyOption.ATOMIC_MOVE);
        assertThat(token.get()).isEqualTo("b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock", "named lock", "leased lock"})
    void aWaitLastsUntilALateTokenArrivesIfAnEarlierOneHasWorked(String kind) {
        AtomicLong lateCalls = new AtomicLong();
        try (FakeNode node = new FakeNode(exchange ->
                        (has(exchange, "new") ? (FakeNode.Behaviour) TokenChangeTest::grant : DENIES).answer(exchange));
                CanvassClient client = client(node, () -> lateCalls.getAndDecrement() > 0 ? "old" : "new");
                CanvassClient wrong = client(node, () -> "never valid")) {
            Lease lease = client.lease(LONG);
            CanvassLock lock = client.lock("l").ttl(LONG);
            Function<Duration, Optional<?>> acquire = switch (kind) {
                case "lock" -> lock::acquire;
                case "named lock" -> lock.owner("me")::acquire;
                default -> wait -> lock.acquireWith(lease, wait);
            };
            lateCalls.set(Long.MAX_VALUE);
            assertThatThrownBy(() -> acquire.apply(Duration.ZERO)).isInstanceOf(DeniedException.class);
            assertThatThrownBy(() -> wrong.lock("l").acquire(LONG)).isInstanceOf(DeniedException.class);
            lateCalls.set(2);
            assertThat(acquire.apply(LONG)).isPresent();
        }
    }

    @ParameterizedTest
    @CsvSource({"same,disconnected", "changing,disconnected", "throwing,disconnected", "fixed,ended"})
    void aRefusedTokenIsAnOutageForARunningWatchUnlessItIsFixed(String source, String result) throws Exception {
        AtomicBoolean late = new AtomicBoolean();
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        FakeNode.Behaviour brief = FakeNode.answers(200, "{\"event\":\"connected\",\"revision\":1}\n");
        Supplier<String> token = switch (source) {
            case "same" -> () -> "same";
            case "changing" -> () -> "t" + nanos.incrementAndGet();
            case "throwing" -> () -> Optional.of("t").filter(secret -> !late.get()).orElseThrow();
            default -> new Tokens.Fixed("fixed");
        };
        AtomicBoolean first = new AtomicBoolean(true);
        try (FakeNode node = new FakeNode(exchange -> {
                    boolean denied = late.get();
                    if (first.getAndSet(false)) {
                        late.set(true);
                    }
                    (denied ? DENIES : brief).answer(exchange);
                });
                CanvassClient client = client(node, token)) {
            client.watch("a", new WatchListener() {
                @Override
                public void changed(long revision, List<Change> changes) {}

                @Override
                public void connected(Optional<String> cluster) {
                    events.add("connected");
                }

                @Override
                public void disconnected(CanvassException reason) {
                    late.set(false);
                    events.add("disconnected");
                }

                @Override
                public void ended(CanvassException reason) {
                    events.add("ended");
                }
            });
            assertThat(List.of(events.take(), events.take())).containsExactly("connected", result);
            if (!result.equals("ended")) {
                assertThat(events.take()).isEqualTo("connected");
            }
        }
    }

    @Test
    void aFileWithoutATokenIsRefusedAtTheStart(@TempDir Path folder) throws IOException {
        for (Path file : List.of(
                folder, folder.resolve("missing"), Files.writeString(folder.resolve("empty"), "\n"),
                Files.writeString(folder.resolve("two"), "hunter2\nhunter3"),
                Files.writeString(folder.resolve("huge"), "hunter2".repeat(10_000)))) {
            assertThatIllegalArgumentException().isThrownBy(() -> CanvassClient.builder().tokenFile(file))
                    .withMessageContainingAll(file.toString(), "canvass.token-file")
                    .withMessageNotContaining("hunter2");
        }
    }
}
