package io.canvass.kv.etcd.watch;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;

import com.google.protobuf.ByteString;
import io.canvass.proto.etcd.Event;
import io.canvass.proto.etcd.WatchCancelRequest;
import io.canvass.proto.etcd.WatchCreateRequest;
import io.canvass.proto.etcd.WatchGrpc;
import io.canvass.proto.etcd.WatchProgressRequest;
import io.canvass.proto.etcd.WatchRequest;
import io.canvass.proto.etcd.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;

import static org.assertj.core.api.Assertions.assertThat;

/** One watch stream over gRPC. It takes a response from the transport only when the test asks for one. */
final class WatchClient implements AutoCloseable {
    static final WatchRequest PROGRESS = WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()).build();

    private static final long PATIENCE_SECONDS = 60;

    private final ClientCall<WatchRequest, WatchResponse> call;
    private final BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
    private final CompletableFuture<Status> end = new CompletableFuture<>();

    WatchClient(Channel channel) {
        call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT.withMaxInboundMessageSize(Integer.MAX_VALUE));
        call.start(new ClientCall.Listener<>() {
            @Override
            public void onMessage(WatchResponse response) {
                responses.add(response);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                end.complete(status);
            }
        }, new Metadata());
    }

    static WatchCreateRequest.Builder key(String key) {
        return WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
    }

    static WatchCreateRequest.Builder range(String start, String end) {
        return key(start).setRangeEnd(ByteString.copyFromUtf8(end));
    }

    static WatchRequest creating(WatchCreateRequest.Builder watcher) {
        return WatchRequest.newBuilder().setCreateRequest(watcher).build();
    }

    static WatchRequest cancel(long id) {
        return WatchRequest.newBuilder().setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id)).build();
    }

    /** @param number gives the number to show for a revision */
    static String word(WatchResponse response, LongUnaryOperator number) {
        List<String> flags = List.of(
                response.getCreated() ? " created" : "",
                response.getCanceled() ? " canceled" : "",
                response.getCompactRevision() != 0 ? " compacted " + number.applyAsLong(response.getCompactRevision()) : "",
                response.getCancelReason().isEmpty() ? "" : " " + response.getCancelReason(),
                response.getEventsList().stream().map(event -> " " + word(event, number)).collect(Collectors.joining()));
        String rest = String.join("", flags);
        return response.getWatchId() + ":" + (rest.isEmpty() ? " progress " + number.applyAsLong(response.getHeader().getRevision()) : rest);
    }

    private static String word(Event event, LongUnaryOperator number) {
        return number.applyAsLong(event.getKv().getModRevision())
                + (event.getType() == Event.EventType.DELETE ? "-" : "=" + event.getKv().getValue().toStringUtf8())
                + (event.hasPrevKv() ? "<" + event.getPrevKv().getValue().toStringUtf8() : "");
    }

    void send(WatchRequest request) {
        call.sendMessage(request);
    }

    void halfClose() {
        call.halfClose();
    }

    WatchResponse next() throws InterruptedException {
        call.request(1);
        WatchResponse response = responses.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
        assertThat(response).as("the next response; the stream's end is %s", end).isNotNull();
        return response;
    }

    WatchResponse ask(WatchRequest request) throws InterruptedException {
        send(request);
        return next();
    }

    @Override
    public void close() {
        call.cancel("The test is over", null);
    }
}
