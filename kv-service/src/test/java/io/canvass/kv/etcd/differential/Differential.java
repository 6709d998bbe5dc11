package io.canvass.kv.etcd.differential;

import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.canvass.proto.etcd.CampaignRequest;
import io.canvass.proto.etcd.CompactionRequest;
import io.canvass.proto.etcd.ElectionGrpc;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.KeyValue;
import io.canvass.proto.etcd.LeaderKey;
import io.canvass.proto.etcd.LeaderRequest;
import io.canvass.proto.etcd.LeaseGrantRequest;
import io.canvass.proto.etcd.LeaseGrpc;
import io.canvass.proto.etcd.LeaseKeepAliveRequest;
import io.canvass.proto.etcd.LeaseLeasesRequest;
import io.canvass.proto.etcd.LeaseRevokeRequest;
import io.canvass.proto.etcd.LeaseTimeToLiveRequest;
import io.canvass.proto.etcd.LockGrpc;
import io.canvass.proto.etcd.LockRequest;
import io.canvass.proto.etcd.ProclaimRequest;
import io.canvass.proto.etcd.ResignRequest;
import io.canvass.proto.etcd.UnlockRequest;
import io.canvass.proto.etcd.WatchCreateRequest;
import io.canvass.proto.etcd.WatchGrpc;
import io.canvass.proto.etcd.WatchRequest;
import io.grpc.MethodDescriptor;
import tools.jackson.databind.JsonNode;

/**
 * One run of random calls. A step is one change, followed by several reads at once. A round of steps ends with the comparison of
 * all watchers' events, and may then cancel watchers and compact. The seed determines the calls, except for their first revision.
 */
public final class Differential implements AutoCloseable {
    private static final int STEPS_PER_ROUND = 60;
    private static final int REPORTED_CALLS = 20_000;
    private static final int JSON_PERCENT = 12;
    private static final int MAX_SHARED_WATCHERS = 8;
    private static final int MAX_SINGLE_WATCHERS = 2;
    private static final long MAX_TTL_SECONDS = 9_000_000_000L;
    /** No lease of a run expires. */
    private static final long LONG_TTL_SECONDS = 86_400;
    /** Elections and locks share the name {@code vote} with each other, and with a key that is put. */
    private static final List<ByteString> NAMES = List.of(Keys.of("vote"), Keys.of("lock"), Keys.of("c\0\u00ff"));

    private final long seed;
    private final Random random;
    private final Pair pair;
    private final History history;
    private final Requests requests;
    private final KnownDifferences known;
    private final List<WatchPair> singles = new ArrayList<>();
    private WatchPair shared;
    private long events;
    private long skipped;

    /**
     * Deletes all keys and leases of both servers.
     *
     * @param fault may change each reply of Canvass, to show that the test notices
     */
    public Differential(int etcdPort, int canvassPort, long seed, Consumer<JsonNode> fault) {
        this.seed = seed;
        random = new Random(seed);
        pair = new Pair(new Side("etcd", etcdPort, _ -> {}), new Side("Canvass", canvassPort, fault));
        history = pair.history;
        requests = new Requests(random, history);
        known = new KnownDifferences(history);
        shared = WatchPair.overGrpc(history, pair.etcd, pair.canvass);
    }

    /** @throws AssertionError at the first difference, with the seed and the call */
    public void run(long calls, int readsPerChange) {
        try {
            while (pair.calls() < calls) {
                long before = pair.calls();
                for (int i = 0; i < STEPS_PER_ROUND; i++) {
                    pair.read(Stream.generate(this::read).limit(random.nextInt(2 * readsPerChange + 1)).toList());
                    change();
                }
                endRound();
                if (pair.calls() / REPORTED_CALLS > before / REPORTED_CALLS) {
                    System.out.println(LocalTime.now(ZoneOffset.UTC) + " " + pair.calls() + " calls are the same");
                }
            }
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("With -Dcanvass.seed=" + seed + ", after " + pair.calls() + " calls, at revision "
                    + history.revision() + ", compacted to " + history.compacted() + ": " + e.getMessage(), e);
        }
    }

    /** The number of events that were compared. */
    public long events() {
        return events;
    }

    /** Each gRPC code and text that both servers have returned. */
    public Set<String> errors() {
        return pair.errors().keySet();
    }

