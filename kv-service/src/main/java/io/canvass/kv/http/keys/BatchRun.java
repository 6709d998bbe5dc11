package io.canvass.kv.http.keys;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import io.canvass.kv.http.calls.Conflicts;
import io.canvass.kv.http.calls.WriteRefusals;
import io.canvass.kv.http.error.ProblemReplies;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.json.NdjsonLines;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.problem.Refusals;
import io.canvass.kv.node.security.DeniedException;
import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.GuardedQueries;
import io.canvass.kv.node.service.Pending;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.node.service.Refusal;
import io.canvass.kv.node.service.Series;
import io.canvass.kv.store.KvReader;
import io.canvass.kv.store.model.BusyStoreException;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.kv.v1.Deleted;
import io.canvass.proto.kv.v1.KeyValue;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Written;
import io.canvass.raft.core.Bytes;
import tools.jackson.core.JsonGenerator;

/**
 * Runs one batch. Lines are pipelined, and their results are returned in order. A line waits for earlier lines with the same
 * key, and a range delete waits for all earlier lines. The results are therefore the same as if the lines ran one by one.
 * {@link Series} keeps that order when a line fails. Not thread-safe.
 */
final class BatchRun {
    /** The maximum number of lines in flight. Their total size is limited to that of one transaction. */
    static final int MAX_IN_FLIGHT = 64;

    private final ReadBarrier reads;
    private final Series series;
    private final GuardedQueries queries;
    private final BatchOperations operations;
    private final long maxBytes;
    private final NdjsonLines lines;
    private final ProblemReplies refusals;
    private final OutputStream out;
    private final Deque<Begun> begun = new ArrayDeque<>();
    private long begunBytes;

    /** @param key empty if the line has no single key */
    private record Begun(long line, ByteString key, int bytes, Answer answer) {}

    /** Waits for a line's result, and returns a writer for its JSON members. */
    private interface Answer {
        Consumer<JsonGenerator> await();
    }

    BatchRun(
            ReadBarrier reads,
            Series series,
            GuardedQueries queries,
            BatchOperations operations,
            long maxBytes,
            NdjsonLines lines,
            ProblemReplies refusals,
            OutputStream out) {
        this.reads = reads;
        this.series = series;
        this.queries = queries;
        this.operations = operations;
        this.maxBytes = maxBytes;
        this.lines = lines;
        this.refusals = refusals;
        this.out = out;
    }

    void run() throws IOException {
        lines.beforeReading(this::answerBeforeReading);
        lines.keeping(() -> begunBytes, this::answerAll);
        boolean more = true;
        while (more) {
            more = step();
        }
        answerAll();
    }

    /**
     * Sends pending results before a read of the request body blocks, because the client may be waiting for them. Flushing
     * also commits the response. If the response were uncommitted and the rest of the body were malformed, Tomcat would
     * discard the results or report that nothing was done.
     */
    private void answerBeforeReading() throws IOException {
        if (lines.number() > 1) {
            if (lines.waits()) {
                answerAll();
            }
            out.flush();
        }
    }

    private boolean step() throws IOException {
        Optional<byte[]> line;
        try {
            line = lines.next();
        } catch (ProblemException | Refusal e) {
            // The start of the next line cannot be found, so the batch ends.
            begin(ByteString.EMPTY, 0, failed(Refusals.expected(e), true));
            return false;
        }
        if (line.isPresent()) {
            try {
                begin(operations.read(line.get()));
            } catch (ProblemException | Refusal e) {
                begin(ByteString.EMPTY, 0, failed(Refusals.expected(e), true));
            }
        }
        return line.isPresent();
    }

    private void begin(Operation operation) throws IOException {
        ByteString key = BatchOperations.key(operation);
        if (operation.hasDeleteRange() || returnsPrevious(operation)) {
            answerAll();
        }
        int bytes = operation.getSerializedSize();
        while (!begun.isEmpty()
                && (begun.size() >= MAX_IN_FLIGHT || begunBytes + bytes > maxBytes || isBusy(key) || series.needsResults())) {
            answerFirst();
        }
        begin(key, bytes, operation.hasGet() ? read(key) : write(operation));
        if (operation.hasDeleteRange() || returnsPrevious(operation)) {
            answerAll();
        }
    }

    private void begin(ByteString key, int bytes, Answer answer) {
        begun.add(new Begun(lines.number(), key, bytes, answer));
        begunBytes += bytes;
    }

