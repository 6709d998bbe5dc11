package io.canvass.kv.etcd.watch;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.ToLongFunction;

import com.google.protobuf.ByteString;
import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.node.watch.Delivery;
import io.canvass.kv.node.watch.Hubs;
import io.canvass.kv.node.watch.WatchHub;
import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvStore;
import io.canvass.proto.etcd.CompactionRequest;
import io.canvass.proto.etcd.DeleteRangeRequest;
import io.canvass.proto.etcd.Event;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.KeyValue;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.WatchCreateRequest.FilterType;
import io.canvass.proto.etcd.WatchRequest;
import io.canvass.proto.etcd.WatchResponse;
import io.canvass.raft.core.Bytes;
import io.grpc.Channel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.canvass.kv.etcd.watch.WatchClient.PROGRESS;
import static io.canvass.kv.etcd.watch.WatchClient.cancel;
import static io.canvass.kv.etcd.watch.WatchClient.creating;
import static io.canvass.kv.etcd.watch.WatchClient.key;
import static io.canvass.kv.etcd.watch.WatchClient.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** The Watch service of a real node, over gRPC. */
@Timeout(180)
@Tag("gate")
class WatchServiceTest {
    private final Channel channel = EtcdNode.shared().channel();
    private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
    private final String folder = UUID.randomUUID() + "/";
    private final String a = folder + "a";
    private final String b = folder + "b";
    private final String end = folder + "z";
    private final List<Long> written = new ArrayList<>();
    private final WatchClient client = new WatchClient(channel);

    @AfterEach
    void close() {
        client.close();
        delete(folder, end + "z");
    }

