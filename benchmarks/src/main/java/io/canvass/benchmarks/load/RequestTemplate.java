package io.canvass.benchmarks.load;

import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntSupplier;
import java.util.regex.Pattern;

/**
 * An encoded HTTP request with placeholders for its keys. Every key is {@code bench/} followed by
 * nine digits, so the next request is made by overwriting the digits. Values are overwritten too, because a server that
 * compresses its files would store one repeated value almost for free.
 */
final class RequestTemplate {
    static final String KEY_PREFIX = "bench/";
    static final int DIGITS = 9;
    /**
     * Placeholder for the key's nine digits, which take twelve characters in Base64. They can be encoded separately, because
     * the prefix length is a multiple of three bytes.
     */
    private static final String ETCD_PLACE = "AAAAAAAAAAAA";
    private static final String CANVASS_PLACE = "000000000";
    private static final byte[] BASE64 = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"
            .getBytes(StandardCharsets.US_ASCII);

    /** Each value is a slice of these letters, from a random position. */
    private static final byte[] LETTERS = value(2 << 20).getBytes(StandardCharsets.US_ASCII);

    private final LoadOptions.Kind kind;
    private final boolean page;
    private final byte[] bytes;
    private final int[] keyOffsets;
    private final int[] valueOffsets;
    /** How many characters at the start of each value are overwritten. This excludes Base64's padding. */
    private final int variedChars;

    private final byte[] digits = new byte[DIGITS];

    private RequestTemplate(LoadOptions options, String request, String place) {
        this.kind = options.kind();
        this.page = options.op() == LoadOptions.Op.PAGE;
        this.bytes = request.getBytes(StandardCharsets.US_ASCII);
        this.keyOffsets = offsets(request, KeyPlace.of(kind), place);
        boolean rawValue = kind == LoadOptions.Kind.CANVASS && options.batch() == 1 && options.op() != LoadOptions.Op.GET && !page;
        this.valueOffsets = offsets(request, rawValue ? "\r\n\r\n" : "\"value\":\"", "");
        int chars = kind == LoadOptions.Kind.ETCD ? options.payloadBytes() / 3 * 4 : options.payloadBytes();
        this.variedChars = Math.min(chars, LETTERS.length / 2);
    }

    private static int[] offsets(String request, String prefix, String place) {
        return Pattern.compile(prefix + place, Pattern.LITERAL)
                .matcher(request)
                .results()
                .mapToInt(found -> found.start() + prefix.length())
                .toArray();
    }

    static RequestTemplate of(LoadOptions options, URI target) {
        return switch (options.kind()) {
            case CANVASS -> new RequestTemplate(options, withToken(canvass(options, target), options.token()), CANVASS_PLACE);
            case ETCD -> new RequestTemplate(options, etcd(options, target), ETCD_PLACE);
            case GRPC -> throw new IllegalArgumentException("gRPC does not use HTTP/1.1");
        };
    }

    /** Whether the request reads a range, whose end follows from its first key. */
    boolean isPage() {
        return page;
    }

    /** Returns a new buffer that holds the whole request. */
    ByteBuffer newBuffer() {
        ByteBuffer buffer = ByteBuffer.allocateDirect(bytes.length);
        buffer.put(bytes).flip();
        return buffer;
    }

    /**
     * Writes these keys and new values into the request in the buffer, and rewinds the buffer for sending.
     *
     * @param first the first key
     * @param others supplies the remaining keys of a batch
     */
    void prepare(ByteBuffer buffer, int first, IntSupplier others) {
        buffer.clear();
        put(buffer, keyOffsets[0], first);
        for (int i = 1; i < keyOffsets.length; i++) {
            put(buffer, keyOffsets[i], page ? first + LoadOptions.PAGE_KEYS : others.getAsInt());
        }
        for (int offset : valueOffsets) {
            buffer.put(offset, LETTERS, ThreadLocalRandom.current().nextInt(LETTERS.length - variedChars), variedChars);
        }
    }

