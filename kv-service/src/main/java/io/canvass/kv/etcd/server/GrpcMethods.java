package io.canvass.kv.etcd.server;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

import io.canvass.kv.etcd.call.Exchanges;
import io.canvass.kv.etcd.call.RequestLimits;
import io.canvass.kv.etcd.call.Services;
import io.canvass.kv.etcd.cluster.Unimplemented;
import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;

/** Decides what answers each gRPC request. Thread-safe. */
final class GrpcMethods {
    private static final AsciiString ENCODING = AsciiString.cached("grpc-encoding");
    private static final Set<String> ENCODINGS = Set.of("identity", "gzip");
    private static final Set<String> TRANSPORT_HEADERS = Set.of("te", "content-type", "user-agent", "grpc-accept-encoding");

    private final Map<String, Method> methods = new HashMap<>();
    private final Exchanges exchanges;
    private final Unimplemented unimplemented;

    private record Method(ServerMethodDefinition<Object, Object> definition, RequestParser parser) {}

    @SuppressWarnings("unchecked") // A handler gets only messages of its own type.
    GrpcMethods(Services services, Exchanges exchanges, RequestLimits limits, Unimplemented unimplemented) {
        this.exchanges = exchanges;
        this.unimplemented = unimplemented;
        for (ServerMethodDefinition<?, ?> method : services.methods()) {
            RequestParser parser = new RequestParser(Services.requestOf(method.getMethodDescriptor()), limits);
            methods.put("/" + method.getMethodDescriptor().getFullMethodName(), new Method((ServerMethodDefinition<Object, Object>) method, parser));
        }
    }

    void route(Http2Headers headers, Http2Request http) {
        String path = headers.path().toString();
        Method method = methods.get(path);
        if (method == null) {
            String name = path.replaceFirst("^/", "");
            GrpcCall.refuse(http, unimplemented.statusOf(name).orElseGet(() -> Status.UNIMPLEMENTED.withDescription("Method not found: " + name)));
        } else if (!ENCODINGS.contains(headers.get(ENCODING, "identity").toString())) {
            GrpcCall.refuse(http, Status.UNIMPLEMENTED.withDescription("canvass: A request can only be compressed with gzip."));
        } else {
            new GrpcCall(http, method.definition())
                    .start(exchanges, metadata(headers), (exchange, listener) -> new GrpcRequests(http, exchange, listener, method.parser()));
        }
    }

    private static Metadata metadata(Http2Headers headers) {
        Metadata metadata = new Metadata();
        for (Map.Entry<CharSequence, CharSequence> header : headers) {
            String name = header.getKey().toString();
            if (isTextMetadata(name)) {
                metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), header.getValue().toString());
            }
        }
        return metadata;
    }

    private static boolean isTextMetadata(String name) {
        return !name.startsWith(":") && !TRANSPORT_HEADERS.contains(name) && !name.endsWith(Metadata.BINARY_HEADER_SUFFIX)
                && name.chars().allMatch(c -> (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '_' || c == '.');
    }
}
