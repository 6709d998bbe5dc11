package io.canvass.kv.node.service;

import java.util.Optional;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.service.Refusal.Kind;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.SeriesPart;

/**
 * The writes of one batch or import. Whatever fails, and however often the request is retried with its idempotency key, the
 * writes take effect in their order.
 *
 * <p>A write that failed for a temporary reason may still be applied, by a delayed copy or by a retry. No later write of the
 * same keys may therefore run. With an idempotency key, no later write runs at all, and the state machine also holds back
 * those that are already in flight.
 *
 * <p>The caller gets the results in order, and begins no write while another write of the same key is in flight. Not
 * thread-safe.
 */
public final class Series implements AutoCloseable {
    private final Writes writes;
    private final Optional<ByteString> key;
    private final KeysInFlight.Hold hold;
    private final UnsettledKeys unsettled = new UnsettledKeys();

    private int inFlight;
    private long lastBegun;
    /** The last part that is known to have run. */
    private long lastRun;
    private long firstFailed = Long.MAX_VALUE;
    private boolean resending;

    Series(Writes writes, Optional<ByteString> key, KeysInFlight.Hold hold) {
        this.writes = writes;
        this.key = key;
        this.hold = hold;
    }

    /** Whether the next write should wait for all results. It would otherwise arrive before a write that is sent again. */
    public boolean needsResults() {
        return resending;
    }

    /** @throws Refusal if a read of the key could miss the effect of an earlier write */
    public void requireSettled(ByteString read) {
        if (unsettled.contains(read)) {
            throw earlierFailed();
        }
    }

    /**
     * Starts a write.
     *
     * @param number positive, ascending, and the same in every retry
     * @param repeat whether a retry without a key is safe
     * @throws Refusal see {@link Writes}
     */
    public Pending<Result> begin(long number, Command command, Repeat repeat) {
        Pending<Result> first;
        try {
            requireRunnable(command);
            first = send(number, lastBegun, command, repeat);
        } catch (Refusal e) {
            throw noted(number, command, e);
        }
        inFlight++;
        lastBegun = number;
        return new Pending<>(first.done(), () -> finish(number, command, first));
    }

    /**
     * Runs an unconditional write whose result the caller does not need.
     *
     * @return only the revision, if an earlier attempt ran and its result is no longer stored
     */
    public Result run(long number, Command command) {
        try {
            return begin(number, command, Repeat.SAFE).get();
        } catch (Refusal e) {
            if (e.kind() == Kind.RESULT_DISCARDED && e.facts().get("revision") instanceof Long revision) {
                return Result.newBuilder().setRevision(revision).setReplayed(true).build();
            }
            throw e;
        }
    }

    private void requireRunnable(Command command) {
        if (firstFailed != Long.MAX_VALUE && (key.isPresent() || unsettled.overlaps(command))) {
            throw earlierFailed();
        }
    }

    private Pending<Result> send(long number, long after, Command command, Repeat repeat) {
        if (key.isEmpty()) {
            return writes.begin(command, repeat);
        }
        Command.Builder keyed = Idempotent.under(Idempotent.ofPart(key.get(), number), command).toBuilder();
        keyed.getIdempotencyBuilder().setPart(SeriesPart.newBuilder().setSeries(key.get()).setNumber(number).setAfter(after));
        return writes.begin(keyed.build(), Repeat.SAFE);
    }

    private Result finish(long number, Command command, Pending<Result> first) {
        try {
            Result result = inOrder(number, command, first);
            // The state machine does not count an invalid command as run.
            lastRun = result.getRefused().getReason() == Refused.Reason.INVALID ? lastRun : number;
            return result;
        } catch (Refusal e) {
            throw noted(number, command, e);
        } finally {
            if (--inFlight == 0) {
                resending = false;
                lastBegun = lastRun;
            }
        }
    }

    /** Sends the write again if it overtook its predecessor at a change of leader, or if its predecessor was forbidden. */
    private Result inOrder(long number, Command command, Pending<Result> first) {
        try {
            return first.get();
        } catch (Refusal e) {
            if (e.kind() != Kind.EARLIER_LINE_FAILED) {
                throw e;
            }
            if (firstFailed < number) {
                throw earlierFailed();
            }
        }
        resending = true;
        return send(number, lastRun, command, Repeat.SAFE).get();
    }

    private Refusal noted(long number, Command command, Refusal refusal) {
        if (refusal.kind() == Kind.IDEMPOTENCY_EXPIRED || refusal.kind() == Kind.RESULT_DISCARDED) {
            lastRun = number;
        } else if (isTemporary(refusal.kind())) {
            firstFailed = Math.min(firstFailed, number);
            unsettled.add(command);
        }
        return refusal;
    }

    /** A kind that is not listed counts as temporary, which is the safe choice. */
    private static boolean isTemporary(Kind kind) {
        return switch (kind) {
            case INVALID, UNAUTHENTICATED, FORBIDDEN, KEY_TOO_LARGE, VALUE_TOO_LARGE, TRANSACTION_TOO_LARGE, PROTECTED_KEY,
                    PROTECTED_RANGE, IDEMPOTENCY_KEY_REUSED -> false;
            default -> true;
        };
    }

    private Refusal earlierFailed() {
        return Refusal.of(Kind.EARLIER_LINE_FAILED, "This attempt did not run the line, because line " + firstFailed
                + " failed and may still be applied. Send the whole batch again.");
    }

    @Override
    public void close() {
        hold.close();
    }
}
