package io.canvass.kv.etcd.cluster;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.canvass.kv.etcd.call.EtcdError;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.proto.etcd.HealthCheckRequest;
import io.canvass.proto.etcd.HealthCheckResponse;
import io.canvass.proto.etcd.HealthCheckResponse.ServingStatus;
import io.canvass.proto.etcd.HealthGrpc;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.stereotype.Component;

/**
 * gRPC's standard health check. Like the HTTP probes, it needs no credentials and no request thread, so that it
 * answers on a busy node. Thread-safe, and never blocks.
 */
@Component
final class HealthService extends HealthGrpc.HealthImplBase implements AutoCloseable {
    private static final int MAX_WATCHERS = 1000;
    private static final long POLL_MILLIS = 250;

    private final BooleanSupplier ready;
    private final int maxWatchers;
    private final ScheduledExecutorService thread = new GuardedScheduler("kv-etcd-health");

    // Guarded by this.
    private final Map<ServerCallStreamObserver<HealthCheckResponse>, Watcher> watchers = new HashMap<>();

    /** Present while there may be watchers. */
    private Optional<Future<?>> polls = Optional.empty();

    private record Watcher(boolean ofNode, ServingStatus sent) {}

    @Autowired
    HealthService(NodeChecks checks) {
        this(checks::isReady, MAX_WATCHERS);
    }

    HealthService(BooleanSupplier ready, int maxWatchers) {
        this.ready = ready;
        this.maxWatchers = maxWatchers;
    }

    @Override
    public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> out) {
        if (request.getService().isEmpty()) {
            out.onNext(response(nodeStatus()));
            out.onCompleted();
        } else {
            out.onError(Status.NOT_FOUND.withDescription("unknown service").asRuntimeException());
        }
    }

    @Override
    public synchronized void watch(HealthCheckRequest request, StreamObserver<HealthCheckResponse> responses) {
        if (watchers.size() >= maxWatchers) {
            responses.onError(EtcdError.TOO_MANY_REQUESTS.ofLimit("health watches").asRuntimeException());
            return;
        }
        ServerCallStreamObserver<HealthCheckResponse> out = (ServerCallStreamObserver<HealthCheckResponse>) responses;
        out.setOnCancelHandler(() -> forget(out));
        out.setOnCloseHandler(() -> forget(out));
        boolean ofNode = request.getService().isEmpty();
        Watcher watcher = new Watcher(ofNode, ofNode ? nodeStatus() : ServingStatus.SERVICE_UNKNOWN);
        watchers.put(out, watcher);
        out.onNext(response(watcher.sent()));
        if (polls.isEmpty() && !thread.isShutdown()) {
            polls = Optional.of(thread.scheduleWithFixedDelay(this::poll, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS));
        }
    }

    private synchronized void forget(ServerCallStreamObserver<HealthCheckResponse> out) {
        watchers.remove(out);
    }

    /** A client that does not read gets only the latest status, once it reads again. */
    synchronized void poll() {
        if (watchers.isEmpty()) {
            polls.ifPresent(running -> running.cancel(false));
            polls = Optional.empty();
            return;
        }
        ServingStatus status = nodeStatus();
        Map.copyOf(watchers).forEach((out, watcher) -> {
            if (watcher.ofNode() && watcher.sent() != status && out.isReady()) {
                watchers.replace(out, new Watcher(true, status));
                out.onNext(response(status));
            }
        });
    }

    @Override
    public synchronized void close() {
        thread.shutdown();
    }

    private ServingStatus nodeStatus() {
        return ready.getAsBoolean() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
    }

    private static HealthCheckResponse response(ServingStatus status) {
        return HealthCheckResponse.newBuilder().setStatus(status).build();
    }
}
