package io.canvass.kv.tools.migrate;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Retries;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.proto.etcd.Event;
import io.canvass.proto.etcd.KeyValue;
import io.canvass.proto.etcd.RangeResponse;
import io.canvass.proto.kv.v1.MigratedKey;
import io.canvass.proto.kv.v1.MigratedLease;
import io.canvass.proto.kv.v1.MigrationStep;

/**
 * Ends a migration, if the copy equals etcd and nobody has written or renewed meanwhile. Leases keep expiring in etcd, so
 * their deletions are followed instead of counting as writes. Use an instance once.
 */
final class CutOver {
    private static final int MAX_ROUNDS = 5;

    private final EtcdSource source;
    private final MigrationTarget target;
    private final EtcdFollower follower;
    private final MigrationText text;
    private final LeaseHolders holders;
    /** The TTL of each of etcd's leases, in milliseconds. */
    private final Map<Long, Long> ttls = new HashMap<>();
    /** One key of each lease that etcd does not list. Such a lease has just ended, unless etcd is damaged. */
    private final Map<Long, ByteString> unlisted = new HashMap<>();

    private final Set<Long> expired = new HashSet<>();

    CutOver(EtcdSource source, MigrationTarget target, EtcdFollower follower, MigrationText text) {
        this.source = source;
        this.target = target;
        this.follower = follower;
        this.text = text;
        holders = new LeaseHolders(source, text);
    }

    /**
     * @param quiet the least time for which etcd must not be written
     * @param leaseWait the longest further time for which leases are observed
     * @param whenQuiet runs when no writer or lease holder was found, before the last check
     */
    void run(Duration quiet, Duration leaseWait, Runnable whenQuiet) {
        follower.catchUp();
        long startNanos = System.nanoTime();
        List<Long> listed = source.leaseIds();
        holders.observe(listed).forEach(lease ->
                ttls.put(lease.id(), Math.min(TimeUnit.SECONDS.toMillis(lease.grantedSeconds()), ApplyLimits.MAX_TTL_MILLIS)));
        compareKeys(target.state().getRevision());
        copyLeases();
        Retries.sleep(quiet.minusNanos(System.nanoTime() - startNanos));
        // A writer is reported before the long wait.
        catchUp(listed);
        holders.requireNone(leaseWait);
        whenQuiet.run();

        MigrationStep.Finish finish = catchUp(listed);
        // Leases that keep expiring must not keep the migration from finishing.
        for (int round = 1; round < MAX_ROUNDS && source.revision() != finish.getRevision(); round++) {
            finish = catchUp(listed);
        }
        target.apply(MigrationStep.newBuilder().setFinish(finish));
    }

    /** Follows the leases that have ended since they were listed, and refuses any other change. */
    private MigrationStep.Finish catchUp(List<Long> listed) {
        // The leases come first, so that the catch-up includes the deletions of all leases that have ended.
        forgetEndedLeases(new HashSet<>(listed));
        follower.catchUp(this::requireExpiry);
        requireNoOrphans();
        copyLeases();
        if (!differentLeases().isEmpty()) {
            throw different("The leases differ");
        }
        long revision = target.state().getRevision();
        return MigrationStep.Finish.newBuilder().setRevision(revision).setKeys(source.count(revision)).setLeases(ttls.size()).build();
    }

