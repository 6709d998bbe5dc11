package io.canvass.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

/** Gets the token for each attempt. The application's supplier may block, so it runs on a worker. Thread-safe. */
final class Tokens {
    /** How long a renewal or release waits for the supplier before it uses the previous token. */
    private static final long URGENT_MILLIS = 100;
    private static final int MAX_BLOCKED_THREADS = 1024;
    private static final Pattern TOKEN = Pattern.compile("[ -~]*");

    private final Calls calls;
    private final Supplier<String> supplier;
    private final Semaphore threads = new Semaphore(MAX_BLOCKED_THREADS);
    private volatile @Nullable String previous;
    private volatile boolean everAccepted;
    private final AtomicBoolean warned = new AtomicBoolean();

    /** A supplier that cannot block. */
    record Fixed(String secret) implements Supplier<String> {
        @Override
        public String get() {
            return secret;
        }

        @Override
        public String toString() {
            return "a token";
        }
    }

    Tokens(Calls calls, Supplier<String> supplier) {
        this.calls = calls;
        this.supplier = supplier;
    }

    /** The result fails with a {@link CanvassException}. It may never complete. An empty token is not sent. */
    CompletableFuture<String> next(Request request) {
        CompletableFuture<String> secret = new CompletableFuture<>();
        if (supplier instanceof Fixed) {
            supply(secret);
            return secret;
        }
        CompletableFuture<String> result = secret;
        String fallback = previous;
        if (request.isUrgent() && fallback != null && !calls.timer().isShutdown()) {
            Future<?> timer = calls.timer().schedule(() -> secret.complete(fallback), URGENT_MILLIS, TimeUnit.MILLISECONDS);
            result = secret.whenComplete((value, failure) -> timer.cancel(false));
        }
        if (threads.tryAcquire()) {
            calls.execute(() -> {
                try {
                    supply(secret);
                } finally {
                    threads.release();
                }
            });
        }
        return result;
    }

    private void supply(CompletableFuture<String> secret) {
        try {
            secret.complete(now());
        } catch (CanvassException e) {
            secret.completeExceptionally(e);
        }
    }

    /** Reports that a node has not accepted the token. Does not block. */
    void rejected(String secret) {
        if (supplier instanceof TokenSource source) {
            source.rejected(secret);
        }
    }

    /** Reports that a node has accepted a token. */
    void accepted() {
        // Each response comes here, so the usual case writes nothing.
        if (!everAccepted || warned.get()) {
            everAccepted = true;
            warned.set(false);
        }
    }

    /**
     * Whether the failure is an outage that a new token can end. A source that has never given a valid token is more
     * likely a wrong setting. Logs the beginning of an outage.
     */
    boolean awaitsRenewal(CanvassException failure) {
        boolean late = everAccepted && !(supplier instanceof Fixed) && isCauseOf(failure);
        if (late && !warned.getAndSet(true)) {
            System.getLogger(Tokens.class.getName()).log(System.Logger.Level.WARNING,
                    "Watches and waits for locks are delayed until there is a new token. " + failure.getMessage());
        }
        return late;
    }

    /** Whether the token was refused, or could not be read. */
    static boolean isCauseOf(CanvassException failure) {
        return failure.type().equals("unauthenticated") || failure.type().equals("invalid-token");
    }

    /** Calls the supplier on this thread. */
    String now() {
        String secret;
        try {
            secret = supplier.get().strip();
        } catch (RuntimeException | Error e) {
            throw new CanvassException("invalid-token", "The token could not be read." + Hints.TOKEN, CanvassException.Outcome.NOT_APPLIED, e);
        }
        if (!TOKEN.matcher(secret).matches()) {
            // Checked here, because the JDK's error for an invalid header would reveal the token.
            throw new DeniedException("invalid-token", "The token has characters that are not printable ASCII." + Hints.TOKEN);
        }
        previous = secret;
        return secret;
    }
}
