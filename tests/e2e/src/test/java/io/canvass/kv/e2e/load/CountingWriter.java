package io.canvass.kv.e2e.load;

import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.e2e.harness.Client;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.Keys;

/**
 * Increments one key with conditional writes. As the key's only writer, it detects lost writes, duplicate writes and
 * stale reads.
 */
final class CountingWriter implements Writer {
    private final String key;
    private final List<String> violations = new ArrayList<>();
    /** The last confirmed value, or -1 before the key is created. */
    private long value = -1;

    private String etag = "";
    /** Whether an attempt to write the next value had an unknown outcome. */
    private boolean nextMayBeThere;

    CountingWriter(String key) {
        this.key = key;
    }

    @Override
    public boolean step(Client client) {
        while (client.goesOn()) {
            Http.Reply reply = value < 0
                    ? client.put(key, "0", "If-None-Match", "*")
                    : client.put(key, Long.toString(value + 1), "If-Match", etag);
            switch (reply.outcome()) {
                case ACKNOWLEDGED -> {
                    advance(value + 1, reply.etag());
                    return true;
                }
                case PRECONDITION_FAILED -> {
                    if (lookUp(client)) {
                        return true;
                    }
                }
                case UNKNOWN -> nextMayBeThere = true;
                case NOT_APPLIED -> {
                    // Retry on another node.
                }
            }
        }
        return false;
    }

    @Override
    public List<String> violations(Keys keys) {
        List<String> all = new ArrayList<>(violations);
        if (value >= 0) {
            Http.Reply reply = keys.read(key);
            long found = Long.parseLong(reply.body());
            if (found != value && !(nextMayBeThere && found == value + 1)) {
                all.add(key + " was counted up to " + value + " but is " + found);
            }
            if (reply.version() != found + 1) {
                all.add(key + " was written " + (found + 1) + " times and has version " + reply.version());
            }
        }
        return all;
    }

    /** After a failed precondition, checks that an attempt with an unknown outcome wrote the next value. */
    private boolean lookUp(Client client) {
        Http.Reply reply = client.get(key);
        if (!reply.isSuccess()) {
            return false;
        }
        long found = Long.parseLong(reply.body());
        if (found != value + 1 || !nextMayBeThere) {
            violations.add(key + " was read as " + found + " behind " + value + (nextMayBeThere ? " or one more" : ""));
        }
        advance(found, reply.etag());
        return true;
    }

    private void advance(long newValue, String newEtag) {
        value = newValue;
        etag = newEtag;
        // Earlier attempts can no longer succeed, because their ETag is outdated.
        nextMayBeThere = false;
    }
}
