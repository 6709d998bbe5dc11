package io.canvass.kv.tools.migrate;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Retries;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.KeyValue;
import io.canvass.proto.etcd.LeaseGrpc;
import io.canvass.proto.etcd.LeaseLeasesRequest;
import io.canvass.proto.etcd.LeaseStatus;
import io.canvass.proto.etcd.LeaseTimeToLiveRequest;
import io.canvass.proto.etcd.LeaseTimeToLiveResponse;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.RangeResponse;
import io.canvass.proto.etcd.WatchCreateRequest;
import io.canvass.proto.kv.v1.MigratedKey;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/**
 * Reads the etcd cluster that a migration copies. It has no call that writes. Methods throw what {@link EtcdConnection#call}
 * throws. Not thread-safe.
 */
final class EtcdSource {
    /** As a key, it is the lowest one. As the end of a range, it means that there is none. */
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private static final int FIRST_PAGE_KEYS = 16;
    private static final int MAX_PAGE_KEYS = 5000;
    private static final long PAGE_BYTES = 4 << 20;
    private static final int LEASES_AT_ONCE = 100;
    /** etcd rounds a remaining TTL down to seconds, and its clock may drift from ours. */
    private static final long TTL_ERROR_MILLIS = 1250;

    private final EtcdConnection connection;
    private final PageEnds ends = new PageEnds();
    private long clusterId;
    /** etcd limits a page only by its number of keys, so this follows the sizes of the values. */
    private long pageKeys = FIRST_PAGE_KEYS;

    EtcdSource(EtcdConnection connection) {
        this.connection = connection;
    }

    /** Known after the first read. */
    long clusterId() {
        return clusterId;
    }

    /** The current revision. */
    long revision() {
        return connection.call(this::revision);
    }

    /** The current revision, which must not be below one that etcd has had before. */
    long revisionFrom(long seen) {
        long revision = revision();
        if (revision < seen) {
            throw new ToolException(ExitStatus.REFUSED, "etcd has gone back from revision " + seen + " to " + revision
                    + ". Run 'kvctl migrate-etcd abandon', and start again.");
        }
        return revision;
    }

    private long revision(Channel channel) {
        return range(channel, RangeRequest.newBuilder().setKey(ZERO).setCountOnly(true)).getHeader().getRevision();
    }

    /** @throws EtcdConnection.Compacted if it is */
    void requireUncompacted(long revision) {
        connection.call(channel -> range(channel, RangeRequest.newBuilder().setKey(ZERO).setCountOnly(true).setRevision(revision)));
    }

    long count(long revision) {
        return connection.call(channel -> range(channel, from(ZERO, revision).setCountOnly(true))).getCount();
    }

    /** The next keys after {@code after}, which is empty for the first page. See {@link PageEnds#page}. */
    RangeResponse page(long revision, ByteString after) {
        RangeResponse page = ends.page(after, end -> connection.call(
                channel -> page(channel, from(after.concat(ZERO), revision).setRangeEnd(end.orElse(ZERO)))));
        long fitting = page.getKvsCount() * PAGE_BYTES / page.getSerializedSize();
        pageKeys = Math.clamp(fitting, 1, Math.min(MAX_PAGE_KEYS, 4 * pageKeys));
        return page;
    }

    private RangeResponse page(Channel channel, RangeRequest.Builder request) {
        while (true) {
            try {
                return range(channel, request.setLimit(pageKeys));
            } catch (StatusRuntimeException e) {
                boolean tooLarge = e.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED && pageKeys > 1;
                pageKeys = Math.max(1, pageKeys / 8);
                if (!tooLarge) {
                    throw e;
                }
            }
        }
    }

    private static RangeRequest.Builder from(ByteString first, long revision) {
        return RangeRequest.newBuilder().setKey(first).setRangeEnd(ZERO).setRevision(revision);
    }

