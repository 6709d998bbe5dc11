package io.canvass.kv.etcd.differential;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import io.canvass.proto.etcd.Event;
import io.canvass.proto.etcd.WatchCancelRequest;
import io.canvass.proto.etcd.WatchCreateRequest;
import io.canvass.proto.etcd.WatchGrpc;
import io.canvass.proto.etcd.WatchProgressRequest;
import io.canvass.proto.etcd.WatchRequest;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The same watch stream on both servers. */
final class WatchPair {
    /** A watcher that both servers have created. */
    private final class Watcher {
        final WatchCreateRequest request;
        final long created = history.revision();
        final long start;
        final boolean compacted;

        Watcher(WatchCreateRequest request) {
            this.request = request;
            start = request.getStartRevision() == 0 ? created + 1 : request.getStartRevision();
            compacted = start < history.compacted();
        }

        /** The number of events up to the revision. The notice of a compacted start counts as one. */
        long due(long through) {
            long count = compacted ? 1 : 0;
            for (long revision = start; revision <= through && !compacted; revision++) {
                count += history.at(revision).stream().filter(this::wants).count();
            }
            return count;
        }

        private boolean wants(Event event) {
            ByteString key = request.getKey().isEmpty() ? Keys.ZERO : request.getKey();
            // A filter has the number of the type that it drops.
            return Keys.covers(key, request.getRangeEnd(), event.getKv().getKey())
                    && !request.getFiltersValueList().contains(event.getTypeValue());
        }
    }

    private final History history;
    private final WatchReader etcd;
    private final WatchReader canvass;
    private final Consumer<WatchRequest> toEtcd;
    private final Consumer<WatchRequest> toCanvass;
    private final Map<Long, Watcher> watchers = new TreeMap<>();

    private WatchPair(History history, Side etcd, Side.Replies ofEtcd, Side canvass, Side.Replies ofCanvass) {
        this.history = history;
        this.etcd = new WatchReader(etcd, ofEtcd, (_, _, _) -> {});
        this.canvass = new WatchReader(canvass, ofCanvass, (id, revision, received) -> {
            Answers.requireSame("Progress for watcher " + id, watcher(id).request.getProgressNotify(), true);
            requirePromise(id, revision, received);
        });
        toEtcd = request -> ((Side.Stream) ofEtcd).send(request);
        toCanvass = request -> ((Side.Stream) ofCanvass).send(request);
    }

    /** A gRPC stream without watchers. */
    static WatchPair overGrpc(History history, Side etcd, Side canvass) {
        return new WatchPair(history, etcd, etcd.open(WatchGrpc.getWatchMethod()), canvass, canvass.open(WatchGrpc.getWatchMethod()));
    }

    /** A stream that is half-closed after it has asked for one watcher, and so takes no further request. */
    static WatchPair ofOne(History history, Side etcd, Side canvass, Call call) {
        WatchPair pair = new WatchPair(history, etcd, etcd.start(call), canvass, canvass.start(call));
        pair.created(((WatchRequest) call.requests().getFirst()).getCreateRequest());
        return pair;
    }

    List<Long> ids() {
        return List.copyOf(watchers.keySet());
    }

    /** A compaction may cancel a watcher that still reads the past. Only a later event shows that it has caught up. */
    boolean mayLag(long id) {
        Watcher watcher = watcher(id);
        return !watcher.compacted && watcher.start <= watcher.created && watcher.due(history.revision()) == watcher.due(watcher.created);
    }

    void create(WatchCreateRequest create) {
        send(WatchRequest.newBuilder().setCreateRequest(create).build());
        created(create);
    }

    /** Requires {@link #compareEvents} before, because a server may drop the events that it has not sent yet. */
    void cancel(long id) {
        send(WatchRequest.newBuilder().setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id)).build());
        // An answer for an unknown ID would be taken for the answer to the next request.
        if (watchers.containsKey(id)) {
            Answers.requireSame("The answers to the cancellation of " + id + " differ", etcd.answer(), canvass.answer());
            compareEvents(id);
            watchers.remove(id);
            etcd.forget(id);
            canvass.forget(id);
        }
    }

    /** A server need not report progress without a watcher, or before a watcher's start. */
    boolean hasProgress() {
        return watchers.values().stream().anyMatch(watcher -> !watcher.compacted)
                && watchers.values().stream().allMatch(watcher -> watcher.request.getStartRevision() <= history.revision());
    }

    /** Asks only Canvass, because etcd 3.4 answers at once, even before events that are due. */
    void requestProgress() {
        toCanvass.accept(WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()).build());
        ObjectNode expected = Json.NODES.objectNode().put("watch_id", "-1");
        expected.putObject("header")
                .put("cluster_id", "any")
                .put("member_id", "any")
                .put("raft_term", "any")
                .put("revision", Long.toString(history.revision()));
        Answers.requireSame("The answer to a progress request is wrong", expected, canvass.answer());
        watchers.keySet().forEach(id -> requirePromise(id, history.revision(), canvass.received(id)));
    }

    /** Waits for all events so far, and returns their number. */
    long compareEvents() {
        return watchers.keySet().stream().mapToLong(this::compareEvents).sum();
    }

    void close() {
        etcd.close();
        canvass.close();
    }

    private long compareEvents(long id) {
        long due = watcher(id).due(history.revision());
        try {
            List<JsonNode> expected = etcd.read(id, due);
            List<JsonNode> actual = canvass.read(id, due);
            for (int i = 0; i < Math.max(expected.size(), actual.size()); i++) {
                Answers.requireSame("Event " + i, i < expected.size() ? expected.get(i) : "none", i < actual.size() ? actual.get(i) : "none");
            }
            return expected.size();
        } catch (AssertionError e) {
            throw new AssertionError("The events of the watcher " + Json.of(watcher(id).request) + " differ. Of " + due + ", etcd sent "
                    + etcd.received(id) + " and Canvass " + canvass.received(id) + ". " + e.getMessage(), e);
        }
    }

    private void created(WatchCreateRequest create) {
        JsonNode answer = etcd.answer();
        Answers.requireSame("The answers to the creation of " + Json.of(create) + " differ", answer, canvass.answer());
        if (!WatchReader.body(answer).has("canceled")) {
            watchers.put(Json.number(WatchReader.body(answer).path("watch_id")), new Watcher(create));
        }
    }

    private void requirePromise(long id, long revision, long received) {
        String what = "The number of events up to the progress " + revision + " of the watcher " + Json.of(watcher(id).request);
        Answers.requireSame(what, watcher(id).due(revision), received);
    }

    private void send(WatchRequest request) {
        toEtcd.accept(request);
        toCanvass.accept(request);
    }

    private Watcher watcher(long id) {
        return Objects.requireNonNull(watchers.get(id));
    }
}
