package io.canvass.kv.tools.keys.transfer;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;

import io.canvass.client.CanvassException;
import io.canvass.client.InternalCalls.Body;
import io.canvass.client.InternalCalls.Message;
import io.canvass.client.InternalCalls.Response;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.Retries;
import io.canvass.kv.tools.cli.ToolException;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Passes on the keys of {@code GET /v1/export} without parsing them, which is several times faster than pages. It gives
 * up at any obstacle, and the caller then reads the rest in pages. Use an instance once.
 */
final class ExportStream {
    /** A longer line is an obstacle. */
    private static final int BUFFER_BYTES = 2 << 20;
    private static final int READ_BYTES = 256 << 10;
    private static final byte[] KEY = "{\"key".getBytes(UTF_8);
    private static final byte[] END = "{\"end\":true,".getBytes(UTF_8);

    private final ClusterClient node;
    private final long skippedKeys;
    private final Receiver receiver;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private final ByteArrayOutputStream batch = new ByteArrayOutputStream();
    private int filled;
    /** The first line counts as key 0. */
    private long keys = -1;
    private State state = State.READING;

    private enum State { READING, COMPLETE, BROKEN }

    interface Receiver {
        /** @param lines one whole line or more, each with a key */
        void accept(byte[] lines, long count) throws IOException;
    }

    /** @param skippedKeys the number of first keys that the receiver already has */
    ExportStream(ClusterClient node, long skippedKeys, Receiver receiver) {
        this.node = node;
        this.skippedKeys = skippedKeys;
        this.receiver = receiver;
    }

    /**
     * @return whether the receiver now has all keys
     * @throws IOException only from the receiver
     */
    boolean copy(String query, long revision) throws IOException {
        Response<Body> response;
        try {
            response = node.stream(Message.get("/v1/export" + query + "&revision=" + revision));
        } catch (CanvassException _) {
            return false;
        } catch (InterruptedException _) {
            throw Retries.interrupted();
        }
        byte[] first = ("{\"export\":1,\"revision\":" + revision + ",").getBytes(UTF_8);
        try (Body body = response.body()) {
            while (response.status() == 200 && state == State.READING && fill(body)) {
                passOn(first);
            }
        }
        return state == State.COMPLETE;
    }

    /** Returns false if nothing came. */
    private boolean fill(Body body) {
        body.restartTimeout();
        try {
            int read = body.read(buffer, filled, Math.min(READ_BYTES, buffer.length - filled));
            filled += read;
            return read > 0;
        } catch (IOException _) {
            return false;
        }
    }

    private void passOn(byte[] first) throws IOException {
        long before = Math.max(keys, skippedKeys);
        int start = 0;
        for (int end; state == State.READING && (end = lineEnd(start)) < filled; start = end + 1) {
            if (takesKey(start, end, first)) {
                add(start, end);
            }
        }
        filled -= start;
        System.arraycopy(buffer, start, buffer, 0, filled);
        if (keys > before) {
            receiver.accept(batch.toByteArray(), keys - before);
            batch.reset();
        }
    }

    private int lineEnd(int start) {
        int at = start;
        while (at < filled && buffer[at] != '\n') {
            at++;
        }
        return at;
    }

    /** Follows the stream by one line, and returns whether that is a key which the receiver lacks. */
    private boolean takesKey(int start, int end, byte[] first) {
        if (begins(start, end, keys < 0 ? first : KEY) && buffer[end - 1] == '}') {
            return ++keys > skippedKeys;
        }
        state = keys >= skippedKeys && begins(start, end, END) ? State.COMPLETE : State.BROKEN;
        if (state == State.COMPLETE && !text(start, end).endsWith("\"count\":" + keys + "}")) {
            throw new ToolException(ExitStatus.UNAVAILABLE, "The export from " + node.url() + " has lost or gained"
                    + " lines on its way. Discard the output, and try again.");
        }
        return false;
    }

    /** The node leaves the character DEL unescaped. */
    private void add(int start, int end) {
        batch.writeBytes(Printable.text(text(start, end)).getBytes(UTF_8));
        batch.write('\n');
    }

    private boolean begins(int start, int end, byte[] prefix) {
        return Arrays.equals(buffer, start, Math.min(end, start + prefix.length), prefix, 0, prefix.length);
    }

    private String text(int start, int end) {
        return new String(buffer, start, end - start, UTF_8);
    }
}