    /** The size of a previous value is not known in advance, so lines that return a previous value run one at a time. */
    private static boolean returnsPrevious(Operation operation) {
        return operation.getPut().getReturnPrevious() || operation.getDelete().getReturnPrevious();
    }

    private boolean isBusy(ByteString key) {
        return !key.isEmpty() && begun.stream().anyMatch(before -> before.key().equals(key));
    }

    private void answerAll() throws IOException {
        while (!begun.isEmpty()) {
            answerFirst();
        }
    }

    private void answerFirst() throws IOException {
        Begun first = begun.removeFirst();
        begunBytes -= first.bytes();
        Consumer<JsonGenerator> members = first.answer().await();
        KvJson.write(out, json -> {
            json.writeNumberProperty("line", first.line());
            members.accept(json);
        });
        Admitted.current().ifPresent(Admitted::releaseResult);
    }

    private Answer write(Operation operation) {
        Pending<Result> result = series.begin(lines.number(), BatchOperations.command(operation), BatchOperations.repeat(operation));
        return () -> {
            try {
                return written(operation, result.get());
            } catch (ProblemException | Refusal e) {
                return failed(Refusals.expected(e), true).await();
            }
        };
    }

    /** The store is read when it is this line's turn to respond. No later line with this key starts before then. */
    private Answer read(ByteString key) {
        series.requireSettled(key);
        CompletableFuture<Void> fresh = reads.begin();
        return () -> {
            try {
                reads.await(fresh);
                KvReader.Lookup lookup = queries.get(Bytes.wrap(key.toByteArray()));
                return lookup.value()
                        .<Consumer<JsonGenerator>>map(entry -> json -> {
                            json.writeNumberProperty("status", 200);
                            KvJson.entry(json, entry);
                        })
                        .orElseThrow(() -> Problem.of(ProblemType.KEY_NOT_FOUND, "There is no such key at revision "
                                        + lookup.revision() + " of the store.")
                                .asException());
            } catch (ProblemException | Refusal | DeniedException | BusyStoreException e) {
                return failed(Refusals.expected(e), false).await();
            }
        };
    }

    private Consumer<JsonGenerator> written(Operation operation, Result result) {
        return switch (result.getOutcomeCase()) {
            case WRITTEN -> json -> {
                Written written = result.getWritten();
                json.writeNumberProperty("status", written.getEntry().getVersion() == 1 ? 201 : 200);
                replayed(json, result);
                KvJson.receipt(json, WriteRefusals.stored(written.getEntry()));
                if (operation.getPut().getReturnPrevious()) {
                    KvJson.previous(json, stored(written.hasPrevious(), written.getPrevious()));
                }
            };
            case DELETED -> json -> {
                Deleted deleted = result.getDeleted();
                json.writeNumberProperty("status", 200);
                replayed(json, result);
                json.writeNumberProperty("deleted", deleted.getDeleted());
                json.writeNumberProperty("revision", result.getRevision());
                if (operation.getDelete().getReturnPrevious()) {
                    KvJson.previous(json, stored(deleted.hasPrevious(), deleted.getPrevious()));
                }
            };
            case PRECONDITION_FAILED -> {
                KeyValue current = result.getPreconditionFailed().getCurrent();
                Problem unmet = Conflicts.unmet(
                        stored(result.getPreconditionFailed().hasCurrent(), current), Conflicts.Show.REVISION);
                yield failed(unmet, true).await();
            }
            case REFUSED -> throw WriteRefusals.of(result.getRefused());
            default -> throw new IllegalStateException("Unexpected write result: " + result.getOutcomeCase());
        };
    }

    private static void replayed(JsonGenerator json, Result result) {
        if (result.getReplayed()) {
            json.writeBooleanProperty("replayed", true);
        }
    }

    private Answer failed(Problem problem, boolean mayWrite) {
        refusals.count(problem);
        return () -> json -> {
            json.writeNumberProperty("status", problem.status());
            json.writeStringProperty("type", problem.reference());
            json.writeStringProperty("title", problem.title());
            json.writeStringProperty("detail", refusals.detailOf(problem));
            if ((mayWrite || problem.isOverload()) && problem.outcome() != ProblemType.Outcome.NONE) {
                json.writeStringProperty("outcome", problem.outcome().word());
            }
            json.writeBooleanProperty("retryable", problem.retryable());
            problem.members().write(json);
        };
    }

    private static Optional<StoredValue> stored(boolean present, KeyValue entry) {
        return present ? Optional.of(WriteRefusals.stored(entry)) : Optional.empty();
    }
}
