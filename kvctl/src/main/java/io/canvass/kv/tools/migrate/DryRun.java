package io.canvass.kv.tools.migrate;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.proto.etcd.KeyValue;
import io.canvass.proto.etcd.RangeResponse;
import io.canvass.proto.kv.v1.MigrationPage;
import io.canvass.proto.kv.v1.MigrationState;

/** Reads all of etcd, and prints everything that would stop a migration. It writes to neither side. Use an instance once. */
final class DryRun {
    /** Each page is read at the newest revision, so that a compaction cannot interrupt the run. */
    private static final long NEWEST = 0;

    private final EtcdSource source;
    private final MigrationTarget target;
    private final MigrationText text;
    private final Consumer<String> out;
    private long obstacles;
    private long keys;
    private long bytes;

    DryRun(EtcdSource source, MigrationTarget target, MigrationText text, Consumer<String> out) {
        this.source = source;
        this.target = target;
        this.text = text;
        this.out = out;
    }

    /** @return the exit status */
    int run(EtcdUsers users) {
        MigrationState state = target.refresh();
        MigrationPage.Target cluster = target.cluster();
        boolean resumes = state.getPhase() == MigrationState.Phase.COPYING || state.getPhase() == MigrationState.Phase.FOLLOWING;
        if (resumes) {
            checkResumption(state, source.revision());
        } else {
            checkStart(cluster, source.revision());
        }
        List<Long> leases = source.leaseIds();
        if (leases.size() > ApplyLimits.MAX_LEASES) {
            obstacle("etcd has " + leases.size() + " leases, but Canvass allows " + ApplyLimits.MAX_LEASES + ". Revoke some.");
        } else if (cluster.hasMaxLeases() && leases.size() > cluster.getMaxLeases()) {
            obstacle("etcd has " + leases.size() + " leases, but the smallest heap of the cluster has space for "
                    + cluster.getMaxLeases() + " (capacity.leases). Give each node a larger heap.");
        }
        checkKeys(new HashSet<>(leases));
        if (!resumes && cluster.hasFreeBytes() && bytes > cluster.getFreeBytes()) {
            obstacle("The keys and values have " + bytes + " bytes, but the node that answered has " + cluster.getFreeBytes()
                    + " bytes free. Give each node a larger disk.");
        }
        EtcdUsers.Report report = users.check(target);
        report.obstacles().forEach(this::obstacle);
        report.notes().forEach(out);
        out.accept("Checked " + keys + " keys with " + bytes + " bytes, and " + leases.size() + " leases. Obstacles: " + obstacles
                + ". Nothing was changed.");
        return obstacles == 0 ? ExitStatus.DONE : ExitStatus.REFUSED;
    }

    private void checkStart(MigrationPage.Target cluster, long revision) {
        if (cluster.getKeys() > 0 || cluster.getLeases() > 0) {
            obstacle("The cluster must be empty, but has " + cluster.getKeys() + " keys and " + cluster.getLeases() + " leases.");
        }
        if (cluster.getRevision() > 1 && cluster.getRevision() >= revision) {
            obstacle("The cluster's revision " + cluster.getRevision() + " is not below etcd's, " + revision + ". Use a new cluster.");
        }
    }

    private void checkResumption(MigrationState state, long revision) {
        if (state.getSource() != source.clusterId() || state.getRevision() > revision) {
            obstacle("The migration in progress is from etcd cluster " + Long.toHexString(state.getSource()) + " at revision "
                    + state.getRevision() + ", which this etcd cannot continue. Run 'kvctl migrate-etcd abandon'.");
        }
    }

    private void checkKeys(Set<Long> leases) {
        ByteString last = ByteString.EMPTY;
        long all = source.count(NEWEST);
        RangeResponse page;
        do {
            page = source.page(NEWEST, last);
            for (KeyValue key : page.getKvsList()) {
                target.misfits(EtcdSource.migrated(key)).forEach(this::obstacle);
                if (key.getLease() != 0 && !leases.contains(key.getLease()) && source.isOrphan(key)) {
                    obstacle(MigrationText.orphan(key.getKey(), key.getLease()));
                }
                last = key.getKey();
                keys++;
                bytes += (long) last.size() + key.getValue().size();
            }
            text.progress("Checked", keys, all);
        } while (page.getMore());
    }

    private void obstacle(String sentences) {
        obstacles++;
        out.accept("OBSTACLE  " + sentences);
    }
}
