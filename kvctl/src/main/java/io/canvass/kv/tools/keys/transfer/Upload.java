package io.canvass.kv.tools.keys.transfer;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;

import io.canvass.client.InternalCalls.Message;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Session;
import io.canvass.kv.tools.cli.ToolException;
import tools.jackson.databind.json.JsonMapper;

/** Writes keys in order, in parts that fit into memory. Each part has an idempotency key, so that a retry writes nothing twice. */
final class Upload {
    private static final int PART_ITEMS = 2_048;
    private static final int PART_BYTES = 1 << 20;
    /** The node counts lines and entries within the part, which would mislead the user. */
    private static final Pattern ABOUT_THE_PART = Pattern.compile(
            "^.*? the import stopped: | (No earlier entries|The first \\d+ entries) were written.*| Nothing was (done|changed|written)\\.");

    private final Session session;
    private final List<Item> part = new ArrayList<>();
    private long partBytes;
    private long written;
    private long revision;

    Upload(Session session) {
        this.session = session;
    }

    /**
     * Asks whether the node would accept the key. The node checks both branches of a transaction, and this else branch
     * never runs.
     */
    void check(Item item) {
        Map<String, Object> transaction = Map.of("else", List.of(Map.of("put", item.json())));
        try {
            session.call(node -> node.change("POST", "/v1/txn", transaction));
        } catch (ToolException e) {
            throw e.exitStatus() == ExitStatus.REFUSED
                    ? new ToolException(ExitStatus.REFUSED, "Nothing was imported, because " + item.place() + " was refused: "
                            + String.valueOf(e.getMessage()).replace("else[0].put.", ""))
                    : new ToolException(ExitStatus.UNAVAILABLE, "Nothing was imported. " + e.getMessage());
        }
    }

    void add(Item item) {
        part.add(item);
        partBytes += item.key().size() + item.value().size();
        if (part.size() == PART_ITEMS || partBytes >= PART_BYTES) {
            send();
        }
    }

    /** @return the revision of the last write, or 0 if there was none */
    long finish() {
        if (!part.isEmpty()) {
            send();
        }
        return revision;
    }

    private void send() {
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        for (Item item : part) {
            lines.writeBytes(JsonMapper.shared().writeValueAsBytes(item.json()));
            lines.write('\n');
        }
        String idempotencyKey = UUID.randomUUID().toString();
        String path = "/v1/import" + (part.stream().anyMatch(Item::leased) ? "?skip-leased=false" : "");
        try {
            revision = session.call(node -> post(node, path, lines.toByteArray(), idempotencyKey))
                    .path("revision").asLong();
        } catch (ToolException e) {
            throw stopped("at or after " + part.getFirst().place() + ": " + ABOUT_THE_PART.matcher(String.valueOf(e.getMessage())).replaceAll(""));
        }
        written += part.size();
        part.clear();
        partBytes = 0;
    }

    private static ClusterClient.Answer post(ClusterClient node, String path, byte[] lines, String idempotencyKey) {
        ClusterClient.Answer answer = node.send(new Message("POST", path).header("Idempotency-Key", idempotencyKey).body("application/x-ndjson", lines));
        if (answer.status() == 200) {
            return answer;
        }
        // After a part's first transaction, even a permanent refusal has an unknown outcome.
        boolean temporary = answer.json().path("retryable").asBoolean(false) || (answer.status() >= 502 && answer.status() <= 504);
        throw new ToolException(temporary ? ExitStatus.UNKNOWN : ExitStatus.REFUSED, String.valueOf(ClusterClient.failure(answer).getMessage()));
    }

    ToolException stopped(String why) {
        return new ToolException(ExitStatus.UNKNOWN, "The import stopped " + why + " Keys known to be written: " + written
                + ". You can run the same import again.");
    }
}
