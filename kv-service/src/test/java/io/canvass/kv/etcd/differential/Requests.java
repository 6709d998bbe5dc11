package io.canvass.kv.etcd.differential;

import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.proto.etcd.Compare;
import io.canvass.proto.etcd.DeleteRangeRequest;
import io.canvass.proto.etcd.KeyValue;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.RequestOp;
import io.canvass.proto.etcd.TxnRequest;
import io.canvass.proto.etcd.WatchCreateRequest;

/** Random requests on a few keys, with revisions and values near those in the store. A few percent are invalid. */
final class Requests {
    static final List<Long> LEASES = List.of(1L, 2L, 255L, -5L, 0x694d_7c1b_2f00_0a01L, Long.MAX_VALUE, Long.MIN_VALUE);
    static final int MAX_REQUEST_BYTES = 3 << 19;

    private static final List<ByteString> KEYS = Stream.of(
                    "a", "a\0", "a\0\0", "a\0b", "a\1", "a/", "a/1", "a/2", "a/3", "a/\u00ff", "a0", "a\u00ff", "a\u00ff\u00ff", "b",
                    "b/1", "b/10", "b/2", "\0", "\0\0", "\0a", "\1", "\u007f", "\u0080", "\u00c3\u00a9", "\u00ff", "\u00ff\0",
                    "\u00ff\u00ff", "/", "\"\n", "many/", "vote/by-put")
            .map(Keys::of)
            .toList();
    private static final List<ByteString> VALUES = Stream.of("", "\0", "v", "v\0", "w", "\u0080", "\u00ff").map(Keys::of).toList();
    private static final int MAX_KEY_BYTES = 1024;
    private static final int MAX_OPERATIONS = 128;
    private static final int MAX_DEPTH = 3;

    private final Random random;
    private final History history;

    Requests(Random random, History history) {
        this.random = random;
        this.history = history;
    }

    RangeRequest range() {
        ByteString key = percent(20) ? Keys.ZERO : keyToRead();
        RangeRequest.Builder range = RangeRequest.newBuilder()
                .setKey(key)
                .setRangeEnd(percent(25) ? ByteString.EMPTY : end(key))
                .setSerializable(percent(50))
                .setKeysOnly(percent(15))
                .setCountOnly(percent(10))
                .setRevision(percent(35) ? revision() : 0)
                .setLimit(percent(50) ? 0 : percent(95) ? 1 + random.nextInt(6) : oneOf(List.of(-1L, 100L, Long.MAX_VALUE - 1)));
        if (percent(40)) {
            range.setSortOrderValue(percent(1) ? 3 : random.nextInt(3)).setSortTargetValue(percent(1) ? 5 : random.nextInt(5));
        }
        if (percent(25)) {
            range.setMinModRevision(bound(anyEntry().getModRevision()))
                    .setMaxModRevision(bound(anyEntry().getModRevision()))
                    .setMinCreateRevision(bound(anyEntry().getCreateRevision()))
                    .setMaxCreateRevision(bound(anyEntry().getCreateRevision()));
        }
        return range.build();
    }

    PutRequest put() {
        PutRequest.Builder put = PutRequest.newBuilder()
                .setKey(key())
                .setPrevKv(percent(40))
                .setIgnoreValue(percent(6))
                .setIgnoreLease(percent(6));
        if (!put.getIgnoreValue() || percent(10)) {
            put.setValue(value());
        }
        if (percent(put.getIgnoreLease() ? 10 : 20)) {
            put.setLease(oneOf(LEASES));
        }
        return put.build();
    }

    /** Above etcd's limit, and below the limit of its gRPC server. */
    PutRequest oversizedPut() {
        return put().toBuilder().setValue(ByteString.copyFrom(new byte[MAX_REQUEST_BYTES + 1 + random.nextInt(1000)])).build();
    }

    DeleteRangeRequest delete() {
        ByteString key = keyToRead();
        return DeleteRangeRequest.newBuilder()
                .setKey(key)
                .setRangeEnd(percent(65) ? ByteString.EMPTY : percent(70) ? Keys.prefixEnd(key) : end(key))
                .setPrevKv(percent(50))
                .build();
    }

    TxnRequest readingTxn() {
        return txn(0, () -> RequestOp.newBuilder().setRequestRange(range()).build());
    }

    TxnRequest writingTxn() {
        return txn(0, () -> {
            int draw = random.nextInt(100);
            RequestOp.Builder op = RequestOp.newBuilder();
            return (draw < 50 ? op.setRequestPut(put()) : draw < 70 ? op.setRequestDeleteRange(delete()) : op.setRequestRange(range()))
                    .build();
        });
    }

