package io.canvass.kv.etcd.call;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.Client;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/** An open call. Steps that may block take turns with all waiting requests, because one change can wake thousands. */
final class OpenStream<R> implements Calls.Stream<R> {
    private static final CompletableFuture<?> NOW = CompletableFuture.completedFuture(true);
    private static final int STEPS_PER_TURN = 16;

    private final Exchanges node;
    private final Exchange<?, ?> exchange;
    private final StreamObserver<R> out;
    private final Admitted request;
    private final Object sending = new Object();
    private volatile Runnable onReady = () -> {};
    /** The transport is ready again after each message. Without this, every message would cost a second step. */
    private final AtomicBoolean awaitsReady = new AtomicBoolean(true);

    // Guarded by this.
    private final Deque<Step> steps = new ArrayDeque<>(2);
    private final List<Runnable> endings = new ArrayList<>(2);
    private final List<Runnable> afterStep = new ArrayList<>(0);
    private boolean scheduled;
    private boolean stepping;
    private boolean ended;

    private record Step(Runnable work, boolean quick) {}

    OpenStream(Exchanges node, Exchange<?, ?> exchange, StreamObserver<R> out, Admitted request) {
        this.node = node;
        this.exchange = exchange;
        this.out = out;
        this.request = request;
    }

    @Override
    public void execute(Runnable step) {
        add(new Step(step, false));
    }

    @Override
    public void executeQuick(Runnable step) {
        add(new Step(step, true));
    }

    private void add(Step step) {
        synchronized (this) {
            if (ended) {
                return;
            }
            steps.add(step);
            if (scheduled) {
                return;
            }
            scheduled = true;
        }
        awaitTurn(step);
    }

    private void awaitTurn(Step first) {
        if (first.quick()) {
            exchange.onLoop(() -> takeTurn(1));
        } else {
            request.park(NOW, () -> exchange.spawn(() -> takeTurn(STEPS_PER_TURN)));
        }
    }

    private void takeTurn(int most) {
        try {
            for (int i = 0; i < most; i++) {
                Step step = nextStep();
                if (step == null) {
                    break;
                }
                run(step.work());
            }
        } finally {
            request.rest();
        }
        Step next;
        synchronized (this) {
            next = steps.peek();
            scheduled = next != null;
        }
        if (next != null) {
            awaitTurn(next);
        }
    }

    private synchronized @Nullable Step nextStep() {
        stepping = !steps.isEmpty();
        return steps.poll();
    }

    private void run(Runnable step) {
        try {
            request.run(() -> {
                exchange.requireKnown();
                step.run();
                return true;
            });
        } finally {
            List<Runnable> due;
            synchronized (this) {
                stepping = false;
                due = List.copyOf(afterStep);
                afterStep.clear();
            }
            due.forEach(Runnable::run);
        }
    }

    /** Runs the action, which must be repeatable, when the queued steps have run or were dropped. */
    void afterSteps(Runnable action) {
        onEnd(action);
        execute(() -> {
            synchronized (this) {
                endings.remove(action);
            }
            action.run();
        });
    }

    @Override
    public void request(int messages) {
        exchange.request(messages);
    }

    @Override
    public boolean isReady() {
        if (exchange.isReady()) {
            return true;
        }
        awaitsReady.set(true);
        // The transport may have become ready before it could see the flag.
        return exchange.isReady();
    }

    @Override
    public void onReady(Runnable action) {
        onReady = action;
    }

    void ready() {
        if (awaitsReady.getAndSet(false)) {
            onReady.run();
        }
    }

    @Override
    public void send(R message) {
        if (exchange.hasEnded()) {
            return;
        }
        try {
            // A revoked caller gets no further message.
            exchange.requireKnown();
            synchronized (sending) {
                out.onNext(message);
            }
        } catch (RuntimeException e) {
            end(node.failures.statusOf(e));
        }
    }

    @Override
    public void end(Status status) {
        exchange.fail(status);
    }

    @Override
    public Optional<Status> endStatus() {
        return exchange.endStatus();
    }

    /** Called when the call has ended. A second call does nothing. */
    void ended() {
        List<Runnable> due;
        synchronized (this) {
            ended = true;
            steps.clear();
            due = List.copyOf(endings);
            endings.clear();
        }
        due.forEach(exchange::guarded);
    }

    @Override
    public void onEnd(Runnable action) {
        synchronized (this) {
            if (!ended) {
                endings.add(action);
                return;
            }
        }
        action.run();
    }

    /** Waits for a step in progress, whose write the work may have to undo. */
    @Override
    public void cleanUp(Runnable work) {
        Runnable start = () -> exchange.spawn(() -> {
            try (Admitted after = node.admission.admit(exchange.call(), Client.NONE)) {
                after.run(() -> {
                    work.run();
                    return true;
                });
            }
        });
        synchronized (this) {
            if (stepping) {
                afterStep.add(start);
                return;
            }
        }
        start.run();
    }
}
