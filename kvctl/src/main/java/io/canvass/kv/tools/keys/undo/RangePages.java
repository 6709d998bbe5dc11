package io.canvass.kv.tools.keys.undo;

import java.net.HttpURLConnection;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.UnaryOperator;

import io.canvass.client.InternalCalls.Message;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ClusterClient.Answer;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Session;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.raft.core.Bytes;
import tools.jackson.databind.JsonNode;

/** Reads one key or prefix of the cluster at one revision, with one page in memory. Methods throw a {@link ToolException}. */
final class RangePages implements Iterator<StoredValue> {
    static final int MAX_URL_KEY_BYTES = 1024;

    private final Session session;
    private final KeySpan span;
    private final String path;
    private Iterator<StoredValue> items = Collections.emptyIterator();
    private String cursor = "";
    private long revision;

    private RangePages(Session session, KeySpan span, String options) {
        this.session = session;
        this.span = span;
        path = "/v1/kv?limit=" + Session.PAGE_ITEMS + "&" + range(span) + options;
        read(path);
    }

    static RangePages latest(Session session, KeySpan span) {
        return new RangePages(session, span, "");
    }

    static RangePages at(Session session, KeySpan span, long revision) {
        return new RangePages(session, span, "&revision=" + revision);
    }

    /** Like {@link #at}, but for a single key it also finds the version that a compaction has kept. */
    static Iterator<StoredValue> orKeptAt(Session session, KeySpan span, long revision) {
        if (span.isOnly() && span.start().size() <= MAX_URL_KEY_BYTES) {
            String target = "/v1/kv64/" + ApiJson.base64url(span.start().array()) + "?format=json&revision=" + revision;
            Answer answer = session.send(Message.get(target), UnaryOperator.identity());
            if (answer.status() == HttpURLConnection.HTTP_OK && answer.json().has("createRevision")) {
                return List.of(entry(answer.json())).iterator();
            }
        }
        return at(session, span, revision);
    }

    /** A key that is too long for a URL is found among the keys that begin like it. */
    private static String range(KeySpan span) {
        byte[] start = span.start().array();
        return span.isOnly() && start.length <= MAX_URL_KEY_BYTES
                ? "start64=" + ApiJson.base64url(start) + "&end64=" + ApiJson.base64url(KeySpan.after(start))
                : "prefix64=" + ApiJson.base64url(Arrays.copyOf(start, Math.min(start.length, MAX_URL_KEY_BYTES)));
    }

    long revision() {
        return revision;
    }

    @Override
    public boolean hasNext() {
        while (!items.hasNext() && !cursor.isEmpty()) {
            read(path + "&cursor=" + cursor);
        }
        return items.hasNext();
    }

    @Override
    public StoredValue next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return items.next();
    }

    private void read(String target) {
        Answer answer = session.send(Message.get(target), UnaryOperator.identity());
        if (answer.status() == HttpURLConnection.HTTP_GONE && answer.json().has("compactRevision")) {
            throw new ToolException(ExitStatus.REFUSED, "The history before revision " + answer.json().path("compactRevision")
                    + " is compacted. Nothing was changed. Use a later revision or --backup, or undo a single key"
                    + " to a revision that kvctl history lists.");
        }
        JsonNode page = ClusterClient.requireSuccess(answer).object();
        // Taking another response for an empty page would delete keys.
        if (!page.path("more").isBoolean()) {
            throw new ToolException(ExitStatus.UNAVAILABLE, "The response is not a page of keys. Nothing was changed.");
        }
        revision = page.path("revision").asLong();
        cursor = page.path("next").asString("");
        items = page.path("items").valueStream().map(RangePages::entry).filter(entry -> span.contains(entry.key())).iterator();
    }

    static StoredValue entry(JsonNode item) {
        return new StoredValue(
                Bytes.wrap(ApiJson.bytes(item, "key")),
                Bytes.wrap(ApiJson.bytes(item, "value")),
                item.path("createRevision").asLong(),
                item.path("revision").asLong(),
                item.path("version").asLong(),
                item.has("lease") ? Long.parseUnsignedLong(item.path("lease").asString(), 16) : 0);
    }
}
