package io.canvass.kv.etcd.server;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

import com.google.protobuf.ByteString;
import io.canvass.kv.etcd.EtcdNode;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.WatchCreateRequest;
import io.canvass.proto.etcd.WatchGrpc;
import io.canvass.proto.etcd.WatchRequest;
import io.canvass.proto.etcd.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.micrometer.core.instrument.MeterRegistry;

/** Small gRPC clients for the tests of the port. */
final class Clients {
    private Clients() {}

    static PutRequest put(String key, int valueBytes) {
        return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(ByteString.copyFrom(new byte[valueBytes])).build();
    }

    /** @param pairs names and values of metadata */
    static Channel with(Channel channel, String... pairs) {
        Metadata metadata = new Metadata();
        for (int i = 0; i < pairs.length; i += 2) {
            metadata.put(Metadata.Key.of(pairs[i], Metadata.ASCII_STRING_MARSHALLER), pairs[i + 1]);
        }
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(metadata));
    }

    static double gauge(EtcdNode node, String name, String... tags) {
        return node.bean(MeterRegistry.class).get(name).tags(tags).gauge().value();
    }

    /** A watch that reads its confirmation, and then only what {@link #readOn} allows. */
    static final class Watcher extends ClientCall.Listener<WatchResponse> {
        final BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
        final CompletableFuture<Status> end = new CompletableFuture<>();
        final ClientCall<WatchRequest, WatchResponse> call;

        Watcher(Channel channel, String key) throws InterruptedException {
            call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
            call.start(this, new Metadata());
            call.sendMessage(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
                    .build());
            call.request(1);
            responses.take();
        }

        Watcher readOn() {
            call.request(Integer.MAX_VALUE);
            return this;
        }

        @Override
        public void onMessage(WatchResponse response) {
            responses.add(response);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            end.complete(status);
            responses.add(WatchResponse.getDefaultInstance());
        }
    }
}
