package io.canvass.kv.etcd.call;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.service.Admission.Effect;
import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.GuardedQueries;
import io.canvass.kv.node.service.Pending;
import io.canvass.kv.node.service.Writes;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import org.springframework.stereotype.Component;

/** Passes each call through the service layer's admission. A refusal is thrown to the {@link Exchange}, which ends the call. */
@Component
final class AdmittedCalls implements Calls {
    private final Exchanges node;
    private final Writes writes;
    private final GuardedQueries queries;
    private final long maxWriteBytes;

    AdmittedCalls(Exchanges node, Writes writes, GuardedQueries queries, KvProperties settings) {
        this.node = node;
        this.writes = writes;
        this.queries = queries;
        maxWriteBytes = settings.etcd().maxRequestSize().toBytes();
    }

    @Override
    public <R> void unary(StreamObserver<R> out, Effect effect, Supplier<R> work) {
        Exchange<?, ?> exchange = Exchange.current();
        check(exchange, effect);
        onThread(exchange, exchange.admit(effect), out, work);
    }

    @Override
    public <R> void chunks(StreamObserver<R> out, Effect effect, Function<Consumer<R>, R> work) {
        Exchange<?, ?> exchange = Exchange.current();
        unary(out, effect, () -> work.apply(chunk -> {
            out.onNext(chunk);
            exchange.awaitOutput();
            Admitted.current().orElseThrow().releaseResult();
        }));
    }

    private void check(Exchange<?, ?> exchange, Effect effect) {
        // As on the HTTP port, operators can always reach a node.
        if (effect != Effect.ADMINISTER) {
            node.admission.admitClient(exchange.call().remote());
        }
        exchange.requireKnown();
        if (effect != Effect.READ && exchange.requestBytes() > maxWriteBytes) {
            node.meters.refused(RequestLimits.PROPERTY);
            throw EtcdError.REQUEST_TOO_LARGE.exception();
        }
    }

    private <R> void onThread(Exchange<?, ?> exchange, Admitted request, StreamObserver<R> out, Supplier<R> work) {
        exchange.spawn(() -> {
            request.awaitThread();
            try {
                if (!exchange.hasEnded()) {
                    answer(request, out, () -> {
                        reachFirstRevision();
                        return work.get();
                    });
                }
            } finally {
                request.releaseThread();
            }
        });
    }

    private void reachFirstRevision() {
        if (queries.revision() == 0) {
            writes.reachFirstRevision();
        }
    }

    /** Encoding a large response reads the store, so it also runs inside the request. */
    private static <R> void answer(Admitted request, StreamObserver<R> out, Supplier<R> work) {
        request.run(() -> {
            out.onNext(work.get());
            out.onCompleted();
            return true;
        });
    }

    @Override
    public <R> void quick(StreamObserver<R> out, Effect effect, Supplier<Pending<Optional<R>>> begin, Supplier<R> otherwise) {
        Exchange<?, ?> exchange = Exchange.current();
        if (queries.revision() == 0) {
            unary(out, effect, otherwise);
            return;
        }
        check(exchange, effect);
        Admitted request = exchange.admit(effect);
        if (effect == Effect.WRITE && !request.tryHoldLog(exchange.requestBytes())) {
            onThread(exchange, request, out, otherwise);
            return;
        }
        Pending<Optional<R>> pending = request.run(begin::get);
        exchange.retain();
        CompletableFuture<?> _ = pending.done().whenComplete((_, _) -> exchange.onLoop(() -> {
            // Its own guard, so that a failure is known before the call is over.
            exchange.guarded(() -> request.run(pending::get)
                    .ifPresentOrElse(
                            response -> answer(request, out, () -> response), () -> onThread(exchange, request, out, otherwise)));
            exchange.release();
        }));
    }

    @Override
    public <R> void local(StreamObserver<R> out, Supplier<R> work) {
        Exchange.current().requireKnown();
        withoutLeader(out, work);
    }

    @Override
    public <R> void anonymous(StreamObserver<R> out, Supplier<R> work) {
        node.admission.admitClient(Exchange.current().call().remote());
        withoutLeader(out, work);
    }

    private static <R> void withoutLeader(StreamObserver<R> out, Supplier<R> work) {
        Exchange<?, ?> exchange = Exchange.current();
        Admitted request = exchange.admit(Effect.READ);
        exchange.spawn(() -> answer(request, out, work));
    }

    @Override
    public <R> Stream<R> open(StreamObserver<R> out, Effect effect) {
        Exchange<?, ?> exchange = Exchange.current();
        if (out instanceof ServerCallStreamObserver<R> observer) {
            observer.disableAutoRequest();
            // Without a handler, sending after a cancellation throws.
            observer.setOnCancelHandler(() -> {});
        }
        exchange.guarded(() -> {
            check(exchange, effect);
            node.countStream(exchange);
        });
        OpenStream<R> stream = new OpenStream<>(node, exchange, out, exchange.admit(exchange.hasEnded() ? Effect.READ : effect));
        exchange.opened(stream);
        if (queries.revision() == 0) {
            stream.execute(this::reachFirstRevision);
        }
        return stream;
    }

    @Override
    public Status statusOf(Throwable failure) {
        return node.failures.statusOf(failure);
    }
}
