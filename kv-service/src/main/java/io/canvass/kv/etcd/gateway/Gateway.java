package io.canvass.kv.etcd.gateway;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.canvass.kv.etcd.call.EtcdError;
import io.canvass.kv.etcd.call.Exchanges;
import io.canvass.kv.etcd.call.RequestLimits;
import io.canvass.kv.etcd.call.Services;
import io.canvass.kv.etcd.call.Shedding;
import io.canvass.kv.etcd.call.Statuses;
import io.canvass.kv.etcd.cluster.Unimplemented;
import io.canvass.kv.etcd.gateway.Probes.Answer;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.security.HostRule;
import io.canvass.kv.node.security.OriginRule;
import io.canvass.proto.etcd.MaintenanceGrpc;
import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.stereotype.Component;

/** Decides what answers each request on the etcd port that is not gRPC. Thread-safe. */
@Component
public final class Gateway {
    /** The headers that become metadata, with or without etcd's prefix. */
    private static final List<Metadata.Key<String>> METADATA = Stream.of(
                    "authorization", "token", "hasleader", "x-request-id", "traceparent", "tracestate", "grpc-timeout")
            .map(name -> Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER))
            .toList();

    /** Visible ASCII characters, without a fragment. */
    private static final Pattern TARGET = Pattern.compile("[!-~&&[^#]]+");

    private static final Pattern HOST = Pattern.compile("(\\[[\\w:.%-]+]|[\\w.~%-]*)(:\\d*)?");

    private static final Status CROSS_ORIGIN = Status.PERMISSION_DENIED.withDescription("canvass: A browser sent this request for"
            + " a page that this node does not trust. Nothing was done. To allow it, add the page's origin to"
            + " kv.security.trusted-origins.");

    /** Operators can still make these calls while the node sheds its clients. */
    private static final Set<String> DIAGNOSTIC =
            Set.of(MaintenanceGrpc.getStatusMethod().getFullMethodName(), MaintenanceGrpc.getAlarmMethod().getFullMethodName());

    private final Map<String, ServerMethodDefinition<Object, Object>> methods = new HashMap<>();
    private final Paths paths;
    private final Unimplemented unimplemented;
    private final Exchanges exchanges;
    private final Probes probes;
    private final Shedding shedding;
    private final RequestLimits limits;
    private final OriginRule origins;
    private final HostRule hosts;
    private final boolean tls;
    private final Duration headTimeout;
    private volatile boolean draining;

    @SuppressWarnings("unchecked") // A handler gets only messages of its own type.
    Gateway(Services services, Unimplemented unimplemented, Exchanges exchanges, Probes probes, Shedding shedding,
            KvProperties settings, HostRule hosts, ServerProperties server) {
        for (ServerMethodDefinition<?, ?> method : services.methods()) {
            methods.put(method.getMethodDescriptor().getFullMethodName(), (ServerMethodDefinition<Object, Object>) method);
        }
        this.paths = new Paths(Stream.concat(methods.keySet().stream(), unimplemented.methods().stream()).toList());
        this.unimplemented = unimplemented;
        this.exchanges = exchanges;
        this.probes = probes;
        this.shedding = shedding;
        limits = RequestLimits.of(settings);
        origins = OriginRule.of(settings.security());
        this.hosts = hosts;
        tls = Ssl.isEnabled(server.getSsl());
        headTimeout = settings.request().headTimeout();
    }

    /** Adds the handlers for HTTP/1.1. Call it on the channel's loop. */
    public void serve(HttpPeer peer, Channel channel) {
        new Conversation(this, peer, channel).install();
    }

    /** From now on, each connection closes after its next response. */
    public void drain() {
        draining = true;
    }

    boolean isDraining() {
        return draining;
    }

    Duration headTimeout() {
        return headTimeout;
    }

    public static boolean isGrpc(CharSequence method, @Nullable CharSequence contentType) {
        String type = String.valueOf(contentType).toLowerCase(Locale.ROOT);
        return HttpMethod.POST.asciiName().contentEquals(method) && type.startsWith("application/grpc") && !type.startsWith("application/grpc-");
    }

    /** Call it on the stream's loop. */
    public void route(HttpRequest request, HttpStream http) {
        Optional<Answer> malformed = malformed(request);
        if (malformed.isPresent()) {
            http.closeAfterResponse();
            send(http, malformed.get());
            return;
        }
        QueryStringDecoder target = new QueryStringDecoder(request.uri());
        String path = target.rawPath();
        Optional<String> method = paths.methodAt(path);
        HttpMethod verb = request.method().equals(HttpMethod.HEAD) ? HttpMethod.GET : request.method();
        HttpMethod allowed = method.isPresent() ? HttpMethod.POST : HttpMethod.GET;
        if (method.isEmpty() && !Probes.PATHS.contains(path)) {
            send(http, Answer.plain(404, "Not Found. This port serves etcd's v3 API. /v1 is on the HTTP port."));
        } else if (!verb.equals(allowed)) {
            Answer refusal = Answer.plain(405, "Method Not Allowed. Use " + allowed + ".");
            HttpResponse head = Conversation.head(refusal.status(), refusal.type());
            head.headers().set(HttpHeaderNames.ALLOW, allowed);
            send(http, head, refusal.text());
        } else if (method.isPresent()) {
            call(method.get(), request, http);
        } else {
            CompletableFuture<?> _ = probes.answer(path, target.rawQuery())
                    .thenAccept(answer -> http.peer().onLoop(() -> send(http, answer)));
        }
    }

    private static Optional<Answer> malformed(HttpRequest request) {
        if (request.decoderResult().cause() instanceof TooLongFrameException) {
            return Optional.of(Answer.plain(431, "The request line or the headers are too large."));
        }
        if (isGrpc(request.method().name(), request.headers().get(HttpHeaderNames.CONTENT_TYPE))) {
            // A proxy may have connected while the node shed its clients. Its next connection gets HTTP/2.
            return Optional.of(Answer.plain(503, "gRPC needs HTTP/2, and a node that is in service."));
        }
        List<String> codings = request.headers().getAll(HttpHeaderNames.TRANSFER_ENCODING);
        List<String> hosts = request.headers().getAll(HttpHeaderNames.HOST);
        boolean old = request.protocolVersion().equals(HttpVersion.HTTP_1_0);
        boolean valid = request.decoderResult().isSuccess()
                && TARGET.matcher(request.uri()).matches()
                && (hosts.isEmpty() ? old : hosts.size() == 1 && HOST.matcher(hosts.getFirst()).matches())
                // Netty allows other codings before the last, and would not decode them.
                && (codings.isEmpty() || (codings.size() == 1 && codings.getFirst().equalsIgnoreCase("chunked")));
        return valid ? Optional.empty() : Optional.of(Answer.plain(400, "The request is not valid HTTP/1.1."));
    }

    private void call(String name, HttpRequest request, HttpStream http) {
        HttpHeaders headers = request.headers();
        ServerMethodDefinition<Object, Object> method = methods.get(name);
        String host = headers.get(HttpHeaderNames.HOST);
        if (!tls && !hosts.allows(host)) {
            refuse(http, Status.PERMISSION_DENIED.withDescription("canvass: " + HostRule.refusal(host)));
        } else if (!origins.allows(headers.get("Sec-Fetch-Site"), headers.get(HttpHeaderNames.ORIGIN), host)) {
            refuse(http, CROSS_ORIGIN);
        } else if (method == null) {
            refuse(http, unimplemented.statusOf(name).orElseThrow());
        } else if (shedding.isOn() && !DIAGNOSTIC.contains(name)) {
            http.closeAfterResponse();
            refuse(http, EtcdError.STOPPED.status());
        } else {
            long bodyBytes = HttpUtil.isTransferEncodingChunked(request) ? -1 : HttpUtil.getContentLength(request, 0L);
            new JsonCall(http, method)
                    .start(exchanges, metadata(headers), (exchange, listener) -> new JsonRequests(http, exchange, listener, limits, bodyBytes));
        }
    }

    private static Metadata metadata(HttpHeaders headers) {
        Metadata metadata = new Metadata();
        for (Metadata.Key<String> key : METADATA) {
            headers.getAll(key.name()).forEach(value -> metadata.put(key, value));
            headers.getAll("grpc-metadata-" + key.name()).forEach(value -> metadata.put(key, value));
        }
        return metadata;
    }

    private static void refuse(HttpStream http, Status status) {
        http.respond(
                Conversation.head(Statuses.http(status.getCode()), HttpHeaderValues.APPLICATION_JSON),
                Pieces.of(http.allocator(), out -> MessageWriter.error(status, out)),
                () -> {});
    }

    private static void send(HttpStream http, Answer answer) {
        send(http, Conversation.head(answer.status(), answer.type()), answer.text());
    }

    private static void send(HttpStream http, HttpResponse head, String text) {
        http.respond(head, List.of(Unpooled.copiedBuffer(text, StandardCharsets.UTF_8)), () -> {});
    }
}
