package io.canvass.kv.etcd.watch;

import io.canvass.kv.etcd.call.Calls;
import io.canvass.kv.etcd.call.Headers;
import io.canvass.kv.service.Admission.Effect;
import io.canvass.kv.service.streams.WatcherStreams;
import io.canvass.proto.etcd.WatchGrpc;
import io.canvass.proto.etcd.WatchRequest;
import io.canvass.proto.etcd.WatchResponse;
import io.grpc.stub.StreamObserver;
import org.springframework.stereotype.Component;

/** Serves {@code etcdserverpb.Watch}. */
@Component
final class WatchService extends WatchGrpc.WatchImplBase {
    private final Calls calls;
    private final Headers headers;
    private final WatcherStreams streams;

    WatchService(Calls calls, Headers headers, WatcherStreams streams) {
        this.calls = calls;
        this.headers = headers;
        this.streams = streams;
    }

    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> out) {
        WatchCall call = new WatchCall(calls.open(out, Effect.READ), headers, streams);
        call.begin();
        return call;
    }
}
