package io.canvass.kv.etcd.call;

import java.util.concurrent.atomic.AtomicLong;

import io.canvass.kv.node.service.GuardedQueries;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.node.service.Writes;
import io.canvass.proto.etcd.ResponseHeader;
import org.springframework.stereotype.Component;

/** Remembers the highest revision that this node has put into a header, or has written. */
@Component
final class ReturnedRevisions implements Headers {
    private final EtcdIds ids;
    private final ReadBarrier reads;
    private final GuardedQueries queries;
    private final Writes writes;
    private final AtomicLong returned = new AtomicLong();

    ReturnedRevisions(EtcdIds ids, ReadBarrier reads, GuardedQueries queries, Writes writes) {
        this.ids = ids;
        this.reads = reads;
        this.queries = queries;
        this.writes = writes;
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

    /** A call can write after the revision in its header, or fail after a write. */
    private long highest() {
        return Math.max(returned.get(), writes.highestRevision());
    }

    @Override
    public ResponseHeader now() {
        return at(Math.max(queries.revision(), highest()));
    }

    @Override
    public boolean isCaughtUp() {
        return highest() <= queries.revision();
    }

    @Override
    public void awaitReturned() {
        long wanted = highest();
        if (wanted > queries.revision()) {
            reads.awaitRevision(wanted);
        }
    }
}
