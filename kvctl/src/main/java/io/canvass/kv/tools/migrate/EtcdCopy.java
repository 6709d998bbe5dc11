package io.canvass.kv.tools.migrate;

import java.util.List;

import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.proto.etcd.RangeResponse;
import io.canvass.proto.kv.v1.MigratedKey;
import io.canvass.proto.kv.v1.MigrationState;
import io.canvass.proto.kv.v1.MigrationStep;

/** Copies etcd's keys at one revision. The cluster records the progress, so any kvctl can continue. Not thread-safe. */
final class EtcdCopy {
    static final int MAX_ATTEMPTS = 5;

    private final EtcdSource source;
    private final MigrationTarget target;
    private final MigrationText text;
    private int failedAttempts;

    EtcdCopy(EtcdSource source, MigrationTarget target, MigrationText text) {
        this.source = source;
        this.target = target;
        this.text = text;
    }

    /** Starts the migration or takes it over. Read the target's state first. */
    void claim() {
        long revision = source.revision();
        target.apply(MigrationStep.newBuilder().setClaim(MigrationStep.Claim.newBuilder()
                .setGeneration(target.state().getGeneration())
                .setSource(source.clusterId())
                .setRevision(revision)));
        MigrationState state = target.state();
        if (state.getCopyRevision() == 0) {
            begin();
        } else {
            source.revisionFrom(state.getRevision());
            text.report("Resuming with " + state.getKeys() + " keys at revision " + state.getRevision() + ".");
        }
    }

    /** Completes the copy, and then runs {@code next}. Starts again if etcd compacts a revision that either of them needs. */
    void completeAnd(Runnable next) {
        while (true) {
            try {
                load();
                next.run();
                return;
            } catch (EtcdConnection.Compacted _) {
                if (++failedAttempts == MAX_ATTEMPTS) {
                    throw new ToolException(ExitStatus.REFUSED, "etcd has compacted its history " + MAX_ATTEMPTS + " times before"
                            + " the copy could catch up. Make it keep more history, and run the command again.");
                }
                text.report("etcd has compacted revision " + target.state().getRevision() + ", so the copy starts again.");
                begin();
            }
        }
    }

    /** Only compactions in a row count as a failure. */
    void caughtUp() {
        failedAttempts = 0;
    }

    private void begin() {
        long revision = source.revision();
        target.apply(MigrationStep.newBuilder().setCopy(MigrationStep.Copy.newBuilder().setRevision(revision)));
        text.report("Copying etcd cluster " + Long.toHexString(source.clusterId()) + " at revision " + revision + ".");
    }

    private void load() {
        if (target.state().getPhase() != MigrationState.Phase.COPYING) {
            return;
        }
        long all = source.count(target.state().getCopyRevision());
        while (target.state().getPhase() == MigrationState.Phase.COPYING) {
            RangeResponse page = source.page(target.state().getCopyRevision(), target.state().getLastKey());
            List<List<MigratedKey>> parts = target.parts(page.getKvsList().stream().map(EtcdSource::migrated).map(target::requireFits).toList());
            for (int i = 0; i < parts.size(); i++) {
                target.apply(MigrationStep.newBuilder().setLoad(MigrationStep.Load.newBuilder()
                        .addAllKey(parts.get(i))
                        .setLast(!page.getMore() && i == parts.size() - 1)));
            }
            if (page.getMore()) {
                text.progress("Copied", target.state().getKeys(), all);
            } else {
                text.report("Copied " + all + " keys.");
            }
        }
    }
}
