package io.canvass.kv.e2e.benchmark;

import java.time.Duration;
import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

import com.google.protobuf.ByteString;
import io.canvass.proto.etcd.Compare;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.KeyValue;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.PutResponse;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.RangeResponse;
import io.canvass.proto.etcd.RequestOp;
import io.canvass.proto.etcd.ResponseHeader;
import io.canvass.proto.etcd.TxnRequest;
import io.canvass.proto.etcd.TxnResponse;
import io.grpc.Channel;

import static org.assertj.core.api.Assertions.assertThat;

/** Reads and writes on etcd's gRPC API. No answer may be older than a write that was acknowledged before the call. */
final class KeyCalls {
    static final int LARGE_KEYS = 100;

    private static final int LARGE_BYTES = 64_000;
    private static final int TRANSACTION_KEYS = 4;
    private static final int FILL_BATCH = 100;
    private static final int FILL_CALLERS = 8;
    private static final int PAGE_KEYS = 500;
    private static final int MAX_PAGE_BYTES = 1 << 20;
    private static final Duration BULK_LIMIT = Duration.ofMinutes(1);
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final IntFunction<Channel> channels;
    private final long[] revisions = new long[Keys.COUNT];
    private final int[] checksums = new int[Keys.COUNT];
    private long newest;
    private int stored;

    /** @param channels gives the channel for a turn */
    KeyCalls(IntFunction<Channel> channels) {
        this.channels = channels;
    }

    /** One of the keys that are stored. */
    int anyKey() {
        return Keys.loadedAt(ThreadLocalRandom.current().nextInt(stored));
    }

    int missingKeys() {
        return Keys.COUNT - stored;
    }

    /** Adds this many keys, or all that are missing. The sample has the keys in a second. */
    Sample fill(Load load, int keys) throws InterruptedException {
        int from = stored;
        int to = from + Math.min(keys, missingKeys());
        int calls = Math.ceilDiv(to - from, FILL_BATCH);
        Sample rate = load.complete(calls, FILL_CALLERS, turn -> putBatch(turn, from + turn * FILL_BATCH, to)).rate();
        assertThat(rate.failed()).as("the failed transactions").isZero();
        stored = to;
        return new Sample(rate.value() * (to - from) / calls, rate.p99Millis(), 0);
    }