    /** Has about as many operations as etcd allows. */
    TxnRequest longTxn() {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = MAX_OPERATIONS - random.nextInt(3); i >= 0; i--) {
            txn.addSuccessBuilder().getRequestPutBuilder().setKey(Keys.of("many/" + i)).setValue(value());
        }
        return txn.build();
    }

    WatchCreateRequest watch() {
        ByteString key = percent(25) ? oneOf(List.of(Keys.ZERO, ByteString.EMPTY)) : keyToRead();
        WatchCreateRequest.Builder watch = WatchCreateRequest.newBuilder()
                .setKey(key)
                .setRangeEnd(percent(25) ? ByteString.EMPTY : end(key))
                .setStartRevision(percent(50) ? revision() : 0)
                .setPrevKv(percent(50))
                .setProgressNotify(percent(20))
                .setFragment(percent(20))
                .setWatchId(percent(30) ? oneOf(List.of(1L, 2L, 3L, -2L, Long.MAX_VALUE)) : 0);
        while (percent(25)) {
            watch.addFiltersValue(percent(5) ? 2 : random.nextInt(2));
        }
        return watch.build();
    }

    /** Mostly a revision that can be read, and otherwise one at or beyond a limit. */
    long revision() {
        long now = history.revision();
        long compacted = history.compacted();
        return percent(70)
                ? random.nextLong(compacted, now + 1)
                : oneOf(List.of(compacted - 1, compacted, compacted + 1, now, now, now + 1, now + 3, 1L, -1L, -2L, Long.MAX_VALUE));
    }

    ByteString value() {
        if (percent(40)) {
            return oneOf(VALUES);
        }
        byte[] value = new byte[random.nextInt(1000) == 0 ? 20_000 : 1 + random.nextInt(12)];
        random.nextBytes(value);
        return ByteString.copyFrom(value);
    }

    boolean percent(int chance) {
        return random.nextInt(100) < chance;
    }

    <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private TxnRequest txn(int depth, Supplier<RequestOp> operation) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = random.nextInt(3); i > 0; i--) {
            txn.addCompare(compare());
        }
        return txn.addAllSuccess(branch(depth, operation)).addAllFailure(branch(depth, operation)).build();
    }

    private List<RequestOp> branch(int depth, Supplier<RequestOp> operation) {
        return Stream.generate(() -> {
                    if (random.nextInt(500) == 0) {
                        return RequestOp.getDefaultInstance();
                    }
                    return depth < MAX_DEPTH && percent(15)
                            ? RequestOp.newBuilder().setRequestTxn(txn(depth + 1, operation)).build()
                            : operation.get();
                })
                .limit(random.nextInt(4))
                .toList();
    }

    private Compare compare() {
        ByteString key = keyToRead();
        KeyValue near = percent(80) ? history.entries().getOrDefault(key, KeyValue.getDefaultInstance()) : anyEntry();
        int target = percent(1) ? 5 : random.nextInt(5);
        Compare.Builder compare = Compare.newBuilder()
                .setKey(key)
                .setRangeEnd(percent(25) ? end(key) : ByteString.EMPTY)
                .setTargetValue(target)
                .setResultValue(percent(1) ? 4 : random.nextInt(4));
        long offset = percent(70) ? 0 : random.nextInt(3) - 1;
        // The operand may be missing, or belong to another target.
        switch (percent(5) ? random.nextInt(6) : target) {
            case Compare.CompareTarget.VERSION_VALUE -> compare.setVersion(near.getVersion() + offset);
            case Compare.CompareTarget.CREATE_VALUE -> compare.setCreateRevision(near.getCreateRevision() + offset);
            case Compare.CompareTarget.MOD_VALUE -> compare.setModRevision(near.getModRevision() + offset);
            case Compare.CompareTarget.VALUE_VALUE -> compare.setValue(percent(60) ? near.getValue() : value());
            case Compare.CompareTarget.LEASE_VALUE -> compare.setLease(percent(60) ? near.getLease() : oneOf(LEASES));
            default -> {}
        }
        return compare.build();
    }

    private ByteString key() {
        int draw = random.nextInt(400);
        if (draw < 4) {
            return draw < 2 ? ByteString.EMPTY : Keys.of("k".repeat(MAX_KEY_BYTES));
        }
        return draw < 120 && !history.entries().isEmpty() ? anyEntry().getKey() : oneOf(KEYS);
    }

    /** Only written keys have a limit. */
    private ByteString keyToRead() {
        return random.nextInt(300) == 0 ? Keys.of("k".repeat(2 * MAX_KEY_BYTES)) : key();
    }

    private ByteString end(ByteString key) {
        int draw = random.nextInt(100);
        return draw < 35 ? Keys.ZERO : draw < 60 ? Keys.prefixEnd(key) : draw < 63 ? key : keyToRead();
    }

    private long bound(long near) {
        return percent(60) ? 0 : percent(5) ? -1 : near + random.nextInt(3) - 1;
    }

    /** An empty entry if the store is empty. */
    private KeyValue anyEntry() {
        int count = history.entries().size();
        return count == 0
                ? KeyValue.getDefaultInstance()
                : history.entries().values().stream().skip(random.nextInt(count)).findFirst().orElseThrow();
    }
}
