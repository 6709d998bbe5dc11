package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

import io.canvass.kv.node.security.Tokens;
import io.github.bucket4j.TimeMeter;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

class LoginLimitsTest {
    private final AtomicLong nanos = new AtomicLong();
    private final LoginLimits limits = new LoginLimits(new TimeMeter() {
        @Override
        public long currentTimeNanos() {
            return nanos.get();
        }

        @Override
        public boolean isWallClockBased() {
            return false;
        }
    });

    @Test
    void afterTenFailuresAnAddressHasOneAttemptASecondForThatUser() {
        for (int attempts : new int[] {10, 1}) {
            for (int i = 0; i < attempts; i++) {
                limits.admit("here", "root");
                limits.failed("here", "root");
            }
            assertThatThrownBy(() -> limits.admit("here", "root")).isInstanceOf(Refusal.class);
            limits.admit("there", "root");
            limits.admit("here", "other");
            nanos.addAndGet(1_000_000_000);
        }
    }

    @Test
    void afterAHundredHashesAnAddressHasFiveASecond() {
        for (int hashes : new int[] {100, 5}) {
            IntStream.range(0, hashes).forEach(_ -> limits.admitHash("here"));
            assertThatThrownBy(() -> limits.admitHash("here")).isInstanceOf(Refusal.class);
            limits.admitHash("there");
            nanos.addAndGet(1_000_000_000);
        }
    }

    @Test
    void atMost128HashesWaitAndARepeatedLoginNeedsNone() {
        String salt = "$2a$04$" + "a".repeat(22);
        CompletableFuture<Boolean> go = new CompletableFuture<>();
        ThreadFactory held = work -> new Thread(() -> {
            go.join();
            work.run();
        });
        try (PasswordHashes hashes = new PasswordHashes(1, held)) {
            List<CompletableFuture<Tokens.Minted>> logins = IntStream.range(0, 1 + 128 + 1)
                    .mapToObj(i -> CompletableFuture.supplyAsync(() -> hashes.token("u", "p" + i, salt, () -> {}), Thread::startVirtualThread))
                    .toList();
            await().atMost(Duration.ofMinutes(1)).until(() -> logins.stream().anyMatch(CompletableFuture::isDone));
            go.complete(true);
            assertThatThrownBy(CompletableFuture.allOf(logins.toArray(CompletableFuture[]::new))::join).hasCauseInstanceOf(Refusal.class);
            assertThat(logins).filteredOn(CompletableFuture::isCompletedExceptionally).hasSize(1);

            AtomicLong hashed = new AtomicLong();
            assertThat(hashes.token("u", "p", salt, hashed::incrementAndGet)).isEqualTo(hashes.token("u", "p", salt, hashed::incrementAndGet));
            assertThat(hashed).hasValue(1);
        }
    }
}