    private RangeResponse range(Channel channel, RangeRequest.Builder request) {
        RangeResponse response = KVGrpc.newBlockingStub(channel).withDeadline(connection.deadline()).range(request.build());
        long answering = response.getHeader().getClusterId();
        if (clusterId != 0 && clusterId != answering) {
            throw new ToolException(ExitStatus.REFUSED, "--etcd leads to two etcd clusters, " + Long.toHexString(clusterId) + " and "
                    + Long.toHexString(answering) + ". List the members of one cluster.");
        }
        clusterId = answering;
        return response;
    }

    /** Watches all keys. */
    EtcdWatch watch(WatchCreateRequest.Builder request) {
        return connection.call(channel -> {
            // The read checks the cluster, the rights and the token.
            revision(channel);
            return new EtcdWatch(connection, channel, request.setKey(ZERO).setRangeEnd(ZERO).setFragment(true).build());
        });
    }

    List<Long> leaseIds() {
        return connection.call(channel -> {
            // A member lists its own state, which a linearizable read brings up to date.
            revision(channel);
            return LeaseGrpc.newBlockingStub(channel)
                    .withDeadline(connection.deadline())
                    .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                    .getLeasesList().stream().map(LeaseStatus::getID).toList();
        });
    }

    /**
     * One observation of a lease. Unless it is renewed, it ends between the two times, which are on this process's monotonic clock.
     *
     * @param term etcd's Raft term
     */
    record LeaseTime(long id, long grantedSeconds, long remainingSeconds, long endsAfterMillis, long endsByMillis, long term) {}

    /** Observes those of the leases that still exist. */
    List<LeaseTime> leaseTimes(List<Long> ids) {
        List<LeaseTime> times = new ArrayList<>();
        for (int from = 0; from < ids.size(); from += LEASES_AT_ONCE) {
            List<Long> some = ids.subList(from, Math.min(ids.size(), from + LEASES_AT_ONCE));
            times.addAll(connection.call(channel -> leaseTimes(channel, some)));
        }
        return times;
    }

    private List<LeaseTime> leaseTimes(Channel channel, List<Long> ids) {
        revision(channel);
        LeaseGrpc.LeaseFutureStub leases = LeaseGrpc.newFutureStub(channel).withDeadline(connection.deadline());
        List<Future<LeaseTimeToLiveResponse>> calls = new ArrayList<>();
        long askedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        ids.forEach(id -> calls.add(leases.leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(id).build())));
        List<LeaseTimeToLiveResponse> found = calls.stream().map(EtcdSource::result).filter(lease -> lease.getGrantedTTL() > 0).toList();
        long latestMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime()) + TTL_ERROR_MILLIS;
        return found.stream()
                .map(lease -> new LeaseTime(lease.getID(), lease.getGrantedTTL(), lease.getTTL(), askedMillis + 1000 * lease.getTTL(),
                        latestMillis + 1000 * lease.getTTL(), lease.getHeader().getRaftTerm()))
                .toList();
    }

    /** Whether the key outlives its lease. The lease is read first, because it may just be ending. */
    boolean isOrphan(KeyValue key) {
        return leaseTimes(List.of(key.getLease())).isEmpty()
                && connection.call(channel -> range(channel, RangeRequest.newBuilder().setKey(key.getKey()))).getKvsList().contains(key);
    }

    private static <T> T result(Future<T> call) {
        try {
            return call.get();
        } catch (ExecutionException e) {
            throw Status.fromThrowable(e).asRuntimeException();
        } catch (InterruptedException _) {
            throw Retries.interrupted();
        }
    }

    /** The key of an event that deletes it has the version 0 on both sides. */
    static MigratedKey migrated(KeyValue key) {
        return MigratedKey.newBuilder()
                .setKey(key.getKey())
                .setValue(key.getValue())
                .setCreateRevision(key.getCreateRevision())
                .setModRevision(key.getModRevision())
                .setVersion(key.getVersion())
                .setLease(key.getLease())
                .build();
    }
}
