package io.canvass.client;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

/** Sends requests with failover, and owns the client's threads. Thread-safe. */
final class Calls implements AutoCloseable {
    private static final Duration HOLDER_LIMIT = Duration.ofSeconds(2);

    private static final Pattern TOKEN = Pattern.compile("[ -~]*");

    /** Set to null on close, because Java 17 stops an HTTP client's selector thread only after garbage collection. */
    private volatile @Nullable HttpClient http;
    private volatile Optional<String> cluster = Optional.empty();
    private final CallObserver observer;
    private final ExecutorService workers = Executors.newCachedThreadPool(task -> daemon("canvass-client-worker", task));
    private final Set<Call> inFlight = ConcurrentHashMap.newKeySet();
    private final ClusterTime clusterTime = new ClusterTime();
    private final Nodes nodes;
    private final Supplier<String> token;
    private final Duration timeout;
    private final LongUnaryOperator pauses;
    private final ScheduledThreadPoolExecutor timer;
    private final Set<Open> open = ConcurrentHashMap.newKeySet();
    private final Holdings holdings = new Holdings();
    private final LocalQueues localQueues = new LocalQueues(this);

    /**
     * @param token supplies the token; an empty token is not sent
     * @param timeout the time limit of a request, including all attempts
     */
    Calls(HttpClient.Builder http, Nodes nodes, Supplier<String> token, Duration timeout, CallObserver observer) {
        this(http, nodes, token, timeout, observer, LongUnaryOperator.identity());
    }

    /** @param pauses sees each pause between attempts, in milliseconds, and returns its actual length */
    Calls(HttpClient.Builder http, Nodes nodes, Supplier<String> token, Duration timeout, CallObserver observer, LongUnaryOperator pauses) {
        this.pauses = pauses;
        this.http = http.executor(this::execute).build();
        this.observer = observer;
        this.nodes = nodes;
        this.token = token;
        this.timeout = timeout;
        this.timer = new GuardedTimer();
        timer.setRemoveOnCancelPolicy(true);
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    static Thread daemon(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    /** Runs a task that may block. Works even after the client is closed. */
    void execute(Runnable task) {
        try {
            workers.execute(task);
        } catch (RejectedExecutionException e) {
            daemon("canvass-client-worker", task).start();
        }
    }

    /** Completes exceptionally with a {@link CanvassException}. */
    CompletableFuture<Reply> send(Request request) {
        return send(request, timeout.plus(request.longestWait()));
    }

    /** Like {@link #send(Request)}, with the given timeout. */
    CompletableFuture<Reply> send(Request request, Duration within) {
        if (!request.isRead()) {
            // Ensures that a retried write is applied only once, on any node.
            request.header("Idempotency-Key", UUID.randomUUID().toString());
        }
        Consumer<String> observed = observer.started(request.method(), request.resource(), request.headers());
        Call call = new Call(this, request, within);
        inFlight.add(call);
        CompletableFuture<Reply> result = call.start();
        CompletableFuture<?> unused = result.whenComplete((reply, failure) -> {
            inFlight.remove(call);
            observed.accept(failure == null ? "ok" : result.isCancelled() ? "interrupted" : Results.reason(failure).type());
        });
        return result;
    }

    /** One attempt. Cancelling the result closes the connection. */
    @SuppressWarnings("FutureReturnValueIgnored")
    CompletableFuture<Reply> exchange(URI node, Request request, Duration within) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        // The JDK completes its own future in the common pool. An application that keeps that pool busy would lose its locks.
        CompletableFuture<?> sent = http().sendAsync(to(node, request, within), response -> HttpResponse.BodySubscribers.mapping(
                HttpResponse.BodySubscribers.ofByteArray(),
                body -> reply.complete(new Reply(response.statusCode(), response.headers(), body))));
        sent.whenComplete((response, failure) -> {
            if (failure != null) {
                reply.completeExceptionally(failure);
            }
        });
        reply.whenComplete((response, failure) -> {
            if (reply.isCancelled()) {
                sent.cancel(true);
            }
        });
        return reply;
    }

    private String secret() {
        String secret;
        try {
            secret = token.get().strip();
        } catch (RuntimeException e) {
            throw new CanvassException("invalid-token", "The token could not be read." + Hints.TOKEN, CanvassException.Outcome.NOT_APPLIED, e);
        }
        if (!TOKEN.matcher(secret).matches()) {
            // Checked here, because the JDK's error for an invalid header would reveal the token.
            throw new DeniedException("invalid-token", "The token has characters that are not printable ASCII." + Hints.TOKEN);
        }
        return secret;
    }

    HttpRequest to(URI node, Request request, Duration within) {
        request.beginAttempt();
        HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create(node + request.target())).timeout(within);
        request.headers().forEach(builder::header);
        String secret = secret();
        if (!secret.isEmpty()) {
            builder.header("Authorization", "Bearer " + secret);
        }
        return builder.method(request.method(), HttpRequest.BodyPublishers.ofByteArray(request.body())).build();
    }

    HttpClient http() {
        HttpClient current = http;
        if (current == null) {
            throw CanvassException.closed(CanvassException.Outcome.NOT_APPLIED);
        }
        return current;
    }

    Nodes nodes() {
        return nodes;
    }

    Optional<String> cluster() {
        return cluster;
    }

    void answeredBy(String identity) {
        cluster = Optional.of(identity);
    }

    ClusterTime clusterTime() {
        return clusterTime;
    }

    Duration timeout() {
        return timeout;
    }

    /** Every pause between attempts takes its length from here, so that tests can count pauses instead of timing them. */
    long pauseMillis(long wanted) {
        return pauses.applyAsLong(wanted);
    }

    ScheduledThreadPoolExecutor timer() {
        return timer;
    }

    Holdings holdings() {
        return holdings;
    }

    LocalQueues localQueues() {
        return localQueues;
    }

    /** Registers a resource to be closed with the client. */
    void opened(Open one) {
        open.add(one);
    }

    /** Unregisters a resource, and returns whether it was registered. */
    boolean ended(Open one) {
        return open.remove(one);
    }

    @Override
    public void close() {
        close(HOLDER_LIMIT, Holdings.Busy.RELEASE);
    }

    /** @param wait the time that the holders of locks and leases get to stop */
    synchronized void close(Duration wait, Holdings.Busy busy) {
        HttpClient closing = http;
        if (closing == null) {
            return;
        }
        holdings.beginClosing();
        open.forEach(one -> holdings.finishBeforeClose(one.closeAsync()));
        holdings.close(wait, busy);
        timer.shutdownNow();
        holdings.loseAll();
        inFlight.forEach(Call::clientClosed);
        http = null;
        try {
            HttpClient.class.getMethod("shutdownNow").invoke(closing);
        } catch (ReflectiveOperationException e) {
            // HttpClient.shutdownNow does not exist before Java 21.
        }
        workers.shutdown();
    }
}
