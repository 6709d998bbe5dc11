package io.canvass.kv.e2e.benchmark;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.canvass.proto.etcd.Event;
import io.canvass.proto.etcd.KeyValue;
import io.canvass.proto.etcd.WatchCreateRequest;
import io.canvass.proto.etcd.WatchGrpc;
import io.canvass.proto.etcd.WatchRequest;
import io.canvass.proto.etcd.WatchResponse;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;

/** Watches all keys on every node. */
final class Events implements AutoCloseable {
    private final KeyCalls calls;
    /** The leader's comes first. */
    private final List<Watcher> watchers;

    /** Each future completes when the write's event has arrived from those nodes. */
    record Arrivals(CompletableFuture<?> fromLeader, CompletableFuture<?> fromFollowers) {}

    Events(Store store) {
        calls = store.calls();
        int leader = store.nodes().indexOf(store.leader());
        watchers = IntStream.range(0, store.nodes().size())
                .mapToObj(i -> new Watcher(store.channel(leader + i)))
                .toList();
        Answer.awaitAll(watchers.stream().map(watcher -> watcher.created));
    }

    Arrivals put(int turn) {
        int key = calls.anyKey();
        ByteString value = Keys.newValue(key);
        Arrivals arrivals = new Arrivals(
                watchers.getFirst().expect(value),
                CompletableFuture.allOf(watchers.stream().skip(1).map(watcher -> watcher.expect(value)).toArray(CompletableFuture<?>[]::new)));
        var _ = calls.put(calls.stub(turn), key, value).whenComplete((_, error) -> {
            if (error != null) {
                arrivals.fromLeader().completeExceptionally(error);
                arrivals.fromFollowers().completeExceptionally(error);
            }
        });
        return arrivals;
    }

    @Override
    public void close() {
        watchers.forEach(watcher -> watcher.requests.onError(Status.CANCELLED.asException()));
    }

    private static final class Watcher implements StreamObserver<WatchResponse> {
        private final CompletableFuture<WatchResponse> created = new CompletableFuture<>();
        private final Map<ByteString, CompletableFuture<KeyValue>> expected = new HashMap<>();
        private final StreamObserver<WatchRequest> requests;
        private long revision;
        private boolean inOrder = true;

        Watcher(Channel node) {
            requests = WatchGrpc.newStub(node).watch(this);
            requests.onNext(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(Keys.FROM).setRangeEnd(Keys.TO)).build());
        }

        CompletableFuture<?> expect(ByteString value) {
            return expected.computeIfAbsent(value, _ -> new CompletableFuture<>()).thenAccept(event -> Tally.check(inOrder, event));
        }

        @Override
        public void onNext(WatchResponse response) {
            created.complete(response);
            for (Event event : response.getEventsList()) {
                inOrder &= event.getKv().getModRevision() > revision;
                revision = event.getKv().getModRevision();
                CompletableFuture<KeyValue> write = expected.remove(event.getKv().getValue());
                if (write != null) {
                    write.complete(event.getKv());
                }
            }
        }

        /** After the watch was created, the missing events fail the run. */
        @Override
        public void onError(Throwable error) {
            created.completeExceptionally(error);
        }

        @Override
        public void onCompleted() {
            onError(new IllegalStateException("The watch ended"));
        }
    }
}