    private void put(ByteBuffer buffer, int offset, int key) {
        int rest = key;
        for (int i = DIGITS - 1; i >= 0; i--) {
            digits[i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        switch (kind) {
            case CANVASS, GRPC -> buffer.put(offset, digits);
            case ETCD -> putBase64(buffer, offset);
        }
    }

    private void putBase64(ByteBuffer buffer, int offset) {
        int at = offset;
        for (int i = 0; i < DIGITS; i += 3) {
            int group = digits[i] << 16 | digits[i + 1] << 8 | digits[i + 2];
            buffer.put(at++, BASE64[group >> 18]);
            buffer.put(at++, BASE64[group >> 12 & 63]);
            buffer.put(at++, BASE64[group >> 6 & 63]);
            buffer.put(at++, BASE64[group & 63]);
        }
    }

    private static String canvass(LoadOptions options, URI target) {
        if (options.batch() > 1) {
            return batch(options, target);
        }
        String path = "/v1/kv/" + KEY_PREFIX + CANVASS_PLACE;
        return switch (options.op()) {
            case GET -> "GET " + path + " HTTP/1.1\r\n" + host(target) + "\r\n";
            case PAGE -> {
                String key = KEY_PREFIX + CANVASS_PLACE;
                yield "GET /v1/kv?start=" + key + "&end=" + key + "&limit=" + LoadOptions.PAGE_KEYS + " HTTP/1.1\r\n" + host(target) + "\r\n";
            }
            case TXN, WATCH, KEEPALIVE -> throw new IllegalArgumentException(options.op() + " requires gRPC");
            case PUT, FILL ->
                "PUT " + path + " HTTP/1.1\r\n"
                        + host(target)
                        + "Content-Type: application/octet-stream\r\nContent-Length: "
                        + options.payloadBytes() + "\r\n\r\n" + value(options.payloadBytes());
        };
    }

    private static String withToken(String request, String token) {
        return token.isEmpty() ? request : request.replace("\r\nHost: ", "\r\nAuthorization: Bearer " + token + "\r\nHost: ");
    }

    private static String batch(LoadOptions options, URI target) {
        String line = "{\"put\":{\"key\":\"" + KEY_PREFIX + CANVASS_PLACE + "\",\"value\":\"" + value(options.payloadBytes()) + "\"}}\n";
        String body = line.repeat(options.batch());
        return "POST /v1/batch HTTP/1.1\r\n" + host(target)
                + "Content-Type: application/x-ndjson\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    private static String etcd(LoadOptions options, URI target) {
        String key = "\"key\":\"" + KeyPlace.of(LoadOptions.Kind.ETCD) + ETCD_PLACE + "\"";
        return switch (options.op()) {
            case GET -> post("/v3/kv/range", "{" + key + "}", target);
            case PAGE ->
                post("/v3/kv/range", "{" + key + "," + key.replace("\"key\"", "\"range_end\"") + ",\"limit\":" + LoadOptions.PAGE_KEYS + "}", target);
            case TXN, WATCH, KEEPALIVE -> throw new IllegalArgumentException(options.op() + " requires gRPC");
            case PUT, FILL -> {
                byte[] value = value(options.payloadBytes()).getBytes(StandardCharsets.US_ASCII);
                String base64 = Base64.getEncoder().encodeToString(value);
                yield post("/v3/kv/put", "{" + key + ",\"value\":\"" + base64 + "\"}", target);
            }
        };
    }

    private static String post(String path, String body, URI target) {
        return "POST " + path + " HTTP/1.1\r\n" + host(target) + "Content-Type: application/json\r\nContent-Length: "
                + body.length() + "\r\n\r\n" + body;
    }

    private static String host(URI target) {
        return "Host: " + target.getRawAuthority() + "\r\n";
    }

    /** Letters that differ from call to call. A value above 1 MiB may end in zero bytes. */
    static byte[] randomValue(int length) {
        int from = ThreadLocalRandom.current().nextInt(LETTERS.length / 2);
        return Arrays.copyOfRange(LETTERS, from, from + length);
    }

    /** Letters that do not compress well, the same in each run. */
    static String value(int length) {
        SplittableRandom random = new SplittableRandom(length);
        StringBuilder text = new StringBuilder(length);
        for (int i = 0; i < length; i++) {
            text.append((char) BASE64[random.nextInt(52)]);
        }
        return text.toString();
    }

    /** The encoded key prefix. */
    private static final class KeyPlace {
        private KeyPlace() {}

        static String of(LoadOptions.Kind kind) {
            return switch (kind) {
                case CANVASS, GRPC -> KEY_PREFIX;
                case ETCD -> Base64.getEncoder().encodeToString(KEY_PREFIX.getBytes(StandardCharsets.US_ASCII));
            };
        }
    }
}
