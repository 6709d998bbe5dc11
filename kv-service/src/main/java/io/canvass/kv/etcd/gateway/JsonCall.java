package io.canvass.kv.etcd.gateway;

import java.io.OutputStream;
import java.util.List;

import io.canvass.kv.etcd.call.Statuses;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponse;

/** A call whose responses are etcd's JSON. */
final class JsonCall extends HttpCall {
    private final HttpStream http;

    JsonCall(HttpStream http, ServerMethodDefinition<Object, Object> method) {
        super(http, method);
        this.http = http;
    }

    @Override
    protected void encode(Object message, OutputStream out) {
        if (streams()) {
            MessageWriter.streamed(message, out);
        } else {
            MessageWriter.response(message, out);
        }
    }

    @Override
    protected void respond(Status status, List<ByteBuf> message, Runnable written) {
        if (streams()) {
            http.beginStream(head(status));
            endResponse(status, written);
        } else {
            http.respond(head(status), status.isOk() ? message : Pieces.of(http.allocator(), out -> MessageWriter.error(status, out)), written);
        }
    }

    @Override
    protected void beginResponse() {
        http.beginStream(head(Status.OK));
    }

    @Override
    protected void endResponse(Status status, Runnable written) {
        if (streams() && !status.isOk()) {
            http.chunk(Pieces.of(http.allocator(), out -> MessageWriter.streamedError(status, out)), () -> {});
        }
        http.endResponse(written);
    }

    private static HttpResponse head(Status status) {
        return Conversation.head(Statuses.http(status.getCode()), HttpHeaderValues.APPLICATION_JSON);
    }

    @Override
    public boolean isJson() {
        return true;
    }
}
