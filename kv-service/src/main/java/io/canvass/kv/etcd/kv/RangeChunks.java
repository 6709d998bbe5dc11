package io.canvass.kv.etcd.kv;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

import io.canvass.kv.etcd.call.Headers;
import io.canvass.kv.node.service.GuardedQueries;
import io.canvass.kv.node.service.RangeReads;
import io.canvass.kv.node.support.etcd.EtcdKeys;
import io.canvass.kv.store.KeyCount;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.PinnedView;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.RangeResponse;
import io.canvass.proto.etcd.RangeStreamResponse;
import io.canvass.raft.core.Bytes;
import io.grpc.Status;
import org.springframework.stereotype.Component;

/**
 * Streams a range in chunks at one revision. A chunk is read when the client has taken the one before it. A slow client pins no
 * state, so the stream fails if its revision is compacted, as in etcd. Thread-safe.
 */
@Component
final class RangeChunks {
    private static final int CHUNK_KEYS = 1000;
    private static final long CHUNK_BYTES = 256 << 10;

    private final KvChecks checks;
    private final KvReads reads;
    private final RangeReads ranges;
    private final GuardedQueries queries;
    private final Headers headers;

    RangeChunks(KvChecks checks, KvReads reads, RangeReads ranges, GuardedQueries queries, Headers headers) {
        this.checks = checks;
        this.reads = reads;
        this.ranges = ranges;
        this.queries = queries;
        this.headers = headers;
    }

    /** Returns the last chunk, and passes the others to {@code send}. */
    RangeStreamResponse read(RangeRequest request, Consumer<RangeStreamResponse> send) {
        checks.check(request);
        if (request.getSortTarget() != RangeRequest.SortTarget.KEY || request.getSortOrder() == RangeRequest.SortOrder.DESCEND) {
            throw Status.UNIMPLEMENTED.withDescription("RangeStream does not support custom sort orders").asRuntimeException();
        }
        if (KvReads.hasBounds(request)) {
            throw Status.UNIMPLEMENTED.withDescription("RangeStream does not support revision filters").asRuntimeException();
        }
        if (request.getCountOnly()) {
            return chunk((RangeResponse) reads.new Read(request).get());
        }
        reads.awaitFreshness(request);
        Reader reader = new Reader(request);
        ranges.admitStream(reader.query());
        Optional<RangeStreamResponse> last = Optional.empty();
        while (last.isEmpty()) {
            last = reader.next(send);
        }
        return last.get();
    }

    private static RangeStreamResponse chunk(RangeResponse part) {
        return RangeStreamResponse.newBuilder().setRangeResponse(part).build();
    }

    /** Keeps no entries between two chunks. */
    private final class Reader {
        private final KeySpan span;
        private final long limit;
        private final RangeQuery.Content content;
        private OptionalLong revision;
        private Optional<Bytes> last = Optional.empty();
        private long storeRevision;
        private long sent;

        Reader(RangeRequest request) {
            span = EtcdKeys.span(request.getKey(), request.getRangeEnd());
            limit = request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
            content = request.getKeysOnly() ? RangeQuery.Content.KEYS : RangeQuery.Content.ENTRIES;
            revision = request.getRevision() > 0 ? OptionalLong.of(request.getRevision()) : OptionalLong.empty();
        }

        RangeQuery query() {
            int keys = (int) Math.min(CHUNK_KEYS, limit - sent);
            return new RangeQuery(span, keys, CHUNK_BYTES, RangeQuery.Order.ASCENDING, content, Optional.empty(), revision, last);
        }

        /** Returns the next chunk if it is the last, and sends it otherwise. */
        Optional<RangeStreamResponse> next(Consumer<RangeStreamResponse> send) {
            KvQueries.RangePage page = queries.range(query());
            if (last.isEmpty()) {
                storeRevision = revision.isPresent() ? queries.revision() : page.revision();
                revision = OptionalLong.of(page.revision());
            }
            last = page.last();
            sent += page.items().size();
            RangeResponse.Builder part = RangeResponse.newBuilder();
            page.items().forEach(entry -> part.addKvs(EtcdKeys.entry(entry)));
            if (page.more() && sent < limit) {
                send.accept(chunk(part.build()));
                return Optional.empty();
            }
            part.setCount(page.more() ? count() : sent).setMore(page.more());
            return Optional.of(chunk(part.setHeader(headers.at(storeRevision)).build()));
        }

        private long count() {
            try (PinnedView view = queries.pin()) {
                return new KeyCount(view, span, revision).get();
            }
        }
    }
}
