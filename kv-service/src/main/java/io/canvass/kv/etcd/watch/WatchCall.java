package io.canvass.kv.etcd.watch;

import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

import io.canvass.kv.etcd.call.Calls;
import io.canvass.kv.etcd.call.EtcdError;
import io.canvass.kv.etcd.call.Headers;
import io.canvass.kv.service.streams.WatcherStream;
import io.canvass.kv.service.streams.WatcherStreams;
import io.canvass.kv.watch.Delivery;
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

    private final Calls.Stream<WatchResponse> stream;
    private final Headers headers;
    private final WatcherStreams streams;
    private final Queue<Arrived> requests = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /** Used only by steps. */
    private @Nullable Opened opened;

    private record Arrived(WatchRequest request, long revision) {}

    private record Opened(WatcherStream watchers, WatchProtocol protocol) {}

    WatchCall(Calls.Stream<WatchResponse> stream, Headers headers, WatcherStreams streams) {
        this.stream = stream;
        this.headers = headers;
        this.streams = streams;
    }

    void begin() {
        stream.onReady(this::wake);
        stream.request(1);
    }

    @Override
    public void onNext(WatchRequest request) {
        requests.add(new Arrived(request, headers.now().getRevision()));
        wake();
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
            stream.execute(this::step);
        }
    }

    private void step() {
        scheduled.set(false);
        if (opened == null) {
            WatcherStream watchers = streams.open(this::wake);
            opened = new Opened(watchers, new WatchProtocol(watchers, headers));
        }
        send(opened.watchers(), opened.protocol());
        opened.watchers().end().ifPresent(reason -> stream.end(statusOf(reason)));
    }

    /** Requests and deliveries alternate, so that neither can starve the other. */
    private void send(WatcherStream watchers, WatchProtocol protocol) {
        Events events = new Events();
        long began = System.nanoTime();
        while (stream.isReady()) {
            Arrived next = watchers.isInRevision() ? null : requests.poll();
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
            protocol.responseTo(delivery, events).ifPresent(stream::send);
            if (System.nanoTime() - began > STEP_NANOS) {
                wake();
                return;
            }
        }
    }

    /** Clients resume their watchers only after {@code UNAVAILABLE}. */
    private static Status statusOf(Delivery.End reason) {
        return reason == Delivery.End.SHUTDOWN
                ? EtcdError.STOPPED.status()
                : Status.UNAVAILABLE.withDescription("canvass: This node cannot continue the stream. Resume its watchers.");
    }
}
