package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import com.github.benmanes.caffeine.cache.AsyncCache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.canvass.kv.node.security.Passwords;
import io.canvass.kv.node.security.Tokens;
import io.canvass.raft.core.Bytes;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Lazy;
import org.springframework.stereotype.Component;

/**
 * Hashes passwords on a quarter of the processors. It uses platform threads, because virtual ones are not preempted and would
 * delay other requests. Methods block, and throw a {@link Refusal} if the queue is full. Thread-safe.
 */
@Lazy
@Component
final class PasswordHashes implements AutoCloseable {
    static final int MAX_WAITING = 128;
    private static final int MAX_CACHED = 1000;
    private static final Duration CACHED_FOR = Duration.ofMinutes(1);

    private final ExecutorService threads;

    /** etcd's clients log in for each connection, and some for each stream. A fleet with one password then costs one hash. */
    private final AsyncCache<Bytes, Tokens.Minted> recent =
            Caffeine.newBuilder().maximumSize(MAX_CACHED).expireAfterWrite(CACHED_FOR).buildAsync();

    @Autowired
    PasswordHashes() {
        this(Math.max(1, Runtime.getRuntime().availableProcessors() / 4), Thread.ofPlatform().name("password-hash-", 0).daemon().factory());
    }

    PasswordHashes(int count, ThreadFactory factory) {
        threads = new ThreadPoolExecutor(count, count, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(MAX_WAITING), factory);
    }

    /** @param beforeHashing runs unless the result is known, and may refuse by throwing */
    Tokens.Minted token(String user, String password, String salt, Runnable beforeHashing) {
        try {
            return recent.get(Passwords.fingerprint(user, password, salt), (_, _) -> {
                beforeHashing.run();
                return CompletableFuture.supplyAsync(() -> Passwords.token(user, password, salt), threads);
            }).join();
        } catch (RejectedExecutionException _) {
            throw Budgets.overloaded(MAX_WAITING + " passwords are waiting to be hashed", "password hashes", MAX_WAITING);
        }
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