    private long put(String key, String value) {
        written.add(kv.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(ByteString.copyFromUtf8(value)).build())
                .getHeader().getRevision());
        return written.getLast();
    }

    private long delete(String start, String before) {
        written.add(kv.deleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(start)).setRangeEnd(ByteString.copyFromUtf8(before)).build())
                .getHeader().getRevision());
        return written.getLast();
    }

    /** Counts only this test's writes up to the revision, because the leases of other tests may expire in between. */
    private long number(long revision) {
        return written.stream().filter(own -> own <= revision).count();
    }

    private void compact(long revision) {
        kv.compact(CompactionRequest.newBuilder().setRevision(revision).build());
    }

    private String next() throws InterruptedException {
        return WatchClient.word(client.next(), this::number);
    }

    private String ask(WatchRequest request) throws InterruptedException {
        return WatchClient.word(client.ask(request), this::number);
    }

    @Test
    void idsCountFromZeroAndARefusalLeavesTheStreamOpen() throws Exception {
        assertThat(ask(creating(key(a).setWatchId(1)))).isEqualTo("1: created");
        assertThat(ask(creating(key(b)))).isEqualTo("0: created");
        assertThat(ask(creating(range(b, a)))).isEqualTo("-1: created canceled mvcc: watcher range is empty");
        assertThat(ask(creating(range(a, a)))).isEqualTo("-1: created canceled mvcc: watcher range is empty");
        assertThat(ask(creating(key(a).setWatchId(1))))
                .isEqualTo("-1: created canceled mvcc: duplicate watch ID provided on the WatchStream");
        assertThat(ask(creating(key(b)))).isEqualTo("2: created");
        assertThat(ask(creating(key(b).setWatchId(-7)))).isEqualTo("-7: created");
        assertThat(ask(cancel(0))).isEqualTo("0: canceled");
        client.send(cancel(0));
        client.send(cancel(99));
        client.send(WatchRequest.getDefaultInstance());
        assertThat(ask(creating(key(b)))).as("a cancelled ID is not assigned again").isEqualTo("3: created");
        put(a, "x");
        assertThat(next()).isEqualTo("1: 1=x");
    }

    @Test
    void aNegativeStartAndTheIdOfAllWatchersAreRefused() throws Exception {
        assertThat(ask(creating(key(a).setStartRevision(-1))))
                .isEqualTo("-1: created canceled etcdserver: mvcc: required revision has been compacted");
        assertThat(ask(creating(key(a).setWatchId(-1)))).startsWith("-1: created canceled canvass: The watch ID -1 is reserved");
    }

    @Test
    void eventsBeginAfterTheCreatedHeaderAndADeletionHasOnlyKeyAndRevision() throws Exception {
        put(a, "x");
        assertThat(number(client.ask(creating(range(a, end).setPrevKv(true))).getHeader().getRevision())).isEqualTo(1);
        put(b, "y");
        assertThat(next()).isEqualTo("0: 2=y");
        long revision = delete(a, end);
        WatchResponse deleted = client.next();

        assertThat(WatchClient.word(deleted, this::number)).isEqualTo("0: 3-<x 3-<y");
        assertThat(deleted.getHeader().getRevision()).isEqualTo(revision);
        assertThat(deleted.getEvents(0).getKv())
                .isEqualTo(KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(a)).setModRevision(revision).build());
    }

    @Test
    void aFilterSendsNoEmptyResponseAndPreviousValuesComeOnlyOnRequest() throws Exception {
        put(a, "x");
        client.ask(creating(key(a).addFilters(FilterType.NOPUT)));
        client.ask(creating(key(a).addFilters(FilterType.NODELETE).setPrevKv(true)));
        put(a, "y");
        assertThat(next()).isEqualTo("1: 2=y<x");
        delete(a, "");
        assertThat(next()).isEqualTo("0: 3-");
        assertThat(ask(PROGRESS)).isEqualTo("-1: progress 3");
    }

    @Test
    void anEmptyKeyIsTheZeroByteAndAZeroEndHasNoBound() throws Exception {
        client.ask(creating(key("")));
        put("\0", "x");
        assertThat(next()).isEqualTo("0: 1=x");
        delete("\0", "");
        assertThat(next()).isEqualTo("0: 2-");
        client.ask(creating(range(b, "\0").addFilters(FilterType.NODELETE)));
        put(a, "y");
        put(end, "z");
        assertThat(next()).isEqualTo("1: 4=z");
    }

    @Test
    void aCompactedStartIsCreatedAndThenCancelled() throws Exception {
        put(a, "x");
        compact(put(a, "y"));
        assertThat(ask(creating(key(a).setStartRevision(written.getFirst())))).isEqualTo("0: created");
        WatchResponse compacted = client.next();
        assertThat(WatchClient.word(compacted, this::number)).isEqualTo("0: canceled compacted 2");
        assertThat(compacted.getHeader().getRevision()).isZero();
        assertThat(ask(cancel(0))).isEqualTo("0: canceled");

        assertThat(ask(creating(key(a).setStartRevision(written.getLast()).setPrevKv(true)))).isEqualTo("1: created");
        assertThat(next()).isEqualTo("1: 2=y");
    }

    @Test
    void progressNeedsAWatcherAndCoversOtherKeysAndAFutureStartWaits() throws Exception {
        client.send(PROGRESS);
        long start = put(a, "x") + 3;
        assertThat(ask(creating(key(a).setStartRevision(start)))).isEqualTo("0: created");
        while (written.getLast() < start) {
            put(a, "y");
        }
        assertThat(next()).isEqualTo("0: " + written.size() + "=y");
        put(b, "z");
        assertThat(List.of(ask(PROGRESS), ask(PROGRESS))).containsOnly("-1: progress " + written.size());
    }

    @Test
    void watchersContinueAfterAHalfClose() throws Exception {
        client.ask(creating(key(a)));
        client.halfClose();
        for (int i = 1; i <= 3; i++) {
            put(a, "x");
            assertThat(next()).isEqualTo("0: " + i + "=x");
        }
    }

    @Test
    void onlyAWatcherWithFragmentGetsARevisionInParts() throws Exception {
        for (int i = 0; i < 5; i++) {
            put(a + i, "x".repeat(900_000));
        }
        long revision = delete(a, b);
        client.ask(creating(range(a, b).setPrevKv(true).setStartRevision(revision)));
        assertThat(client.next().getEventsCount()).isEqualTo(5);
        client.ask(creating(range(a, b).setPrevKv(true).setStartRevision(revision).setFragment(true)));

        assertThat(List.of(client.next(), client.next(), client.next()))
                .map(part -> part.getEventsCount() + " " + part.getFragment())
                .containsExactly("2 true", "2 true", "1 false");
    }

    @Test
    void aClientThatStallsMissesNothing() throws Exception {
        client.ask(creating(key(a)));
        for (int i = 0; i < 100; i++) {
            put(a, "x".repeat(100_000));
        }
        client.send(PROGRESS);
        List<Long> got = new ArrayList<>();
        for (WatchResponse response = client.next(); response.getWatchId() == 0; response = client.next()) {
            assertThat(response.getSerializedSize()).isLessThan(1_100_000);
            response.getEventsList().stream().map(Event::getKv).forEach(entry -> got.add(entry.getModRevision()));
        }
        assertThat(got).isEqualTo(written);
    }

    @Test
    void fiveThousandWatchersShareAStreamAndAreFreedWithIt() throws Exception {
        WatchHub hub = EtcdNode.shared().bean(WatchHub.class);
        int watchers = 5000;
        for (int i = 0; i < watchers; i++) {
            client.send(creating(key(a)));
        }
        for (int i = 0; i < watchers; i++) {
            assertThat(next()).isEqualTo(i + ": created");
        }
        put(a, "x");
        Set<Long> served = new HashSet<>();
        for (int i = 0; i < watchers; i++) {
            served.add(client.next().getWatchId());
        }
        assertThat(served).hasSize(watchers);
        assertThat(ask(PROGRESS)).isEqualTo("-1: progress 1");

        int open = hub.openCount();
        client.close();
        await().until(() -> hub.openCount() <= open - watchers / 10);
    }

    /** The smaller revision comes from the queue, and the larger exceeds all buffers. */
    @ParameterizedTest
    @ValueSource(ints = {5, 70})
    void aWatcherWithoutFragmentGetsALargeRevisionInOneResponseAndContinues(int megabytes) throws Exception {
        for (int i = 0; i < megabytes; i++) {
            put(a + i, "x".repeat(1_000_000));
        }
        client.ask(creating(range(a, b).setPrevKv(true)));
        delete(a, b);
        put(a, "next");

        WatchResponse response = client.next();
        assertThat(response.getFragment()).isFalse();
        assertThat(response.getEventsList().stream().map(event -> event.getPrevKv().getValue().size())).hasSize(megabytes).containsOnly(1_000_000);
        assertThat(next()).endsWith("=next");
    }

    private static List<String> sendPages(long maxBytes, int measured, int left) {
        Iterator<Integer> pages = List.of(measured, left).iterator();
        Delivery.Event event = new Delivery.Event(1, new Change.Delete(Bytes.ofUtf8("k"), Optional.empty()));
        Delivery.Large large = new Delivery.Large(
                Hubs.watcher(EtcdNode.shared().bean(WatchHub.class)), 1, sink -> Collections.nCopies(pages.next(), List.of(event)).forEach(sink));
        List<String> sent = new ArrayList<>();
        new LargeResponse(large, WatchResponse.getDefaultInstance()).send(maxBytes, response -> {
            response.forEachItem(response.outline(), _ -> sent.add("event"));
            sent.add(((WatchResponse) response.outline()).getFragment() ? "more" : "end");
        });
        return sent;
    }

    @Test
    void aRevisionThatExceedsAnyMessageIsSentInFragments() {
        assertThat(sendPages(22, 2, 2)).containsExactly("event", "event", "end");
        assertThat(sendPages(21, 2, 2)).containsExactly("event", "more", "event", "end");
    }

    @Test
    void aRevisionThatShrinksWhileItIsSentEndsTheStreamAsUnavailable() {
        assertThatThrownBy(() -> sendPages(22, 2, 1)).hasMessageStartingWith("UNAVAILABLE: canvass: Revision 1 was not sent.");
    }

    @Test
    void aQuietPrefixResumesAfterTheNodesOwnCompactionButNotAfterAClients() throws Exception {
        try (EtcdNode node = EtcdNode.start("--kv.history.max-revisions=100", "--kv.history.interval=100ms");
                WatchClient resumed = new WatchClient(node.channel())) {
            KVGrpc.KVBlockingStub own = KVGrpc.newBlockingStub(node.channel());
            ToLongFunction<String> put = key -> own.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build()).getHeader().getRevision();
            long from = put.applyAsLong(a) + 1;
            assertThat(Collections.nCopies(110, "other").stream().mapToLong(put).max()).hasValue(from + 109);
            await().until(() -> node.bean(KvStore.class).compactRevision() > from);
            long changed = put.applyAsLong(b);

            resumed.ask(creating(range(a, end).setStartRevision(from)));
            assertThat(resumed.next().getEventsList()).map(event -> event.getKv().getModRevision()).containsExactly(changed);
            own.compact(CompactionRequest.newBuilder().setRevision(changed - 1).build());
            resumed.ask(creating(range(a, end).setStartRevision(from)));
            assertThat(resumed.next().getCompactRevision()).isEqualTo(changed - 1);
        }
    }
}
