package io.canvass.kv.etcd.watch;

import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import io.canvass.kv.etcd.call.Calls;
import io.canvass.kv.etcd.call.EtcdError;
import io.canvass.kv.etcd.call.Headers;
import io.canvass.kv.node.service.Refusal;
import io.canvass.kv.node.service.streams.WatcherStream;
import io.canvass.kv.node.service.streams.Watches;
import io.canvass.kv.node.watch.Delivery;
import io.canvass.proto.etcd.WatchRequest;
import io.canvass.proto.etcd.WatchResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/**
 * The only sender of one stream. It works in steps while the client is ready, and holds no thread in between. It reads the
 * next request only after it has answered the last one, so a client that never reads cannot pile up requests or answers.
 */
final class WatchCall implements StreamObserver<WatchRequest> {
    /** After this time, a stream lets other streams take their turn. */
    private static final long STEP_NANOS = Duration.ofMillis(2).toNanos();

    /** After this many deliveries on the event loop, another thread sends the rest. */
    private static final int QUICK_DELIVERIES = 8;

    private final Calls.Stream<Object> stream;
    private final Headers headers;
    /** Counts and logs a watcher that a limit has refused. */
    private final Consumer<Refusal> refused;
    private final Watches watches;
    private final Queue<Arrived> requests = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /** Used only by steps. */
    private @Nullable Opened opened;

    private record Arrived(WatchRequest request, long revision) {}

    private record Opened(WatcherStream watchers, WatchProtocol protocol) {}

    WatchCall(Calls.Stream<Object> stream, Headers headers, Watches watches, Consumer<Refusal> refused) {
        this.stream = stream;
        this.headers = headers;
        this.refused = refused;
        this.watches = watches;
    }

    void begin() {
        stream.onReady(this::wake);
        stream.request(1);
    }

    @Override
    public void onNext(WatchRequest request) {
        requests.add(new Arrived(request, headers.now().getRevision()));
        wakeOnThread();
    }

    /** The watchers continue after the client stops sending. */
    @Override
    public void onCompleted() {}

    @Override
    public void onError(Throwable failure) {
        stream.end(Status.fromThrowable(failure));
    }

    private void wake() {
        if (scheduled.compareAndSet(false, true)) {
            stream.executeQuick(this::quickStep);
        }
    }

    private void quickStep() {
        scheduled.set(false);
        if (opened == null || !requests.isEmpty() || !sendQuick(opened.watchers(), opened.protocol())) {
            wakeOnThread();
        } else {
            opened.watchers().end().ifPresent(reason -> stream.end(statusOf(reason)));
        }
    }

    private void wakeOnThread() {
        if (scheduled.compareAndSet(false, true)) {
            stream.execute(this::step);
        }
    }

    /** Sends a few small events that are in memory. Returns false if there may be more to do now. */
    private boolean sendQuick(WatcherStream watchers, WatchProtocol protocol) {
        Events events = new Events();
        for (int i = 0; stream.isReady(); i++) {
            Optional<Delivery> next = i < QUICK_DELIVERIES ? watchers.pollQuick() : Optional.empty();
            if (next.isEmpty() || next.get() instanceof Delivery.Idle || next.get() instanceof Delivery.End) {
                return next.isPresent();
            }
            protocol.send(next.get(), events, stream::send);
        }
        return true;
    }

    private void step() {
        scheduled.set(false);
        if (opened == null) {
            WatcherStream watchers = watches.stream(this::wake);
            opened = new Opened(watchers, new WatchProtocol(watchers, headers, refused));
            stream.onEnd(() -> stream.endStatus()
                    .map(Status::getCode)
                    .filter(code -> code != Status.Code.CANCELLED)
                    .ifPresent(watchers::countEnd));
        }
        send(opened.watchers(), opened.protocol());
        opened.watchers().end().ifPresent(reason -> stream.end(statusOf(reason)));
    }

    /** Requests and deliveries alternate, so that neither can starve the other. */
    private void send(WatcherStream watchers, WatchProtocol protocol) {
        Events events = new Events();
        long began = System.nanoTime();
        while (stream.isReady()) {
            Arrived next = watchers.group.isInRevision() ? null : requests.poll();
            if (next != null) {
                Optional<WatchResponse> answer = protocol.answer(next.request(), next.revision());
                answer.ifPresent(stream::send);
                stream.request(1);
                if (!stream.isReady()) {
                    return;
                }
            }
            Delivery delivery = watchers.poll();
            if (delivery instanceof Delivery.Idle || delivery instanceof Delivery.End) {
                return;
            }
            protocol.send(delivery, events, stream::send);
            if (System.nanoTime() - began > STEP_NANOS) {
                wakeOnThread();
                return;
            }
        }
    }

    /**
     * Clients resume their watchers only after {@code UNAVAILABLE}. etcd's Go client drops the reason for which a running watcher is
     * cancelled, but reports why a resumed one is refused. So a lost right ends the whole stream.
     */
    private static Status statusOf(Delivery.End reason) {
        return switch (reason) {
            case SHUTDOWN -> EtcdError.STOPPED.status();
            case REVOKED -> Status.UNAVAILABLE.withDescription("canvass: A watcher has lost its permission. Resume the other watchers.");
            case DAMAGED, COMPACTED ->
                Status.UNAVAILABLE.withDescription("canvass: This node cannot continue the stream. Resume its watchers.");
        };
    }
}
