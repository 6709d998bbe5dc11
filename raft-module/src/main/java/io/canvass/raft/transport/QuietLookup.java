package io.canvass.raft.transport;

import java.net.InetAddress;
import java.util.List;
import java.util.function.Consumer;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Reports a failed lookup to gRPC as a name without addresses, and gives the reason to the calls that fail. gRPC logs
 * a warning for each error of a resolver, and the name of a stopped container fails on every attempt. Thread-safe.
 */
final class QuietLookup implements ClientInterceptor {
    private final PeerNameResolver.Lookup lookup;
    private volatile @Nullable String failure;

    QuietLookup(PeerNameResolver.Lookup lookup) {
        this.lookup = lookup;
    }

    void resolve(Consumer<List<InetAddress>> then) {
        lookup.resolve(answer -> {
            failure = answer instanceof Resolution.Failed(String why) ? why : null;
            then.accept(answer instanceof Resolution.Found(List<InetAddress> addresses) ? addresses : List.of());
        });
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                super.start(new SimpleForwardingClientCallListener<>(listener) {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        super.onClose(explained(status), trailers);
                    }
                }, headers);
            }
        };
    }

    private Status explained(Status status) {
        String why = failure;
        return why != null && status.getCode() == Status.Code.UNAVAILABLE ? status.withDescription(why) : status;
    }
}
