package io.canvass.kv.tools.keys.undo;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

import io.canvass.client.InternalCalls.Message;
import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ClusterClient.Answer;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.Session;
import io.canvass.kv.tools.cli.ToolException;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Writes changes in transactions, each change only if its key still has the revision of the preview. Single use. */
final class PlanWriter {
    /** A change is a comparison and an operation. The two limits fit a node's default settings. */
    private static final int MAX_CHANGES = 256;
    private static final int MAX_BYTES = 1 << 20;
    /** A batch's results repeat its keys. They must fit the socket's buffers, because they are read after the last line is sent. */
    private static final int MAX_BATCH_LINES = 64;
    private static final int MAX_BATCH_KEY_BYTES = 16 << 10;

    private final Session session;
    private final Consumer<Change> conflicts;
    private final List<Change> waiting = new ArrayList<>();
    private long waitingBytes;
    private long written;

    PlanWriter(Session session, Consumer<Change> conflicts) {
        this.session = session;
        this.conflicts = conflicts;
    }

    /**
     * Returns the number of changes that were made.
     *
     * @param keptAfter the revision whose later changes a second run must keep; 0 for a new store
     */
    long write(PlanFile plan, long keptAfter) {
        try {
            plan.forEach(this::add);
            flush();
            return written;
        } catch (ToolException | IOException e) {
            if (written == 0 && !session.isUncertain()) {
                throw e instanceof ToolException failure
                        ? failure
                        : new ToolException(ExitStatus.REFUSED, "The file in --work-dir failed (" + e + "). Nothing was changed.");
            }
            throw new ToolException(ExitStatus.UNKNOWN, "Stopped after at least " + written + " of " + plan.size()
                    + " changes, which remain. For the rest, run the command again with "
                    + (keptAfter == 0 ? "--only-missing" : "--keep-after " + keptAfter) + ". The last step failed: " + e.getMessage());
        }
    }

    private void add(Change change) {
        long bytes = 2L * change.key().size() + change.value().size();
        if (waiting.size() == MAX_CHANGES || waitingBytes + bytes > MAX_BYTES) {
            flush();
        }
        waiting.add(change);
        waitingBytes += bytes;
    }

    private void flush() {
        if (waiting.isEmpty() || transact()) {
            written += waiting.size();
        } else {
            int longestKey = waiting.stream().mapToInt(change -> change.key().size()).max().orElseThrow();
            waiting.stream().gather(Gatherers.windowFixed(Math.clamp(MAX_BATCH_KEY_BYTES / longestKey, 1, MAX_BATCH_LINES))).forEach(this::batch);
        }
        waiting.clear();
        waitingBytes = 0;
    }

    /** Returns false, with nothing written, after a conflict or if the node has lower limits. */
    private boolean transact() {
        ObjectNode txn = ApiJson.object();
        ArrayNode conditions = txn.putArray("if");
        ArrayNode operations = txn.putArray("then");
        for (Change change : waiting) {
            withKey(conditions.addObject(), change).putObject("revision").put("eq", change.expectedRevision());
            operation(operations.addObject(), change);
        }
        Answer answer = post("/v1/txn", "application/json", txn.toString(), UnaryOperator.identity());
        return answer.status() != HttpURLConnection.HTTP_ENTITY_TOO_LARGE && ClusterClient.requireSuccess(answer).object().path("succeeded").asBoolean(false);
    }

    /** Gives each change its own condition. */
    private void batch(List<Change> changes) {
        String body = changes.stream().map(PlanWriter::line).collect(Collectors.joining());
        Answer answer = post("/v1/batch", "application/x-ndjson", body, PlanWriter::failedLineOr);
        if (answer.status() != HttpURLConnection.HTTP_OK) {
            throw ClusterClient.failure(answer);
        }
        List<Answer> results = results(answer);
        written += results.stream().filter(PlanWriter::isSuccess).count();
        for (int i = 0; i < changes.size(); i++) {
            if (i == results.size()) {
                throw new ToolException(ExitStatus.UNKNOWN, "A response was cut short.");
            }
            if (results.get(i).status() == HttpURLConnection.HTTP_PRECON_FAILED) {
                conflicts.accept(changes.get(i));
            } else if (!isSuccess(results.get(i))) {
                ToolException failure = ClusterClient.failure(results.get(i));
                throw new ToolException(failure.exitStatus(), Printable.key(changes.get(i).key().array()) + ": " + failure.getMessage());
            }
        }
    }

    /**
     * Turns a line's server error into a 503, so that the batch is repeated. Other lines may have been written, so the
     * outcome is unknown.
     */
    private static Answer failedLineOr(Answer answer) {
        return answer.status() != HttpURLConnection.HTTP_OK ? answer : results(answer).stream()
                .filter(line -> line.status() >= HttpURLConnection.HTTP_INTERNAL_ERROR)
                .findFirst()
                .map(line -> new Answer(HttpURLConnection.HTTP_UNAVAILABLE, line.text(), ((ObjectNode) line.json()).put("outcome", "unknown")))
                .orElse(answer);
    }

    private static List<Answer> results(Answer batch) {
        return batch.text().lines()
                .map(line -> Answer.of(0, line.getBytes(StandardCharsets.UTF_8)))
                .map(line -> new Answer(line.json().path("status").asInt(HttpURLConnection.HTTP_BAD_GATEWAY), line.text(), line.json()))
                .toList();
    }

    private static boolean isSuccess(Answer line) {
        return line.status() == HttpURLConnection.HTTP_OK || line.status() == HttpURLConnection.HTTP_CREATED;
    }

    private static String line(Change change) {
        ObjectNode line = ApiJson.object();
        ObjectNode fields = operation(line, change);
        if (change.expectedRevision() == 0) {
            fields.put("ifExists", false);
        } else {
            fields.put("ifRevision", change.expectedRevision());
        }
        return line + "\n";
    }

    /** Adds the operation, and returns its fields. */
    private static ObjectNode operation(ObjectNode parent, Change change) {
        return change.action() == Change.Action.DELETE
                ? withKey(parent.putObject("delete"), change)
                : withKey(parent.putObject("put"), change).put("value64", change.value().array());
    }

    private static ObjectNode withKey(ObjectNode fields, Change change) {
        return fields.put("key64", ApiJson.base64url(change.key().array()));
    }

    /** Without the idempotency key, a retry would take its own first attempt for a concurrent write. */
    private Answer post(String path, String type, String body, UnaryOperator<Answer> verdict) {
        return session.send(
                new Message("POST", path).header("Idempotency-Key", UUID.randomUUID().toString()).body(type, body.getBytes(StandardCharsets.UTF_8)), verdict);
    }
}
