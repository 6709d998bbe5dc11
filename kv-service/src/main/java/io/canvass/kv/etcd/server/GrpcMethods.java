package io.canvass.kv.etcd.server;

import java.util.HashMap;
import java.util.Map;

import com.google.protobuf.Message;
import io.canvass.kv.etcd.call.Exchange;
import io.canvass.kv.etcd.call.Exchanges;
import io.canvass.kv.etcd.call.RequestLimits;
import io.canvass.kv.etcd.call.Services;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** Offers the API's methods to gRPC, each behind a {@link RequestParser} and an {@link Exchange}. Thread-safe. */
final class GrpcMethods extends HandlerRegistry {
    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
    private final Exchanges exchanges;
    private final HandlerRegistry others;

    /** @param others answers the methods that no service has */
    GrpcMethods(Services services, Exchanges exchanges, RequestLimits limits, HandlerRegistry others) {
        this.exchanges = exchanges;
        this.others = others;
        services.methods().forEach(method -> methods.put(method.getMethodDescriptor().getFullMethodName(), guarded(method, limits)));
    }

    @Override
    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
        ServerMethodDefinition<?, ?> method = methods.get(name);
        return method == null ? others.lookupMethod(name, authority) : method;
    }

    @SuppressWarnings("unchecked") // The handler gets only messages of its own type.
    private <R> ServerMethodDefinition<Object, R> guarded(ServerMethodDefinition<?, R> method, RequestLimits limits) {
        MethodDescriptor<?, R> declared = method.getMethodDescriptor();
        Message prototype = Services.requestOf(declared);
        ServerCallHandler<Object, R> handler = (ServerCallHandler<Object, R>) method.getServerCallHandler();
        return ServerMethodDefinition.create(
                declared.toBuilder(new RequestParser(prototype, limits), declared.getResponseMarshaller()).build(),
                (call, metadata) -> start(call, metadata, handler));
    }

    private <R> ServerCall.Listener<Object> start(ServerCall<Object, R> call, Metadata metadata, ServerCallHandler<Object, R> handler) {
        GrpcStream stream = GrpcStream.opening();
        Exchange<Object, R> exchange = exchanges.open(stream.watching(call), metadata, stream);
        stream.attach(exchange);
        return new SimpleForwardingServerCallListener<>(exchange.start(handler, metadata)) {
            @Override
            public void onMessage(Object message) {
                if (message instanceof Status refusal) {
                    exchange.fail(refusal);
                } else {
                    super.onMessage(message);
                }
            }
        };
    }
}
