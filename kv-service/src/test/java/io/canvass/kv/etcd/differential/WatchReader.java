package io.canvass.kv.etcd.differential;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads one watch stream of one server, and gives each event its own response, because servers may batch them differently. */
final class WatchReader {
    private static final long ALL_WATCHERS = -1;

    /** Checks a watcher's periodic progress, whose timing differs between servers. */
    interface ProgressCheck {
        /** @param received the number of events that came before the progress */
        void check(long id, long revision, long received);
    }

    private static final class Watcher {
        final List<JsonNode> unread = new ArrayList<>();
        long received;
        long lastRevision;
    }

    private final Side side;
    private final Side.Replies replies;
    private final ProgressCheck progress;
    private final Map<Long, Watcher> watchers = new HashMap<>();

    WatchReader(Side side, Side.Replies replies, ProgressCheck progress) {
        this.side = side;
        this.replies = replies;
        this.progress = progress;
    }

    /** The response without the gateway's wrapper. */
    static JsonNode body(JsonNode reply) {
        return reply.has("result") ? reply.get("result") : reply;
    }

    /** Reads up to the answer to the last request. */
    JsonNode answer() {
        JsonNode reply = replies.next();
        while (isKept(reply)) {
            reply = replies.next();
        }
        if (body(reply).has("created") && !body(reply).has("canceled")) {
            watchers.put(Json.number(body(reply).path("watch_id")), new Watcher());
        }
        return Answers.withoutIdentity(reply);
    }

    /** Waits until the watcher has received so many events in all, and returns those that were not returned before. */
    List<JsonNode> read(long id, long count) {
        Watcher watcher = watcher(id);
        while (watcher.received < count) {
            JsonNode reply = replies.next();
            require(isKept(reply), "an answer to no request", reply);
        }
        List<JsonNode> read = List.copyOf(watcher.unread);
        watcher.unread.clear();
        return read;
    }

    long received(long id) {
        return watcher(id).received;
    }

    /** Any later response for this watcher is a failure. */
    void forget(long id) {
        watchers.remove(id);
    }

    void close() {
        replies.cancel();
    }

    /** Returns false for the answer to a request. */
    private boolean isKept(JsonNode reply) {
        JsonNode body = body(reply);
        long id = Json.number(body.path("watch_id"));
        if (!body.has("header") || id == ALL_WATCHERS || body.has("created") || (body.has("canceled") && !body.has("compact_revision"))) {
            return false;
        }
        require(watchers.containsKey(id), "a response for no watcher", reply);
        Watcher watcher = watcher(id);
        long revision = Json.number(body.path("header").path("revision"));
        if (body.has("canceled")) {
            watcher.unread.add(Answers.withoutIdentity(reply));
            watcher.received++;
        } else if (body.has("events")) {
            keepEvents(watcher, revision, reply);
        } else {
            require(revision >= watcher.lastRevision, "progress below an event", reply);
            progress.check(id, revision, watcher.received);
        }
        return true;
    }

    private void keepEvents(Watcher watcher, long revision, JsonNode reply) {
        JsonNode events = body(reply).get("events");
        require(revisionOf(events.path(0)) > watcher.lastRevision, "a revision in two responses", reply);
        watcher.lastRevision = revisionOf(events.path(events.size() - 1));
        require(revision >= watcher.lastRevision, "a header below its events", reply);
        ObjectNode body = (ObjectNode) body(Answers.withoutIdentity(reply));
        body.remove("events");
        ((ObjectNode) body.get("header")).remove("revision");
        events.forEach(event -> watcher.unread.add(Json.NODES.arrayNode().add(reply).add(event)));
        watcher.received += events.size();
    }

    private static long revisionOf(JsonNode event) {
        return Json.number(event.path("kv").path("mod_revision"));
    }

    private Watcher watcher(long id) {
        return Objects.requireNonNull(watchers.get(id));
    }

    private void require(boolean condition, String otherwise, JsonNode reply) {
        if (!condition) {
            throw new AssertionError(side + " sent " + otherwise + ": " + Call.shortened(reply));
        }
    }
}
