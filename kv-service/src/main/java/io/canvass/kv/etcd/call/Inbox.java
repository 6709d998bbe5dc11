package io.canvass.kv.etcd.call;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

import io.canvass.kv.node.service.Admitted;
import io.grpc.ServerCall;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Takes a call's messages from its transport one by one. The transport announces each message's size when the message begins.
 * It is asked for the message when the handler wants one and the memory is reserved. Until then, flow control holds the client
 * back. Only the event loop uses it, except where noted.
 */
final class Inbox {
    private static final Status ONE_MESSAGE = Status.INVALID_ARGUMENT.withDescription("canvass: This method takes exactly one request.");

    /** A request up to this size is part of a call's fixed cost. */
    private static final int FREE_BYTES = 1 << 10;

    private final Exchanges node;
    private final Exchange<?, ?> exchange;
    private final ServerCall<?, ?> transport;
    private final Deque<Integer> announced = new ArrayDeque<>(2);
    private final boolean oneMessage;
    private boolean anyAnnounced;
    private long demand;
    private boolean pumping;
    private boolean reserving;

    /** The memory of the large message that is arriving, or that the handler has not finished with. */
    private volatile @Nullable Admitted body;

    /** Whether the transport was asked for a message, and has not delivered it. */
    private boolean taking;

    /** When the wait for the client's current message began; 0 if none is awaited. Any thread may read it. */
    private volatile long awaitedSinceNanos;

    Inbox(Exchanges node, Exchange<?, ?> exchange, ServerCall<?, ?> transport) {
        this.node = node;
        this.exchange = exchange;
        this.transport = transport;
        oneMessage = transport.getMethodDescriptor().getType().clientSendsOneMessage();
        if (oneMessage) {
            awaitedSinceNanos = node.clock.nanos();
        }
    }

    void announce(int bytes) {
        if (anyAnnounced && oneMessage) {
            throw ONE_MESSAGE.asRuntimeException();
        }
        anyAnnounced = true;
        announced.add(bytes);
        pump();
    }

    void request(int messages) {
        demand += messages;
        pump();
    }

    /** Delivers no message before the work has returned. */
    void holdDuring(Runnable work) {
        pumping = true;
        try {
            work.run();
        } finally {
            pumping = false;
        }
        pump();
    }

    /** A loop, because the transport may deliver a message, and the handler ask for the next, inside {@code request}. */
    private void pump() {
        if (pumping) {
            return;
        }
        pumping = true;
        try {
            while (demand > 0 && !taking && !reserving && !announced.isEmpty() && !exchange.hasEnded()) {
                demand--;
                reserve(announced.remove());
            }
        } finally {
            pumping = false;
        }
    }

    private void reserve(int bytes) {
        if (bytes <= Admitted.SMALL_BYTES && fitsBacklog(bytes)) {
            take();
            return;
        }
        // An unknown caller gets no memory.
        node.admission.authorize(exchange.call(), List::of);
        Admitted memory = node.admission.admit(exchange.call(), exchange);
        body = memory;
        // A small message that does not fit waits like a large one.
        long share = Math.max(bytes, Admitted.SMALL_BYTES + 1);
        if (memory.tryHoldBody(share)) {
            take();
            return;
        }
        reserving = true;
        awaitedSinceNanos = 0;
        exchange.spawn(() -> {
            memory.holdBody(share);
            exchange.onLoop(this::reserved);
        });
    }

    /** A unary call keeps its request while it waits, and thousands may wait. */
    private boolean fitsBacklog(int bytes) {
        if (!oneMessage || bytes <= FREE_BYTES) {
            return true;
        }
        boolean fits = node.backlog.tryAddSmallRequest(bytes);
        if (fits) {
            exchange.whenOver(() -> node.backlog.removeSmallRequest(bytes));
        }
        return fits;
    }

    /** Any thread may ask. */
    @Nullable Admitted body() {
        return body;
    }

    private void reserved() {
        reserving = false;
        if (!exchange.hasEnded()) {
            take();
            pump();
        }
    }

    private void take() {
        taking = true;
        awaitedSinceNanos = node.clock.nanos();
        transport.request(1);
    }

    /** Call it after the handler has got the message. */
    void delivered() {
        taking = false;
        if (!oneMessage) {
            awaitedSinceNanos = 0;
            Admitted memory = body;
            body = null;
            if (memory != null) {
                exchange.afterSteps(memory::close);
            }
        }
        pump();
    }

    void halfClosed() {
        awaitedSinceNanos = 0;
        if (oneMessage && !anyAnnounced) {
            exchange.fail(ONE_MESSAGE);
        }
    }

    /** How long the client has owed a message; 0 if it owes none. */
    long awaitedNanos(long now) {
        long since = awaitedSinceNanos;
        return since == 0 ? 0 : Math.max(1, now - since);
    }

    /** Called once, from any thread, when the loop no longer uses the inbox. */
    void close() {
        if (body != null) {
            body.close();
        }
    }
}