    @Override
    public String toString() {
        return pair + "\n" + events + " events compared; " + skipped + " requests not sent because of known differences";
    }

    @Override
    public void close() {
        pair.etcd.close();
        pair.canvass.close();
    }

    private Call read() {
        int draw = random.nextInt(1000);
        if (draw < 760) {
            return call(KVGrpc.getRangeMethod(), comparable(requests::range));
        } else if (draw < 940) {
            return call(KVGrpc.getTxnMethod(), comparable(requests::readingTxn));
        } else if (draw < 965) {
            return call(LeaseGrpc.getLeaseTimeToLiveMethod(),
                    LeaseTimeToLiveRequest.newBuilder().setID(leaseOrNone()).setKeys(requests.percent(70)).build());
        } else if (draw < 975) {
            return call(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance());
        } else if (draw < 985) {
            Message[] renewals = Stream.generate(() -> LeaseKeepAliveRequest.newBuilder().setID(leaseOrNone()).build())
                    .limit(1 + random.nextInt(3))
                    .toArray(Message[]::new);
            // etcd's gateway stops reading the request when it begins to answer.
            return renewals.length == 1
                    ? call(LeaseGrpc.getLeaseKeepAliveMethod(), renewals[0])
                    : Call.grpc(LeaseGrpc.getLeaseKeepAliveMethod(), renewals);
        }
        return call(ElectionGrpc.getLeaderMethod(), LeaderRequest.newBuilder().setName(requests.oneOf(NAMES)).build());
    }

    private void change() {
        int draw = random.nextInt(1000);
        if (draw < 350) {
            write(KVGrpc.getPutMethod(), draw < 1 ? comparable(requests::oversizedPut) : requests.put());
        } else if (draw < 430) {
            write(KVGrpc.getDeleteRangeMethod(), requests.delete());
        } else if (draw < 750) {
            write(KVGrpc.getTxnMethod(), draw < 432 ? requests.longTxn() : comparable(requests::writingTxn));
        } else if (draw < 830) {
            changeLease();
        } else if (draw < 930) {
            changeLock(requests.oneOf(NAMES));
        } else {
            createWatcher(comparable(requests::watch));
        }
    }

    private void changeLease() {
        int draw = random.nextInt(100);
        LeaseGrantRequest.Builder grant = LeaseGrantRequest.newBuilder();
        if (draw < 60) {
            long ttl = requests.percent(5) ? MAX_TTL_SECONDS + 1 : LONG_TTL_SECONDS + random.nextInt(1000);
            write(LeaseGrpc.getLeaseGrantMethod(), grant.setID(requests.oneOf(Requests.LEASES)).setTTL(ttl).build());
        } else if (draw < 75) {
            grant.setID(requests.oneOf(List.of(0L, 77L))).setTTL(requests.oneOf(List.of(Long.MIN_VALUE, -1L, 0L, 1L, 2L, 3L, 60L)));
            pair.grantAndForget(call(LeaseGrpc.getLeaseGrantMethod(), grant.build()));
        } else {
            write(LeaseGrpc.getLeaseRevokeMethod(), LeaseRevokeRequest.newBuilder().setID(leaseOrNone()).build());
        }
    }

    /** Makes no call that would wait. */
    private void changeLock(ByteString name) {
        ByteString prefix = name.concat(Keys.of("/"));
        Optional<KeyValue> oldest = history.entries().subMap(prefix, Keys.prefixEnd(prefix)).values().stream()
                .min(Comparator.comparingLong(KeyValue::getCreateRevision));
        List<Long> free = Requests.LEASES.stream()
                .filter(lease -> oldest.isEmpty() || oldest.get().getKey().equals(prefix.concat(Keys.of(Long.toString(lease, 16)))))
                .toList();
        LeaderKey leader = LeaderKey.newBuilder()
                .setName(name)
                .setKey(oldest.map(KeyValue::getKey).orElse(requests.percent(80) ? prefix.concat(Keys.of("1")) : ByteString.EMPTY))
                .setRev(oldest.filter(_ -> requests.percent(80)).map(KeyValue::getCreateRevision).orElse(history.revision() + 1))
                .setLease(oldest.map(KeyValue::getLease).filter(lease -> lease != 0).orElse(requests.oneOf(Requests.LEASES)))
                .build();
        int draw = random.nextInt(free.isEmpty() ? 50 : 100);
        if (draw < 12) {
            write(LockGrpc.getUnlockMethod(), UnlockRequest.newBuilder().setKey(leader.getKey()).build());
        } else if (draw < 24) {
            write(ElectionGrpc.getResignMethod(), requests.percent(5)
                    ? ResignRequest.getDefaultInstance()
                    : ResignRequest.newBuilder().setLeader(leader).build());
        } else if (draw < 42) {
            write(ElectionGrpc.getProclaimMethod(), requests.percent(5)
                    ? ProclaimRequest.getDefaultInstance()
                    : ProclaimRequest.newBuilder().setLeader(leader).setValue(requests.value()).build());
        } else if (draw < 50) {
            oldest.ifPresent(_ -> observe(name));
        } else if (draw < 75) {
            write(LockGrpc.getLockMethod(), LockRequest.newBuilder().setName(name).setLease(requests.oneOf(free)).build());
        } else {
            write(ElectionGrpc.getCampaignMethod(),
                    CampaignRequest.newBuilder().setName(name).setLease(requests.oneOf(free)).setValue(requests.value()).build());
        }
    }

