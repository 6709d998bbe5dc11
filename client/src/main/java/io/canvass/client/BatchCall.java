package io.canvass.client;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Sends a {@link Batch} in parts. A part is repeated with the same idempotency key until all its lines have a final result. */
// Callbacks complete the result, so their own futures are not needed.
@SuppressWarnings("FutureReturnValueIgnored")
final class BatchCall {
    static final String PATH = "/v1/batch";

    /**
     * The JDK reads a response only after it has sent the request, and the node stops reading while its results are not read. A part
     * therefore has to fit into the sockets' buffers, unless it is a single line.
     */
    private static final int PART_BYTES = 64 * 1024;
    private static final long PAUSE_MILLIS = 200;

    /** A batch has no deadline, so its retries must end while the cluster still has its results. */
    private static final Duration LONGEST_RETRY = Duration.ofMinutes(8);

    private final Calls calls;
    private final List<byte[]> lines;
    private final List<WriteOption> options;
    private final List<Batch.Result> results = new ArrayList<>();
    private final CompletableFuture<List<Batch.Result>> result = new CallFuture<>();
    private volatile CompletableFuture<?> current = result;
    /** Whether a node has run some lines. */
    private volatile boolean begun;

    private record Part(String key, int end, long deadlineNanos) {}

    private BatchCall(Calls calls, Batch batch) {
        this.calls = calls;
        this.lines = batch.lines();
        this.options = batch.options();
    }

    static CompletableFuture<List<Batch.Result>> run(Calls calls, Batch batch) {
        BatchCall call = new BatchCall(calls, batch);
        call.nextPart(Optional.empty());
        call.result.whenComplete((value, failure) -> call.current.cancel(true));
        return call.result;
    }

    private void nextPart(Optional<String> cluster) {
        int end = results.size();
        if (end == lines.size()) {
            result.complete(List.copyOf(results));
            return;
        }
        long bytes = lines.get(end++).length;
        while (end < lines.size() && bytes + lines.get(end).length <= PART_BYTES) {
            bytes += lines.get(end++).length;
        }
        long limitNanos = Math.min(calls.timeout().toNanos(), LONGEST_RETRY.toNanos());
        send(new Part(UUID.randomUUID().toString(), end, System.nanoTime() + limitNanos), cluster);
    }

    private void send(Part part, Optional<String> cluster) {
        if (result.isDone()) {
            return;
        }
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        lines.subList(results.size(), part.end()).forEach(body::writeBytes);
        Request request = Request.of("POST", PATH)
                .body(body.toByteArray())
                .header("Content-Type", "application/x-ndjson")
                .series(part.key())
                .expecting(cluster);
        // Later parts go to the cluster that ran the first one.
        if (!begun) {
            options.forEach(option -> option.bind(request));
        }
        CompletableFuture<Reply> sent = calls.send(request, Duration.ofNanos(Math.max(1, part.deadlineNanos() - System.nanoTime())));
        current = sent;
        if (result.isDone()) {
            sent.cancel(true);
        }
        sent.thenAcceptAsync(reply -> replied(part, reply), calls::execute).whenComplete((none, failure) -> {
            if (failure != null) {
                fail(Results.reason(failure));
            }
        });
    }

    private void replied(Part part, Reply reply) {
        begun = true;
        List<JsonObject> answers = new String(reply.body(), StandardCharsets.UTF_8).lines().map(line -> JsonObject.of(Json.read(line))).toList();
        Optional<JsonObject> temporary = answers.stream().filter(BatchCall::isTemporary).findFirst();
        if (temporary.isPresent()) {
            repeat(part, reply, failure(temporary.get()));
            return;
        }
        // The node ends a batch at a line that is too long. The next part begins after that line.
        boolean cut = !answers.isEmpty() && answers.get(answers.size() - 1).number("status") == 413;
        int expected = part.end() - results.size();
        if (answers.size() > expected || (answers.size() < expected && !cut)) {
            repeat(part, reply, new UnavailableException(
                    "unavailable", "The node answered " + answers.size() + " of " + expected + " operations.", CanvassException.Outcome.UNKNOWN, null));
            return;
        }
        answers.forEach(answer -> results.add(resultOf(answer)));
        nextPart(reply.cluster());
    }

    private static boolean isTemporary(JsonObject answer) {
        long status = answer.number("status");
        return status >= 500 || status == 408 || status == 424 || status == 429
                || answer.string("type").filter(type -> type.endsWith("/idempotency-in-flight")).isPresent();
    }

    private void repeat(Part part, Reply reply, CanvassException reason) {
        long pauseNanos = TimeUnit.MILLISECONDS.toNanos(calls.pauseMillis(PAUSE_MILLIS));
        if (part.deadlineNanos() - System.nanoTime() <= 2 * pauseNanos) {
            fail(reason);
            return;
        }
        CompletableFuture.delayedExecutor(pauseNanos, TimeUnit.NANOSECONDS, calls::execute).execute(() -> send(part, reply.cluster()));
    }

    private void fail(CanvassException reason) {
        result.completeExceptionally(!begun ? reason : new UnavailableException(
                reason.type(),
                "The batch stopped after " + results.size() + " of " + lines.size() + " operations, and some later ones may have been applied. "
                        + reason.getMessage(),
                CanvassException.Outcome.UNKNOWN,
                reason));
    }

    private static Batch.Result resultOf(JsonObject answer) {
        if (answer.number("status") >= 300) {
            return new Batch.Result(Optional.empty(), Optional.empty(), 0,
                    Optional.of(failure(answer)).filter(failure -> !failure.type().equals("key-not-found")));
        }
        if (answer.has("value") || answer.has("value64")) {
            return new Batch.Result(Optional.of(Entry.of(answer, 0)), Optional.empty(), 0, Optional.empty());
        }
        return new Batch.Result(
                Optional.empty(), answer.has("deleted") ? Optional.empty() : Optional.of(Written.of(answer)), answer.number("deleted"), Optional.empty());
    }

    private static CanvassException failure(JsonObject answer) {
        return CanvassException.of((int) answer.number("status"), answer);
    }
}