    private void compareKeys(long revision) {
        text.report("Comparing " + target.state().getKeys() + " keys and " + ttls.size() + " leases at revision " + revision + ".");
        Deque<MigratedKey> copied = new ArrayDeque<>();
        ByteString last = ByteString.EMPTY;
        long compared = 0;
        RangeResponse page;
        do {
            page = source.page(revision, last);
            for (KeyValue key : page.getKvsList()) {
                if (copied.isEmpty()) {
                    copied.addAll(target.keysAfter(last));
                }
                MigratedKey copy = copied.isEmpty() ? MigratedKey.newBuilder().setKey(key.getKey()).build() : copied.removeFirst();
                if (!copy.equals(EtcdSource.migrated(key))) {
                    throw differentKey(ByteString.unsignedLexicographicalComparator().compare(copy.getKey(), key.getKey()) < 0
                            ? copy.getKey()
                            : key.getKey());
                }
                last = key.getKey();
                if (ttls.containsKey(key.getLease())) {
                    holders.attached(key.getLease(), last);
                } else if (key.getLease() != 0) {
                    unlisted.putIfAbsent(key.getLease(), last);
                }
            }
            compared += page.getKvsCount();
            text.progress("Compared", compared, target.state().getKeys());
        } while (page.getMore());
        List<MigratedKey> extra = target.keysAfter(last);
        if (!extra.isEmpty()) {
            throw differentKey(extra.getFirst().getKey());
        }
    }

    private void forgetEndedLeases(Set<Long> listedBefore) {
        Set<Long> listed = new HashSet<>(source.leaseIds());
        for (long id : listed) {
            if (!listedBefore.contains(id) || !ttls.containsKey(id)) {
                throw written("the lease " + Long.toHexString(id) + " was granted");
            }
        }
        ttls.keySet().retainAll(listed);
    }

    private void requireExpiry(Event event) {
        long lease = event.getPrevKv().getLease();
        boolean isDeletion = event.getType() == Event.EventType.DELETE;
        if (!isDeletion || lease == 0 || !hasEnded(lease)) {
            throw written("the key " + MigrationText.of(event.getKv().getKey()) + " was " + (isDeletion ? "deleted" : "put")
                    + " at revision " + event.getKv().getModRevision());
        }
        ttls.remove(lease);
        expired.add(lease);
    }

    private boolean hasEnded(long lease) {
        return !ttls.containsKey(lease) || source.leaseTimes(List.of(lease)).isEmpty();
    }

    private void requireNoOrphans() {
        unlisted.forEach((lease, key) -> {
            if (!expired.contains(lease)) {
                throw new ToolException(ExitStatus.REFUSED, MigrationText.orphan(key, lease) + " Then run this command again.");
            }
        });
    }

    private void copyLeases() {
        List<MigratedLease> changes = differentLeases();
        if (!changes.isEmpty()) {
            target.parts(changes).forEach(part ->
                    target.apply(MigrationStep.newBuilder().setLeases(MigrationStep.SetLeases.newBuilder().addAllLease(part))));
        }
    }

    /** What the copy's leases lack. A lease that has ended in etcd is left alone while it may still have keys. */
    private List<MigratedLease> differentLeases() {
        Map<Long, Long> wanted = new HashMap<>(ttls);
        for (List<MigratedLease> page = target.leasesAfter(0); !page.isEmpty(); page = target.leasesAfter(page.getLast().getId())) {
            for (MigratedLease lease : page) {
                boolean isSame = wanted.remove(lease.getId(), lease.getTtlMillis());
                boolean awaitsDeletions = unlisted.containsKey(lease.getId()) && !expired.contains(lease.getId());
                if (!isSame && !awaitsDeletions) {
                    wanted.putIfAbsent(lease.getId(), 0L);
                }
            }
        }
        List<MigratedLease> changes = new ArrayList<>();
        wanted.forEach((id, ttlMillis) -> changes.add(MigratedLease.newBuilder().setId(id).setTtlMillis(ttlMillis).build()));
        return changes;
    }

    private static ToolException differentKey(ByteString key) {
        return different("The key " + MigrationText.of(key) + " differs");
    }

    private static ToolException different(String what) {
        return new ToolException(ExitStatus.REFUSED, what + " between etcd and the copy. The migration is not finished. Check that"
                + " etcd's members agree with each other, run 'kvctl migrate-etcd abandon', and start again.");
    }

    private static ToolException written(String what) {
        return new ToolException(ExitStatus.REFUSED, "etcd is still being written: " + what + ". The migration is not finished."
                + " Stop the writers, and run this command again.");
    }
}