    /** Compares only the current leader, because etcd may skip a leader that changes quickly. */
    private void observe(ByteString name) {
        Call call = call(ElectionGrpc.getObserveMethod(), LeaderRequest.newBuilder().setName(name).build());
        Side.Replies expected = pair.etcd.start(call);
        Side.Replies actual = pair.canvass.start(call);
        pair.count(call);
        Answers.requireSame("The answers differ: " + call, Answers.withoutIdentity(expected.next()), Answers.withoutIdentity(actual.next()));
        expected.cancel();
        actual.cancel();
    }

    private void createWatcher(WatchCreateRequest create) {
        if (singles.size() < MAX_SINGLE_WATCHERS && requests.percent(30)) {
            WatchRequest request = WatchRequest.newBuilder().setCreateRequest(create).build();
            Call call = requests.percent(75)
                    ? Call.json(WatchGrpc.getWatchMethod(), request, random)
                    : Call.grpc(WatchGrpc.getWatchMethod(), request);
            pair.count(call);
            singles.add(WatchPair.ofOne(history, pair.etcd, pair.canvass, call));
        } else if (shared.ids().size() < MAX_SHARED_WATCHERS) {
            pair.count("Watch");
            shared.create(create);
        }
    }

    private void endRound() {
        if (shared.hasProgress()) {
            pair.count("WatchProgress");
            shared.requestProgress();
        }
        events += shared.compareEvents() + singles.stream().mapToLong(WatchPair::compareEvents).sum();
        boolean compacts = requests.percent(70);
        for (long id : shared.ids()) {
            if (requests.percent(35) || (compacts && shared.mayLag(id))) {
                cancel(id);
            }
        }
        // Mostly an unknown ID.
        cancel(4);
        for (WatchPair single : List.copyOf(singles)) {
            if (requests.percent(35) || (compacts && single.ids().stream().anyMatch(single::mayLag))) {
                single.close();
                singles.remove(single);
            }
        }
        // The IDs of a new stream begin at 0 again, where the chosen ones are.
        if (requests.percent(15)) {
            shared.close();
            shared = WatchPair.overGrpc(history, pair.etcd, pair.canvass);
        }
        if (compacts) {
            compact(requests.revision());
        }
    }

    private void cancel(long id) {
        pair.count("WatchCancel");
        shared.cancel(id);
    }

    private void compact(long revision) {
        CompactionRequest compaction = CompactionRequest.newBuilder().setRevision(revision).setPhysical(requests.percent(20)).build();
        if (write(KVGrpc.getCompactMethod(), compaction).has("header")) {
            history.compactedTo(revision);
        }
    }

    private JsonNode write(MethodDescriptor<?, ?> method, Message request) {
        return pair.write(call(method, request));
    }

    private Call call(MethodDescriptor<?, ?> method, Message request) {
        return requests.percent(JSON_PERCENT) ? Call.json(method, request, random) : Call.grpc(method, request);
    }

    private <T extends Message> T comparable(Supplier<T> source) {
        T request = source.get();
        while (known.affect(request)) {
            skipped++;
            request = source.get();
        }
        return request;
    }

    private long leaseOrNone() {
        return requests.percent(5) ? 0 : requests.oneOf(Requests.LEASES);
    }
}
