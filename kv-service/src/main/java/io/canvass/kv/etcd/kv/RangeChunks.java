package io.canvass.kv.etcd.kv;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;

import io.canvass.kv.etcd.call.Calls;
import io.canvass.kv.etcd.call.EtcdKeys;
import io.canvass.kv.etcd.call.Headers;
import io.canvass.kv.service.Admitted;
import io.canvass.kv.service.GuardedQueries;
import io.canvass.kv.service.RangeScans;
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
    private final RangeScans scans;
    private final GuardedQueries queries;
    private final Headers headers;

    RangeChunks(KvChecks checks, KvReads reads, RangeScans scans, GuardedQueries queries, Headers headers) {
        this.checks = checks;
        this.reads = reads;
        this.scans = scans;
        this.queries = queries;
        this.headers = headers;
    }

    void send(RangeRequest request, Calls.Stream<RangeStreamResponse> stream) {
        stream.execute(() -> {
            checks.check(request);
            if (request.getSortTarget() != RangeRequest.SortTarget.KEY || request.getSortOrder() == RangeRequest.SortOrder.DESCEND) {
                throw Status.UNIMPLEMENTED.withDescription("RangeStream does not support custom sort orders").asRuntimeException();
            }
            if (KvReads.hasBounds(request)) {
                throw Status.UNIMPLEMENTED.withDescription("RangeStream does not support revision filters").asRuntimeException();
            }
            if (request.getCountOnly()) {
                stream.send(chunk((RangeResponse) reads.new Read(request).get()));
                stream.end(Status.OK);
                return;
            }
            reads.awaitFreshness(request);
            RangeScans.Scan scan = scans.begin();
            Admitted.current().orElseThrow().onClose(scan::close);
            Sender sender = new Sender(request, stream, scan);
            stream.onReady(sender::wake);
            sender.next();
        });
    }

    private static RangeStreamResponse chunk(RangeResponse part) {
        return RangeStreamResponse.newBuilder().setRangeResponse(part).build();
    }

    /** Its fields are used only by the stream's steps, except for {@code waiting}. */
    private final class Sender {
        private final RangeRequest request;
        private final Calls.Stream<RangeStreamResponse> stream;
        private final RangeScans.Scan scan;
        private final KeySpan span;
        private final long limit;
        private final AtomicBoolean waiting = new AtomicBoolean();
        private OptionalLong revision;
        private Optional<Bytes> last = Optional.empty();
        private long storeRevision;
        private long sent;

        Sender(RangeRequest request, Calls.Stream<RangeStreamResponse> stream, RangeScans.Scan scan) {
            this.request = request;
            this.stream = stream;
            this.scan = scan;
            span = EtcdKeys.span(request.getKey(), request.getRangeEnd());
            limit = request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
            revision = request.getRevision() > 0 ? OptionalLong.of(request.getRevision()) : OptionalLong.empty();
        }

        void wake() {
            if (waiting.compareAndSet(true, false)) {
                stream.execute(this::next);
            }
        }

        void next() {
            KvQueries.RangePage page = scan.page(new RangeQuery(
                    span, (int) Math.min(CHUNK_KEYS, limit - sent), CHUNK_BYTES, RangeQuery.Order.ASCENDING,
                    request.getKeysOnly() ? RangeQuery.Content.KEYS : RangeQuery.Content.ENTRIES, Optional.empty(), revision, last));
            if (last.isEmpty()) {
                storeRevision = revision.isPresent() ? queries.revision() : page.revision();
                revision = OptionalLong.of(page.revision());
            }
            last = page.last();
            sent += page.items().size();
            RangeResponse.Builder part = RangeResponse.newBuilder();
            page.items().forEach(entry -> part.addKvs(EtcdKeys.entry(entry)));
            if (!page.more() || sent == limit) {
                part.setCount(page.more() ? count() : sent).setMore(page.more());
                stream.send(chunk(part.setHeader(headers.at(storeRevision)).build()));
                stream.end(Status.OK);
                return;
            }
            stream.send(chunk(part.build()));
            waiting.set(true);
            if (stream.isReady()) {
                wake();
            }
        }

        private long count() {
            try (PinnedView view = queries.pin()) {
                return new KeyCount(view, span, revision).get();
            }
        }
    }
}