    /** Writes the keys of an import in transactions, which are all sent at once. */
    CompletableFuture<?> putFewest() {
        return CompletableFuture.allOf(IntStream.range(0, Keys.FEWEST / FILL_BATCH)
                .mapToObj(turn -> putBatch(turn, turn * FILL_BATCH, Keys.FEWEST))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Writes a few keys, on the condition that the first exists. */
    CompletableFuture<?> transaction(int turn) {
        int first = ThreadLocalRandom.current().nextInt(stored - TRANSACTION_KEYS);
        TxnRequest.Builder txn = TxnRequest.newBuilder().addCompare(Compare.newBuilder()
                .setKey(Keys.name(Keys.loadedAt(first)))
                .setTarget(Compare.CompareTarget.VERSION)
                .setResult(Compare.CompareResult.GREATER)
                .setVersion(0));
        return putAll(stub(turn), txn, IntStream.range(first, first + TRANSACTION_KEYS).map(Keys::loadedAt));
    }

    private CompletableFuture<?> putBatch(int turn, int first, int end) {
        return putAll(stub(turn), TxnRequest.newBuilder(),
                IntStream.range(first, Math.min(end, first + FILL_BATCH)).map(Keys::loadedAt));
    }

    private CompletableFuture<?> putAll(KVGrpc.KVStub node, TxnRequest.Builder txn, IntStream keys) {
        keys.forEach(key -> txn.addSuccessBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(Keys.name(key)).setValue(Keys.newValue(key))));
        CompletableFuture<TxnResponse> answer = Answer.of(node.withDeadlineAfter(BULK_LIMIT)::txn, txn.build());
        return answer.thenAccept(written -> {
            Tally.check(written.getSucceeded(), written);
            txn.getSuccessList().stream()
                    .map(RequestOp::getRequestPut)
                    .forEach(put -> acknowledged(Keys.of(put.getKey()), put.getValue(), written.getHeader()));
        });
    }

    CompletableFuture<PutResponse> putLarge(int turn) {
        ByteString key = largeKey(turn);
        return Answer.of(stub(turn)::put,
                PutRequest.newBuilder().setKey(key).setValue(Keys.newValue(key, LARGE_BYTES)).build());
    }

    CompletableFuture<?> getLarge(int turn) {
        ByteString key = largeKey(turn);
        CompletableFuture<RangeResponse> answer = Answer.of(stub(turn)::range, RangeRequest.newBuilder().setKey(key).build());
        return answer.thenAccept(found -> Tally.check(found.getKvsCount() == 1
                && found.getKvs(0).getValue().size() == LARGE_BYTES && found.getKvs(0).getValue().startsWith(key), key));
    }

    private static ByteString largeKey(int turn) {
        return ByteString.copyFromUtf8("large/" + (LARGE_KEYS + turn % LARGE_KEYS));
    }

    /** The first page of a list, which has a count. It begins at a stored key. */
    CompletableFuture<?> page(int turn) {
        ByteString from = Keys.name(anyKey());
        return page(stub(turn), from, PAGE_KEYS).thenAccept(page -> {
            Tally.check(page.getKvsCount() == Math.min(PAGE_KEYS, page.getCount()), page.getCount());
            Tally.check(page.getKvsCount() > 0 && page.getKvs(0).getKey().equals(from), from);
            page.getKvsList().forEach(entry -> Tally.check(entry.getValue().startsWith(entry.getKey()), entry));
        });
    }

    private static CompletableFuture<RangeResponse> page(KVGrpc.KVStub node, ByteString from, int keys) {
        return Answer.of(node.withDeadlineAfter(BULK_LIMIT)::range,
                RangeRequest.newBuilder().setKey(from).setRangeEnd(Keys.TO).setLimit(keys).build());
    }

    /** Reads all keys. Each must have the revision and value of its last acknowledged write on this API. */
    void assertAllAreAsWritten() {
        BitSet seen = new BitSet();
        int pageKeys = Math.max(1, MAX_PAGE_BYTES / (Keys.VALUE_BYTES + 100));
        for (ByteString from = Keys.FROM; !from.isEmpty(); ) {
            RangeResponse page = page(stub(0), from, pageKeys).join();
            for (KeyValue entry : page.getKvsList()) {
                int key = Keys.of(entry.getKey());
                Tally.check(!seen.get(key) && entry.getModRevision() == revisions[key]
                        && checksum(entry.getValue()) == checksums[key], entry);
                seen.set(key);
            }
            from = page.getMore() ? page.getKvsList().getLast().getKey().concat(ZERO) : ByteString.EMPTY;
        }
        assertThat(seen.cardinality()).as("the keys that were read").isEqualTo(stored);
    }

    CompletableFuture<?> get(int turn) {
        return get(stub(turn));
    }

    CompletableFuture<?> get(KVGrpc.KVStub node) {
        return get(node, anyKey());
    }

    CompletableFuture<?> get(KVGrpc.KVStub node, int key) {
        long known = revisions[key];
        CompletableFuture<RangeResponse> answer = Answer.of(node::range, RangeRequest.newBuilder().setKey(Keys.name(key)).build());
        return answer.thenAccept(found -> Tally.check(
                found.getKvsCount() == 1 && found.getKvs(0).getModRevision() >= known && Keys.isValueOf(key, found.getKvs(0).getValue()), found));
    }

    CompletableFuture<?> put(int turn) {
        return put(stub(turn));
    }

    CompletableFuture<?> put(KVGrpc.KVStub node) {
        int key = anyKey();
        return put(node, key, Keys.newValue(key));
    }

    CompletableFuture<?> put(KVGrpc.KVStub node, int key, ByteString value) {
        long known = newest;
        CompletableFuture<PutResponse> answer = Answer.of(node::put, PutRequest.newBuilder().setKey(Keys.name(key)).setValue(value).build());
        return answer.thenAccept(written -> {
            Tally.check(written.getHeader().getRevision() > known, written);
            acknowledged(key, value, written.getHeader());
        });
    }

    private void acknowledged(int key, ByteString value, ResponseHeader header) {
        if (header.getRevision() > revisions[key]) {
            revisions[key] = header.getRevision();
            checksums[key] = checksum(value);
        }
        newest = Math.max(newest, header.getRevision());
    }

    private static int checksum(ByteString value) {
        CRC32C checksum = new CRC32C();
        checksum.update(value.toByteArray());
        return (int) checksum.getValue();
    }

    KVGrpc.KVStub stub(int turn) {
        return KVGrpc.newStub(channels.apply(turn));
    }
}
