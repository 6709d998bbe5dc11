package io.canvass.kv.etcd.call;

import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import io.canvass.kv.node.service.Admission.Effect;
import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.Pending;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;

/**
 * Admits, runs, audits and times the calls of the etcd API, over gRPC and JSON alike. A service calls one of these methods
 * first, on the event loop. Work runs inside the call's {@link Admitted}, for an authenticated caller, and only when the
 * store's revision is at least 1. Its exceptions become the call's status. The {@link Admitted} closes when the response
 * has been written. Thread-safe.
 */
public interface Calls {
    /** Runs work that may block on a virtual thread, and sends its response. */
    <R> void unary(StreamObserver<R> out, Effect effect, Supplier<R> work);

    /**
     * Like {@link #unary}, for a response in several messages. The work returns the last one, and passes the others to its
     * argument. That blocks until the client has taken the message, and then releases the memory of the result.
     */
    <R> void chunks(StreamObserver<R> out, Effect effect, Function<Consumer<R>, R> work);

    /**
     * Serves a small call without a thread of its own. {@code begin} and its result must neither block nor read the disk.
     *
     * @param begin starts the call; if its result is empty, {@code otherwise} serves the call as in {@link #unary}
     * @param otherwise also serves the call if it cannot begin on the loop
     */
    <R> void quick(StreamObserver<R> out, Effect effect, Supplier<Pending<Optional<R>>> begin, Supplier<R> otherwise);

    /** The event loop of the call whose handler or step is running. */
    static Executor loop() {
        return Exchange.current().link().loop();
    }

    /** Like {@link #unary}, for calls that must work without a leader. The revision may be 0. */
    <R> void local(StreamObserver<R> out, Supplier<R> work);

    /** Like {@link #local}, for calls that need no credentials. */
    <R> void anonymous(StreamObserver<R> out, Supplier<R> work);

    /**
     * Admits a stream, or a call that waits for long. It holds no thread. If the call is refused, it has already ended.
     */
    <R> Stream<R> open(StreamObserver<R> out, Effect effect);

    /** The status for a failure of the service layer or of a handler. A bug is logged, and becomes {@code INTERNAL}. */
    Status statusOf(Throwable failure);

    /**
     * An open call. It ends by itself when the client leaves, the node stops, or the client requires a leader and there has
     * been none for three election timeouts. Thread-safe.
     */
    interface Stream<R> {
        /**
         * Runs a step that may block on a virtual thread, inside the call's {@link Admitted}. Steps run one at a time and in
         * order, and none runs after the end. An exception ends the call. The caller bounds the number of queued steps.
         */
        void execute(Runnable step);

        /** Like {@link #execute}, for a short step that never blocks. It needs no thread but the event loop's. */
        default void executeQuick(Runnable step) {
            execute(step);
        }

        /** Asks for more of the client's messages. None arrives unasked on a stream that the client writes to. */
        void request(int messages);

        /** Whether {@link #send} would not pile up bytes. */
        boolean isReady();

        /** Sets what runs, without blocking, when the stream is ready: at first, and after a false {@link #isReady}. */
        void onReady(Runnable action);

        /** Blocks only for a {@link PagedResponse}; a stream that has those sends only in its steps. Does nothing after the end. */
        void send(R message);

        /** Ends the call after the messages that were sent. A second end does nothing. */
        void end(Status status);

        /** The first end; {@code CANCELLED} if the client left or its deadline passed. Empty while the call is open. */
        Optional<Status> endStatus();

        /** Adds what runs once, without blocking, when the call has ended for any reason. */
        void onEnd(Runnable action);

        /** Runs work that may block after the end, with the caller's rights. For cleaning up after a client that left. */
        void cleanUp(Runnable work);
    }
}
