package io.canvass.kv.overload;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

import io.canvass.kv.api.Wire;
import io.canvass.kv.overload.Attempt.Kind;

import static org.assertj.core.api.Assertions.assertThat;

/** Builds the requests of each kind of client. Every write has its own keys, so that the store shows which were applied. */
final class Attempts {
    static final String WRITTEN = "written/";
    static final int LARGE_BYTES = 1 << 20;
    static final int QUEUES = 16;
    static final int WATCHED_PREFIXES = 500;
    static final int READS_PER_RESULT = 4;
    /** Only a request that the node has lost takes this long, even on a slow machine. */
    static final Duration ANSWER = Duration.ofMinutes(3);

    private static final int BATCH_LINES = 32;
    private static final String JSON = "application/json";
    /** Direct, so that the JDK does not copy it for each write to a socket. */
    private static final ByteBuffer FILLER = ByteBuffer.allocateDirect(LARGE_BYTES).put(ascii("v".repeat(LARGE_BYTES))).flip();

    private final String polledTag;
    private long serial;

    /** Writes what the clients read and wait for. */
    Attempts(Wire http) {
        assertThat(http.put("/v1/kv/large", "v".repeat(LARGE_BYTES)).status()).isEqualTo(201);
        polledTag = http.put("/v1/kv/polled", "x").header("ETag").orElseThrow();
        for (int i = 0; i < QUEUES; i++) {
            hold(http, "/v1/locks/q" + i, "owner");
            hold(http, "/v1/elections/q" + i, "candidate");
        }
    }

    private static void hold(Wire http, String path, String field) {
        byte[] body = ("{\"" + field + "\":\"holder\",\"ttl\":\"24h\"}").getBytes(StandardCharsets.US_ASCII);
        assertThat(http.call("PUT", path, body, "Content-Type: " + JSON).status()).isIn(200, 201);
    }

    Attempt next(Kind kind, int port, Random random) {
        String key = WRITTEN + (kind == Kind.SMALL_TRANSACTION ? "small/" : "large/") + serial++;
        // Most clients must be waiting, not pausing, to exceed the limits. A few leave soon, so that a short run serves some.
        int seconds = random.nextInt(4) == 0 ? 5 + random.nextInt(15) : 60 + random.nextInt(60);
        String wait = "?wait=" + seconds + "s";
        String queue = "q" + random.nextInt(QUEUES) + wait;
        List<String> keys = switch (kind) {
            case LARGE_VALUE, LARGE_TRANSACTION, SMALL_TRANSACTION -> List.of(key);
            case BATCH -> lineKeys(key);
            default -> List.of();
        };
        List<ByteBuffer> request = switch (kind) {
            case WATCH -> get("/v1/watch?prefix=watched/" + random.nextInt(WATCHED_PREFIXES) + "/", "");
            case UNREAD_WATCH -> get("/v1/watch?prefix=" + WRITTEN + "large/", "");
            case LONG_POLL -> get("/v1/kv/polled" + wait, "If-None-Match: " + polledTag + "\r\n");
            case LOCK_WAIT -> send("PUT /v1/locks/" + queue, JSON, List.of(waiter("owner")));
            case ELECTION_WAIT -> send("PUT /v1/elections/" + queue, JSON, List.of(waiter("candidate")));
            case LARGE_VALUE -> send("PUT /v1/kv/" + key, "text/plain", List.of(FILLER.duplicate()));
            case LARGE_READ -> get("/v1/kv/large", "");
            case LARGE_TRANSACTION -> transaction(put(key, LARGE_BYTES));
            case SMALL_TRANSACTION -> transaction(put(key, 16));
            case LARGE_RESULT ->
                transaction(List.of(ascii(String.join(",", Collections.nCopies(READS_PER_RESULT, "{\"get\":{\"key\":\"large\"}}")))));
            case BATCH -> batch(keys);
            case IDLE -> random.nextInt(4) == 0 ? List.of(ascii("GET /v1/kv/polled HTTP/1.1\r\nHo")) : List.of();
        };
        return new Attempt(kind, port, request, keys, kind.isEndless() ? Duration.ofSeconds(seconds) : ANSWER.plusSeconds(seconds));
    }

    private ByteBuffer waiter(String field) {
        return ascii("{\"" + field + "\":\"waiter-" + serial + "\",\"ttl\":\"1h\"}");
    }

    private static List<String> lineKeys(String key) {
        List<String> keys = new ArrayList<>();
        for (int line = 0; line < BATCH_LINES; line++) {
            keys.add(key + "/" + line);
        }
        return keys;
    }

    private static List<ByteBuffer> batch(List<String> keys) {
        List<ByteBuffer> body = new ArrayList<>();
        for (String key : keys) {
            body.addAll(put(key, LARGE_BYTES / BATCH_LINES));
            body.add(ascii("\n"));
        }
        return send("POST /v1/batch", "application/x-ndjson", body);
    }

    private static List<ByteBuffer> put(String key, int bytes) {
        return List.of(ascii("{\"put\":{\"key\":\"" + key + "\",\"value\":\""), FILLER.slice(0, bytes), ascii("\"}}"));
    }

    private static List<ByteBuffer> transaction(List<ByteBuffer> operations) {
        List<ByteBuffer> body = new ArrayList<>(operations);
        body.addFirst(ascii("{\"then\":["));
        body.add(ascii("]}"));
        return send("POST /v1/txn", JSON, body);
    }

    private static List<ByteBuffer> get(String target, String headers) {
        return List.of(ascii("GET " + target + " HTTP/1.1\r\nHost: t\r\nConnection: close\r\n" + headers + "\r\n"));
    }

    private static List<ByteBuffer> send(String line, String type, List<ByteBuffer> body) {
        List<ByteBuffer> request = new ArrayList<>(body);
        request.addFirst(ascii(line + " HTTP/1.1\r\nHost: t\r\nConnection: close\r\nContent-Type: " + type + "\r\nContent-Length: "
                + body.stream().mapToInt(ByteBuffer::remaining).sum() + "\r\n\r\n"));
        return request;
    }

    private static ByteBuffer ascii(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII));
    }
}
