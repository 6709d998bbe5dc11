package io.canvass.kv.etcd.call;

import java.util.concurrent.atomic.AtomicLong;

import io.canvass.kv.service.GuardedQueries;
import io.canvass.kv.service.ReadBarrier;
import io.canvass.proto.etcd.ResponseHeader;
import org.springframework.stereotype.Component;

/** Remembers the highest revision that this node has put into a header. */
@Component
final class ReturnedRevisions implements Headers {
    private final EtcdIds ids;
    private final ReadBarrier reads;
    private final GuardedQueries queries;
    private final AtomicLong returned = new AtomicLong();

    ReturnedRevisions(EtcdIds ids, ReadBarrier reads, GuardedQueries queries) {
        this.ids = ids;
        this.reads = reads;
        this.queries = queries;
    }

    @Override
    public ResponseHeader at(long revision) {
        if (revision > returned.get()) {
            returned.accumulateAndGet(revision, Math::max);
        }
        return ResponseHeader.newBuilder()
                .setClusterId(ids.cluster())
                .setMemberId(ids.self())
                .setRevision(revision)
                .setRaftTerm(reads.view().epoch())
                .build();
    }

    @Override
    public ResponseHeader now() {
        return at(Math.max(queries.revision(), returned.get()));
    }

    @Override
    public boolean isCaughtUp() {
        return returned.get() <= queries.revision();
    }

    @Override
    public void awaitReturned() {
        long wanted = returned.get();
        if (wanted > queries.revision()) {
            reads.awaitRevision(wanted);
        }
    }
}
