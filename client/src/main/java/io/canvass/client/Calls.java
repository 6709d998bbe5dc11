package io.canvass.client;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/** Sends requests with failover, and owns the client's threads. Thread-safe. */
final class Calls implements AutoCloseable {
    private static final Duration HOLDER_LIMIT = Duration.ofSeconds(2);

    private final Connections connections;
    private final DirectSockets sockets;
    private final Lanes lanes = new Lanes(this::execute);
    private final Probes probes = new Probes(this);
    private final WatchGroups watches = new WatchGroups(this);
    private volatile Optional<String> cluster = Optional.empty();
    private final CallObserver observer;
    /** Workers end after half a second without a task, so that an idle client has none between its renewals. */
    private final ExecutorService workers = new ThreadPoolExecutor(0, Integer.MAX_VALUE, 500, TimeUnit.MILLISECONDS,
            new SynchronousQueue<>(), task -> daemon("canvass-client-worker", task));
    private final Set<Call> inFlight = ConcurrentHashMap.newKeySet();
    private final ClusterTime clusterTime = new ClusterTime();
    private final Nodes nodes;
    private final Tokens tokens;
    private final Duration timeout;
    private final LongUnaryOperator pauses;
    private final ScheduledThreadPoolExecutor timer;
    private final Set<Open> open = ConcurrentHashMap.newKeySet();
    private final Holdings holdings = new Holdings();
    private final Leftovers leftovers = new Leftovers(this);
    private final LocalQueues localQueues = new LocalQueues(this);
    private final Heartbeat heartbeat = new Heartbeat(this);
    private final Turns turns = new Turns(this);
    private final ClaimQueues claimQueues = new ClaimQueues(this);

    /**
     * @param token supplies the token; an empty token is not sent
     * @param timeout the time limit of a request, including all attempts
     */
    Calls(HttpClient.Builder http, Nodes nodes, Supplier<String> token, Duration timeout, CallObserver observer) {
        this(http, nodes, token, timeout, observer, Backoff::withJitter);
    }

    /** @param pauses sees each pause between attempts, in milliseconds, and returns its actual length */
    Calls(HttpClient.Builder http, Nodes nodes, Supplier<String> token, Duration timeout, CallObserver observer, LongUnaryOperator pauses) {
        this.pauses = pauses;
        this.connections = new Connections(http.executor(this::execute), nodes.patience());
        this.sockets = new DirectSockets(this, nodes);
        this.observer = observer;
        this.nodes = nodes;
        this.tokens = new Tokens(this, token);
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
        return send(request, timeout);
    }

    /** Like {@link #send(Request)}, but may block for the first attempt. Pass the result to {@link Results#await}, which handles an interrupt. */
    CompletableFuture<Reply> sendBlocking(Request request) {
        CompletableFuture<Reply> result = send(request.calledBy(CallerThread.current()));
        request.caller().run();
        return result;
    }

