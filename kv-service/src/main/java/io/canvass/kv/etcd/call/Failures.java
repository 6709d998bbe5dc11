package io.canvass.kv.etcd.call;

import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

import io.canvass.kv.node.service.Refusal;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/** Turns exceptions into statuses, counts refusals and logs bugs. Thread-safe. */
@Component
public final class Failures {
    private static final Logger LOG = LoggerFactory.getLogger(Failures.class);
    private static final Status BUG =
            Status.INTERNAL.withDescription("canvass: The call failed unexpectedly. The node's log has the details.");

    private final CallMeters meters;

    Failures(CallMeters meters) {
        this.meters = meters;
    }

    /** See {@link Calls#statusOf}. */
    public Status statusOf(Throwable failure) {
        Throwable cause = failure.getCause();
        return switch (failure) {
            case StatusRuntimeException known -> known.getStatus();
            case StatusException known -> known.getStatus();
            case CompletionException _, ExecutionException _ when cause != null -> statusOf(cause);
            default -> ofService(failure);
        };
    }

    private Status ofService(Throwable failure) {
        Optional<Refusal> refusal = Refusal.from(failure);
        if (refusal.isEmpty()) {
            if (failure instanceof OutOfMemoryError fatal) {
                Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), fatal);
            }
            LOG.error("A call on the etcd port failed unexpectedly", failure);
            return BUG;
        }
        if (!refusal.get().limit().isEmpty()) {
            meters.refused(refusal.get().limit());
        }
        return Statuses.of(refusal.get());
    }
}
