package io.canvass.kv.etcd.gateway;

import java.util.List;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.http.HttpResponse;

/** One request and its response, over HTTP/1.1 or HTTP/2. Only the event loop uses it, except where noted. */
public interface HttpStream {
    /** Gets a request's body and the progress of its response. */
    interface Receiver {
        /** The receiver releases the part. No further part arrives before it calls {@link HttpStream#readBody}. */
        void body(ByteBuf part);

        void bodyEnded();

        void bodyRefused(Status status);

        /** The client has taken output. */
        void moved();

        /** The client has taken a whole piece. */
        void tookPiece();

        void disconnected();
    }

    /** Any thread may use it. */
    HttpPeer peer();

    /** Any thread may use it. */
    ByteBufAllocator allocator();

    /** Without a receiver, the body is discarded. */
    void receiveWith(Receiver receiver);

    /** Asks for the next part of the body, which may arrive before this method returns. */
    void readBody();

    /** Lets the client send this much at once, because its memory is reserved. Call it at most once. */
    default void expect(int bytes) {}

    /** See {@link io.canvass.kv.etcd.call.Link#isInputBusySince}. */
    default boolean isInputBusySince(long nanos) {
        return false;
    }

    /** See {@link io.canvass.kv.etcd.call.Link#isOutputBusySince}. */
    default boolean isOutputBusySince(long nanos) {
        return false;
    }

    /** An HTTP/1.1 connection will not serve another request. */
    default void closeAfterResponse() {}

    /** Sends a whole response, and releases its content. */
    void respond(HttpResponse head, List<ByteBuf> content, Runnable written);

    /** Begins a response of unknown length. */
    void beginStream(HttpResponse head);

    /** Sends the pieces, and releases them. In HTTP/1.1, they are exactly one chunk. */
    void chunk(List<ByteBuf> pieces, Runnable written);

    void endResponse(Runnable written);

    /** Breaks the response off, so that the client sees an error. */
    void abort();
}
