package io.canvass.kv.e2e.benchmark;

import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.PutResponse;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.RangeResponse;
import io.grpc.Channel;

/** Reads and writes on etcd's gRPC API. No answer may be older than a write that was acknowledged before the call. */
final class KeyCalls {
    private static final int FILL_BATCH = 100;

    private final IntFunction<Channel> channels;
    private final long[] revisions = new long[Keys.COUNT];
    private long newest;

    /** @param channels gives the channel for a turn */
    KeyCalls(IntFunction<Channel> channels) {
        this.channels = channels;
    }

    /** Writes every key. */
    void fill() {
        for (int from = 0; from < Keys.COUNT; from += FILL_BATCH) {
            Answer.awaitAll(IntStream.range(from, from + FILL_BATCH).mapToObj(key -> Answer.<PutRequest, PutResponse>of(
                    stub(key)::put, PutRequest.newBuilder().setKey(Keys.name(key)).setValue(Keys.newValue(key)).build())));
        }
    }

    CompletableFuture<?> get(int turn) {
        return get(stub(turn));
    }

    CompletableFuture<?> get(KVGrpc.KVStub node) {
        return get(node, Keys.any());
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
        int key = Keys.any();
        return put(node, key, Keys.newValue(key));
    }

    CompletableFuture<?> put(KVGrpc.KVStub node, int key, ByteString value) {
        long known = newest;
        CompletableFuture<PutResponse> answer = Answer.of(node::put, PutRequest.newBuilder().setKey(Keys.name(key)).setValue(value).build());
        return answer.thenAccept(written -> {
            long revision = written.getHeader().getRevision();
            Tally.check(revision > known, written);
            revisions[key] = Math.max(revisions[key], revision);
            newest = Math.max(newest, revision);
        });
    }

    KVGrpc.KVStub stub(int turn) {
        return KVGrpc.newStub(channels.apply(turn));
    }
}
