package io.canvass.kv.overload;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.canvass.kv.api.Wire;
import io.canvass.kv.overload.Attempt.Kind;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.WatchCreateRequest;
import io.canvass.proto.etcd.WatchRequest;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;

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
    private final String authorization;
    private long serial;

    /** Writes what the clients read and wait for. */
    Attempts(Wire http, String token) {
        authorization = "Bearer " + token;
        assertThat(http.put("/v1/kv/large", "v".repeat(LARGE_BYTES), "Authorization: " + authorization).status()).isEqualTo(201);
        polledTag = http.put("/v1/kv/polled", "x", "Authorization: " + authorization).header("ETag").orElseThrow();
        for (int i = 0; i < QUEUES; i++) {
            hold(http, "/v1/locks/q" + i, "owner");
            hold(http, "/v1/elections/q" + i, "candidate");
        }
    }

    private void hold(Wire http, String path, String field) {
        byte[] body = ("{\"" + field + "\":\"holder\",\"ttl\":\"24h\"}").getBytes(StandardCharsets.US_ASCII);
        assertThat(http.call("PUT", path, body, "Content-Type: " + JSON, "Authorization: " + authorization).status()).isIn(200, 201);
    }

    Attempt next(Kind kind, Random random) {
        String key = WRITTEN + (kind == Kind.SMALL_TRANSACTION || kind == Kind.ETCD_SMALL_VALUE ? "small/" : "large/") + serial++;
        // Most clients must be waiting, not pausing, to exceed the limits. A few leave soon, so that a short run serves some.
        int seconds = random.nextInt(4) == 0 ? 5 + random.nextInt(15) : 60 + random.nextInt(60);
        String wait = "?wait=" + seconds + "s";
        String queue = "q" + random.nextInt(QUEUES) + wait;
        List<String> keys = switch (kind) {
            case LARGE_VALUE, LARGE_TRANSACTION, SMALL_TRANSACTION, ETCD_LARGE_VALUE, ETCD_SMALL_VALUE -> List.of(key);
            case BATCH -> lineKeys(key);
            default -> List.of();
        };
        String watched = "watched/" + random.nextInt(WATCHED_PREFIXES) + "/";
        FullHttpRequest request = switch (kind) {
            case WATCH -> get("/v1/watch?prefix=" + watched);
            case UNREAD_WATCH -> get("/v1/watch?prefix=" + WRITTEN + "large/");
            case LONG_POLL -> get("/v1/kv/polled" + wait);
            case LOCK_WAIT -> send("PUT /v1/locks/" + queue, JSON, List.of(waiter("owner")));
            case ELECTION_WAIT -> send("PUT /v1/elections/" + queue, JSON, List.of(waiter("candidate")));
            case LARGE_VALUE -> send("PUT /v1/kv/" + key, "text/plain", List.of(FILLER.duplicate()));
            case LARGE_READ -> get("/v1/kv/large");
            case LARGE_TRANSACTION -> transaction(put(key, LARGE_BYTES));
            case SMALL_TRANSACTION -> transaction(put(key, 16));
            case LARGE_RESULT ->
                transaction(List.of(ascii(String.join(",", Collections.nCopies(READS_PER_RESULT, "{\"get\":{\"key\":\"large\"}}")))));
            case BATCH -> batch(keys);
            case ETCD_WATCH -> grpc("Watch/Watch", WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(watched + "k")))
                    .build());
            case ETCD_LARGE_VALUE -> etcdPut(key, LARGE_BYTES);
            case ETCD_SMALL_VALUE -> etcdPut(key, 16);
            case ETCD_LARGE_READ -> grpc("KV/Range", RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("large")).build());
            case SILENT, HALF_SENT -> get("/");
        };
        request.headers().set("authorization", authorization);
        if (kind == Kind.LONG_POLL) {
            request.headers().set("if-none-match", polledTag);
        }
        return new Attempt(kind, request, keys, kind.isEndless() ? Duration.ofSeconds(seconds) : ANSWER.plusSeconds(seconds));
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

    private static FullHttpRequest batch(List<String> keys) {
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

    private static FullHttpRequest transaction(List<ByteBuffer> operations) {
        List<ByteBuffer> body = new ArrayList<>(operations);
        body.addFirst(ascii("{\"then\":["));
        body.add(ascii("]}"));
        return send("POST /v1/txn", JSON, body);
    }

    private static FullHttpRequest etcdPut(String key, int bytes) {
        return grpc("KV/Put", PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(UnsafeByteOperations.unsafeWrap(FILLER.slice(0, bytes)))
                .build());
    }

    private static FullHttpRequest grpc(String method, Message message) {
        FullHttpRequest request = send("POST /etcdserverpb." + method, "application/grpc",
                List.of(ByteBuffer.allocate(5).putInt(1, message.getSerializedSize()), ByteBuffer.wrap(message.toByteArray())));
        request.headers().set("te", "trailers").remove("content-length");
        return request;
    }

    private static FullHttpRequest get(String target) {
        FullHttpRequest request = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, target);
        request.headers().set("host", "localhost");
        return request;
    }

    private static FullHttpRequest send(String line, String type, List<ByteBuffer> body) {
        String[] parts = line.split(" ", 2);
        FullHttpRequest request = get(parts[1]).setMethod(HttpMethod.valueOf(parts[0]))
                .replace(Unpooled.wrappedBuffer(body.size() + 1, body.toArray(ByteBuffer[]::new)));
        request.headers().set("content-type", type).setInt("content-length", request.content().readableBytes());
        return request;
    }

    private static ByteBuffer ascii(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII));
    }
}