    /** Like {@link #send(Request)}, with the given timeout. */
    CompletableFuture<Reply> send(Request request, Duration within) {
        if (request.needsKey()) {
            // Ensures that a retried write is applied only once, on any node.
            request.header("Idempotency-Key", UUID.randomUUID().toString());
        }
        nodes.spread().check(this);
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

    /**
     * One attempt in flight.
     *
     * @param distrust makes the route's next attempt avoid the connections that may be as silent as this one
     */
    record Sent(CompletableFuture<Reply> response, Runnable distrust) {}

    /**
     * Sends one attempt with the transport that suits it.
     *
     * @param fresh whether an earlier attempt on this route was silent
     * @param finished runs on a worker or the caller's thread, with the response or the failure
     */
    @SuppressWarnings("FutureReturnValueIgnored")
    Sent attempt(URI route, Request request, String secret, Arrival arrival, boolean fresh,
            BiConsumer<@Nullable Reply, @Nullable Throwable> finished) {
        if (sockets.takes(route, request)) {
            CompletableFuture<Reply> response = new CompletableFuture<>();
            // A cancellation can come from any thread, so it is passed to a worker. Other results arrive on a worker or
            // the caller's thread.
            response.whenComplete((reply, failure) -> {
                if (response.isCancelled()) {
                    execute(() -> finished.accept(reply, failure));
                } else {
                    finished.accept(reply, failure);
                }
            });
            long sentNanos = System.nanoTime();
            sockets.send(route, request, secret, arrival, fresh, response);
            return new Sent(response, () -> sockets.distrust(route, sentNanos));
        }
        Connections.Exchange<Reply> exchange = connections.send(
                request(route, request, secret).build(), arrival::subscriber,
                (response, body) -> new Reply(response.statusCode(), response.headers(), body));
        exchange.response().whenCompleteAsync(finished, this::execute);
        return new Sent(exchange.response(), () -> connections.distrust(exchange.pool()));
    }

    /** Runs a task that may block after the delay, or never if the client closes. */
    Future<?> later(long nanos, Runnable task) {
        try {
            return timer.schedule(() -> execute(task), nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** The request for a transfer that makes its own attempts. It calls the token supplier on this thread. */
    HttpRequest to(URI node, Request request, Duration within) {
        return request(node, request, tokens.now()).timeout(within).build();
    }

    /** One attempt's request, without a timeout. */
    static HttpRequest.Builder request(URI node, Request request, String secret) {
        request.beginAttempt();
        // The JDK's client fails on a host with a final dot, which a TLS server name must not have.
        String base = node.getHost().endsWith(".") ? node.toString().replaceFirst("^(https://[^/:]+)\\.", "$1") : node.toString();
        HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create(base + request.target()));
        builder.header("User-Agent", Request.USER_AGENT);
        request.headers().forEach(builder::header);
        request.expected().forEach(identity -> builder.setHeader(Request.CLUSTER, identity));
        if (!secret.isEmpty()) {
            builder.header("Authorization", "Bearer " + secret);
        }
        return builder.method(request.method(), HttpRequest.BodyPublishers.ofByteArray(request.body()));
    }

    Connections connections() {
        return connections;
    }

    DirectSockets sockets() {
        return sockets;
    }

    Tokens tokens() {
        return tokens;
    }

    Lanes lanes() {
        return lanes;
    }

    Probes probes() {
        return probes;
    }

    WatchGroups watches() {
        return watches;
    }

    Nodes nodes() {
        return nodes;
    }

    Optional<String> cluster() {
        return cluster;
    }

    void answeredBy(String identity) {
        if (!identity.equals(cluster.orElse(null))) {
            cluster.ifPresent(earlier -> clusterTime.forget());
            cluster = Optional.of(identity);
        }
    }

    ClusterTime clusterTime() {
        return clusterTime;
    }

    Duration timeout() {
        return timeout;
    }

    /** Every pause takes its length from here, with jitter. Tests count the pauses instead of timing them. */
    long pauseMillis(long wanted) {
        return pauses.applyAsLong(wanted);
    }

    ScheduledThreadPoolExecutor timer() {
        return timer;
    }

    Leftovers leftovers() {
        return leftovers;
    }

    Holdings holdings() {
        return holdings;
    }

    Heartbeat heartbeat() {
        return heartbeat;
    }

    Turns turns() {
        return turns;
    }

    ClaimQueues claimQueues() {
        return claimQueues;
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
        if (timer.isShutdown()) {
            return;
        }
        holdings.beginClosing();
        open.forEach(one -> holdings.finishBeforeClose(one.closeAsync()));
        holdings.close(wait, busy);
        timer.shutdownNow();
        // A holder may have opened a watch meanwhile.
        open.forEach(one -> {
            CompletableFuture<?> unused = one.closeAsync();
        });
        holdings.loseAll();
        inFlight.forEach(Call::clientClosed);
        connections.close();
        sockets.close();
        workers.shutdown();
    }
}
