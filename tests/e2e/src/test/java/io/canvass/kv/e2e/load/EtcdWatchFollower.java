package io.canvass.kv.e2e.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.e2e.harness.EtcdConnection;
import io.canvass.kv.e2e.harness.Pace;
import io.canvass.kv.e2e.harness.Threads;
import io.canvass.proto.etcd.Event;
import io.canvass.proto.etcd.KeyValue;
import io.canvass.proto.etcd.WatchCreateRequest;
import io.canvass.proto.etcd.WatchGrpc;
import io.canvass.proto.etcd.WatchProgressRequest;
import io.canvass.proto.etcd.WatchRequest;
import io.canvass.proto.etcd.WatchResponse;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Watches a prefix over the etcd API from revision 1, and keeps asking for progress, as kube-apiserver does. After a failure, and
 * every few seconds, it resumes on a random node after the last event or progress. So early progress either precedes an event of
 * its revision, or makes the watcher miss one.
 */
final class EtcdWatchFollower implements AutoCloseable {
    private static final Duration CATCH_UP_LIMIT = Duration.ofMinutes(5);
    private static final int LONGEST_STAY_MILLIS = 10_000;
    private static final int PROGRESS_MILLIS = 200;
    private static final int RESTING_PROGRESS_MILLIS = 2000;
    private static final WatchRequest PROGRESS =
            WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()).build();

    private record Change(long revision, String type, ByteString key, ByteString value) {}

    private final List<EtcdConnection> nodes;
    private final String prefix;
    private final Random random;
    private final Pace pace;
    private final Threads threads = new Threads();
    private final List<Change> seen = new ArrayList<>();
    private final Map<ByteString, KeyValue> entries = new HashMap<>();
    private long streams;
    private long progresses;
    /** Everything up to this revision has arrived. */
    private volatile long position;
    private volatile boolean closed;

    /**
     * Starts to watch.
     *
     * @param prefix empty, or ends with a slash
     */
    EtcdWatchFollower(List<EtcdConnection> nodes, String prefix, Random random, Pace pace) {
        this.nodes = List.copyOf(nodes);
        this.prefix = prefix;
        this.random = random;
        this.pace = pace;
        threads.start("etcd-watcher", this::run);
    }

    String prefix() {
        return prefix;
    }

    /**
     * Stops watching at the revision.
     *
     * @param history the events of a new stream of {@code /v1/watch} up to the revision
     */
    void verify(long last, List<String> history) {
        await("the etcd watcher of '" + prefix + "' at revision " + last).atMost(CATCH_UP_LIMIT).until(() -> closed || position >= last);
        close();
        threads.assertEndedNormally();
        System.out.println("The etcd watcher of '" + prefix + "' got " + seen.size() + " events and " + progresses
                + " progress responses on " + streams + " streams");
        assertThat(seen.stream().filter(change -> change.revision() <= last).toList())
                .as("the events of the etcd watcher of '%s'", prefix)
                .isEqualTo(history.stream().flatMap(EtcdWatchFollower::changes).toList());
        assertThat(streams).as("streams").isGreaterThan(1);
        assertThat(progresses).as("progress responses").isPositive();
    }

    @Override
    public void close() {
        closed = true;
        threads.join();
    }

    private void run() {
        try {
            while (!closed) {
                follow(nodes.get(random.nextInt(nodes.size())));
                Thread.sleep(random.nextInt(progressMillis()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            closed = true;
        }
    }

    private void follow(EtcdConnection node) throws InterruptedException {
        BlockingClientCall<WatchRequest, WatchResponse> call = WatchGrpc.newBlockingV2Stub(node.channel())
                .withDeadlineAfter(Duration.ofMillis(1 + random.nextInt(LONGEST_STAY_MILLIS)))
                .watch();
        try {
            call.write(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(prefix))
                            .setRangeEnd(ByteString.copyFromUtf8(prefix.isEmpty() ? "\0" : prefix.replaceFirst("/$", "0")))
                            .setStartRevision(position + 1)
                            .setPrevKv(true)
                            .setProgressNotify(true))
                    .build());
            while (!closed && call.write(PROGRESS) && readFor(call, random.nextInt(2 * progressMillis()), node)) {
                // Asks for progress again.
            }
        } catch (StatusException e) {
            // The node has failed, or the stay is over.
        } finally {
            call.cancel("resumes elsewhere", null);
        }
    }

    /** Progress can overtake events only while clients write. */
    private int progressMillis() {
        return pace.isResting() ? RESTING_PROGRESS_MILLIS : PROGRESS_MILLIS;
    }

    /** Returns whether the watcher continues. */
    private boolean readFor(BlockingClientCall<WatchRequest, WatchResponse> call, long millis, EtcdConnection node)
            throws InterruptedException, StatusException {
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        try {
            while (endNanos - System.nanoTime() > 0) {
                WatchResponse response = call.read(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                assertThat(response).as("the %s has ended a watch with OK", node).isNotNull();
                // A restarted node may not know the token until it has caught up.
                if (response.getCancelReason().endsWith("invalid auth token")) {
                    return false;
                }
                take(response, node);
            }
        } catch (TimeoutException e) {
            // Nothing more has arrived.
        }
        return true;
    }

    private void take(WatchResponse response, EtcdConnection node) {
        assertThat(response.getCanceled()).as("after %d, the %s sent %s", position, node, response).isFalse();
        if (response.getCreated()) {
            streams++;
        } else if (response.getEventsCount() == 0) {
            assertThat(response.getHeader().getRevision()).as("progress of the %s", node).isPositive().isGreaterThanOrEqualTo(position);
            position = response.getHeader().getRevision();
            progresses++;
        } else {
            assertThat(response.getEvents(0).getKv().getModRevision()).as("an event of the %s", node).isGreaterThan(position);
            response.getEventsList().forEach(this::take);
            position = seen.getLast().revision();
        }
    }

    private void take(Event event) {
        KeyValue entry = event.getKv();
        boolean put = event.getType() == Event.EventType.PUT;
        assertThat(event.getPrevKv()).as("prev_kv of %s", entry).isEqualTo(entries.getOrDefault(entry.getKey(), KeyValue.getDefaultInstance()));
        entries.put(entry.getKey(), put ? entry : KeyValue.getDefaultInstance());
        seen.add(new Change(entry.getModRevision(), put ? "put" : "delete", entry.getKey(), entry.getValue()));
    }

    private static Stream<Change> changes(String data) {
        JsonNode event = JsonMapper.shared().readTree(data);
        return event.required("changes").valueStream().map(change -> new Change(
                event.required("revision").asLong(), change.required("type").asString(), bytes(change, "key"), bytes(change, "value")));
    }

    private static ByteString bytes(JsonNode change, String field) {
        return change.has(field + "64")
                ? ByteString.copyFrom(Base64.getUrlDecoder().decode(change.get(field + "64").asString()))
                : ByteString.copyFromUtf8(change.path(field).asString(""));
    }
}
