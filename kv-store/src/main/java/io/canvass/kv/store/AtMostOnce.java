package io.canvass.kv.store;

import java.util.Optional;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.ResultRecord.Form;
import io.canvass.kv.store.StoredResults.Execution;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.CommandRefusals;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Idempotency;
import io.canvass.proto.kv.v1.Refused.Reason;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.SeriesPart;
import io.canvass.proto.kv.v1.TxnDone;
import org.rocksdb.RocksDBException;

/**
 * Runs a command with an idempotency key at most once. Three rules refuse or replay its copies:
 *
 * <ul>
 *   <li>A stored result is replayed. It is kept for at least {@link ApplyLimits#MIN_RESULT_MILLIS}.
 *   <li>A command may name a log time from before its first attempt. No result of the command can be older than that, so the
 *       command is refused from the moment when such a result could be evicted.
 *   <li>A series remembers the last part that ran. A part runs only after its predecessor, and never after a later part.
 * </ul>
 *
 * <p>A store before format 6 uses {@link StoredResults} instead, as the releases that share its log do.
 */
final class AtMostOnce {
    private final ApplyBatch batch;
    private final StoredResults earlier;
    private final ResultQueue queue;
    private final LargeResults large;

    AtMostOnce(ApplyBatch batch) {
        this.batch = batch;
        earlier = new StoredResults(batch);
        queue = new ResultQueue(batch);
        large = new LargeResults(batch);
    }

    /** Switches the store to these rules permanently, so that no later entry can evict a result early. */
    void raiseFormat() throws RocksDBException {
        if (!batch.system().withResults) {
            batch.raiseFormat(Formats.RESULTS);
            batch.system().withResults = true;
        }
    }

    /** Evicts a bounded number of results that are due. Runs before every command. */
    void evict() throws RocksDBException {
        if (batch.system().withResults) {
            earlier.dropOld(batch.system().nextReceipt);
            queue.evict();
            large.evict();
        }
    }

    /** Runs the command and stores its result, or replays or refuses it. */
    Result run(Command command, Execution execution) throws RocksDBException {
        if (!batch.system().withResults) {
            return earlier.runOnce(command, execution);
        }
        Idempotency idempotency = command.getIdempotency();
        Result result = idempotency.hasPart() ? runPart(command, execution) : runUnless(whyNot(idempotency), command, execution);
        return idempotency.hasSinceMillis() ? result.toBuilder().setTimeMillis(batch.system().timeMillis).build() : result;
    }

    private Result runPart(Command command, Execution execution) throws RocksDBException {
        SeriesPart part = command.getIdempotency().getPart();
        ResultQueue.Slot series = queue.series(command.getAuthority().getPrincipalBytes(), part.getSeries());
        long reached = series.content().map(content -> KeyLayout.number(content.toByteArray())).orElse(0L);
        if (part.getAfter() > reached) {
            return runUnless(refusal(Reason.PART_TOO_EARLY, "The part before this one has not run."), command, execution);
        }
        Optional<Result> refusal = part.getNumber() <= reached
                ? refusal(Reason.PART_TOO_LATE, "An earlier attempt has already passed this point, and no result is stored for it.")
                : whyNot(command.getIdempotency());
        Result result = runUnless(refusal, command, execution);
        boolean hasRun = refusal.isEmpty() || result.getReplayed();
        // A retry renews the series too, so that the series cannot be evicted while the retry runs.
        queue.renew(series, ByteString.copyFrom(KeyLayout.number(hasRun ? Math.max(reached, part.getNumber()) : reached)));
        return result;
    }

    /** Why the command's deadline does not let it run now; empty if it does. */
    private Optional<Result> whyNot(Idempotency idempotency) {
        if (!idempotency.hasSinceMillis()) {
            return Optional.empty();
        }
        long since = idempotency.getSinceMillis();
        long now = batch.system().timeMillis;
        if (since <= 0 || since > now) {
            return refusal(Reason.SINCE_UNKNOWN, "The write does not name a time that this cluster has reached.");
        }
        return since + ApplyLimits.MIN_RESULT_MILLIS < now
                ? refusal(Reason.DEADLINE_PASSED, "The write's deadline has passed, and no result is stored for it.")
                : Optional.empty();
    }

    /** A stored result takes precedence over the refusal, which is not stored. */
    private Result runUnless(Optional<Result> refusal, Command command, Execution execution) throws RocksDBException {
        ResultQueue.Slot slot = queue.result(command.getAuthority().getPrincipalBytes(), command.getIdempotency().getKey());
        Optional<Result> answer = slot.content()
                .map(content -> replay(command, ResultRecord.decode(content)))
                .or(() -> earlier.replay(command))
                .or(() -> refusal);
        if (answer.isPresent()) {
            return answer.get();
        }
        Result result = execution.run();
        queue.add(slot, keep(command, result).encode());
        return result;
    }

    private ResultRecord keep(Command command, Result result) throws RocksDBException {
        ByteString digest = command.getIdempotency().getDigest();
        if (result.getSerializedSize() <= ApplyLimits.MAX_SMALL_RESULT_BYTES) {
            return new ResultRecord(Form.WHOLE, 0, digest, result);
        }
        long number = large.add(result.toByteString());
        Result outline = ResultOutlines.of(command, result);
        if (outline.getSerializedSize() <= ApplyLimits.MAX_SMALL_RESULT_BYTES) {
            return new ResultRecord(Form.OUTLINE, number, digest, outline);
        }
        Result.Builder least = Result.newBuilder().setRevision(result.getRevision());
        if (result.hasTxn()) {
            least.setTxn(TxnDone.newBuilder().setSucceeded(result.getTxn().getSucceeded()));
        }
        return new ResultRecord(Form.REVISION, number, digest, least.build());
    }

    private Result replay(Command command, ResultRecord stored) {
        if (!stored.digest().equals(command.getIdempotency().getDigest())) {
            return refused(Reason.IDEMPOTENCY_KEY_REUSED, "The idempotency key was already used for a different request.").build();
        }
        // An evicted copy is followed by more bytes of results than one batch holds, so its history is in the database.
        Optional<Result> whole = switch (stored.form()) {
            case WHOLE -> Optional.of(stored.result());
            case OUTLINE -> copyOf(stored).or(() -> ResultOutlines.restore(command, stored.result(), batch));
            case REVISION -> copyOf(stored);
        };
        return whole.map(Result::toBuilder).orElseGet(() -> discarded(stored.result())).setReplayed(true).build();
    }

    private Optional<Result> copyOf(ResultRecord stored) {
        return large.find(stored.large()).map(ResultRecord::parse);
    }

    private Result.Builder discarded(Result known) {
        String what = known.hasTxn() ? ", and its comparisons " + (known.getTxn().getSucceeded() ? "held" : "failed")
                : known.hasRefused() || known.hasPreconditionFailed() ? ", and was rejected" : "";
        return refused(Reason.RESULT_DISCARDED, "An earlier attempt ran at revision " + known.getRevision() + what
                        + ". Its result was large, and is no longer stored.")
                .setRevision(known.getRevision());
    }

    private Optional<Result> refusal(Reason reason, String detail) {
        return Optional.of(refused(reason, detail).build());
    }

    private Result.Builder refused(Reason reason, String detail) {
        return Result.newBuilder().setRevision(batch.revision()).setRefused(CommandRefusals.of(reason, detail));
    }
}
