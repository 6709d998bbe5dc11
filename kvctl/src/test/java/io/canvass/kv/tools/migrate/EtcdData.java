package io.canvass.kv.tools.migrate;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.canvass.proto.etcd.CompactionRequest;
import io.canvass.proto.etcd.DeleteRangeRequest;
import io.canvass.proto.etcd.Event;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.KeyValue;
import io.canvass.proto.etcd.LeaseGrantRequest;
import io.canvass.proto.etcd.LeaseGrpc;
import io.canvass.proto.etcd.LeaseLeasesRequest;
import io.canvass.proto.etcd.LeaseRevokeRequest;
import io.canvass.proto.etcd.LeaseStatus;
import io.canvass.proto.etcd.LeaseTimeToLiveRequest;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.RequestOp;
import io.canvass.proto.etcd.TxnRequest;
import io.canvass.proto.etcd.WatchCreateRequest;
import io.canvass.proto.etcd.WatchGrpc;
import io.canvass.proto.etcd.WatchRequest;
import io.canvass.proto.etcd.WatchResponse;
import io.grpc.Channel;
import io.grpc.stub.BlockingClientCall;

import static com.google.protobuf.ByteString.copyFromUtf8;

/** Reads and writes through etcd's API. */
public final class EtcdData {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final KVGrpc.KVBlockingStub kv;
    private final LeaseGrpc.LeaseBlockingStub leases;
    private final WatchGrpc.WatchBlockingV2Stub watches;

    public EtcdData(Channel channel) {
        kv = KVGrpc.newBlockingStub(channel);
        leases = LeaseGrpc.newBlockingStub(channel);
        watches = WatchGrpc.newBlockingV2Stub(channel);
    }

    public void clear() {
        ttls().keySet().forEach(this::revoke);
        kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).build());
    }

    public void put(String key, String value, long lease) {
        kv.put(putOf(key, value, lease));
    }

    private static PutRequest putOf(String key, String value, long lease) {
        return PutRequest.newBuilder().setKey(copyFromUtf8(key)).setValue(copyFromUtf8(value)).setLease(lease).build();
    }

    /** Writes numbered keys, a hundred in each transaction. */
    public void fill(String prefix, int keys, int valueBytes) {
        for (int from = 0; from < keys; from += 100) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            IntStream.range(from, Math.min(keys, from + 100))
                    .forEach(i -> txn.addSuccess(RequestOp.newBuilder().setRequestPut(putOf(prefix + i, "v".repeat(valueBytes), 0))));
            kv.txn(txn.build());
        }
    }

    public void deletePrefix(String prefix) {
        kv.deleteRange(deleteOf(prefix));
    }

    private static DeleteRangeRequest deleteOf(String prefix) {
        return DeleteRangeRequest.newBuilder().setKey(copyFromUtf8(prefix)).setRangeEnd(copyFromUtf8(prefix + "~")).build();
    }

    public long grant(long id, long seconds) {
        return leases.leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds).build()).getID();
    }

    public void revoke(long id) {
        leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
    }

    /** Makes a new revision, and compacts all earlier ones. */
    public void compact() {
        put("compacted", "1", 0);
        kv.compact(CompactionRequest.newBuilder().setRevision(revision()).build());
    }

    /** @param held the leases that earlier calls have granted and not revoked */
    public void writeAtRandom(Random random, List<Long> held) {
        String key = "r/" + random.nextInt(40);
        long lease = held.isEmpty() || random.nextBoolean() ? 0 : held.get(random.nextInt(held.size()));
        switch (random.nextInt(10)) {
            case 0 -> held.add(grant(0, 600 + random.nextInt(100)));
            case 1 -> {
                if (held.remove(Long.valueOf(lease))) {
                    revoke(lease);
                }
            }
            case 2 -> deletePrefix("r/" + random.nextInt(5));
            case 3, 4 -> kv.txn(TxnRequest.newBuilder()
                    .addSuccess(RequestOp.newBuilder().setRequestPut(putOf("t/" + random.nextInt(9), key, lease)))
                    .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(deleteOf(key)))
                    .addSuccess(RequestOp.newBuilder().setRequestPut(putOf("a/" + random.nextInt(9), key, 0)))
                    .build());
            default -> put(key, "v" + random.nextInt(), lease);
        }
    }

    public long revision() {
        return kv.range(RangeRequest.newBuilder().setKey(ZERO).build()).getHeader().getRevision();
    }

    public List<KeyValue> keysAt(long revision) {
        return kv.range(RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).setRevision(revision).build()).getKvsList();
    }

    /** All events up to the current revision, with previous values. */
    public List<Event> eventsFrom(long first) throws Exception {
        long last = revision();
        BlockingClientCall<WatchRequest, WatchResponse> watch = watches.withDeadlineAfter(Duration.ofMinutes(1)).watch();
        try {
            watch.write(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).setStartRevision(first).setPrevKv(true))
                    .build());
            List<Event> events = new ArrayList<>();
            while (events.isEmpty() || events.getLast().getKv().getModRevision() < last) {
                WatchResponse response = watch.read();
                if (response.getCanceled()) {
                    throw new IllegalStateException("Compacted at " + response.getCompactRevision());
                }
                events.addAll(response.getEventsList());
            }
            return events;
        } finally {
            watch.cancel("Done", null);
        }
    }

    /** The granted TTL of each lease, in seconds. */
    public Map<Long, Long> ttls() {
        return leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList().stream()
                .collect(Collectors.toMap(LeaseStatus::getID, lease ->
                        leases.leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease.getID()).build()).getGrantedTTL()));
    }
}
