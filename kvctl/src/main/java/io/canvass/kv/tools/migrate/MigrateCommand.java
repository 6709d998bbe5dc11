package io.canvass.kv.tools.migrate;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;

import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.NodeOptions;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.Retries;
import io.canvass.kv.tools.cli.TimeSpan;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.proto.kv.v1.MigrationState;
import io.canvass.proto.kv.v1.MigrationState.Phase;
import io.canvass.proto.kv.v1.MigrationStep;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.json.JsonMapper;

@Command(
        name = "migrate-etcd",
        description = "Move a running etcd, with its revisions and leases, into an empty cluster. It only reads from etcd. After a"
                + " failure or an interruption, the same command continues the migration.",
        synopsisSubcommandLabel = "COMMAND")
public final class MigrateCommand {
    private static final String TAKEN_OVER = "Another kvctl has taken over the migration.";

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
    boolean help;

    /** The cluster that receives the data. */
    static final class TargetOptions {
        @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
        boolean help;

        @Option(
                names = "--timeout",
                paramLabel = "SECONDS",
                defaultValue = "60",
                description = "How long to retry while etcd or the cluster is unavailable. Default: ${DEFAULT-VALUE}.")
        private int timeoutSeconds;

        @Mixin
        private NodeOptions nodes = new NodeOptions();

        Duration timeout() {
            return NodeOptions.timeout(timeoutSeconds);
        }

        MigrationTarget target(MigrationText text) {
            return new MigrationTarget(nodes.urls(), nodes.access(), new Retries(nodes.urls().size(), timeout(), text::report));
        }
    }

    @Command(
            name = "copy",
            description = "Copy all keys, and catch up with etcd's changes. etcd stays in use. The cluster refuses reads and"
                    + " writes until 'finish' or 'abandon'.")
    int copy(
            @Mixin EtcdOptions etcd,
            @Mixin TargetOptions cluster,
            @Option(names = "--follow", description = "Keep following etcd, through outages too, until 'finish' takes over.") boolean follow,
            @Option(names = "--dry-run", description = "Change nothing, and list every obstacle. Exit status 1 if there is one.") boolean dryRun) {
        MigrationText text = text();
        try (EtcdConnection connection = etcd.connection(cluster.timeout(), text::report);
                MigrationTarget target = cluster.target(text)) {
            EtcdSource source = new EtcdSource(connection);
            if (dryRun) {
                return new DryRun(source, target, text, this::print).run(new EtcdUsers(connection));
            }
            EtcdCopy copy = new EtcdCopy(source, target, text);
            EtcdFollower follower = new EtcdFollower(source, target, text, copy::caughtUp);
            try {
                target.refresh();
                copy.claim();
                if (follow) {
                    connection.neverGiveUp();
                    target.neverGiveUp();
                }
                copy.completeAnd(follower::catchUp);
                print("Caught up with etcd at revision " + target.state().getRevision() + ", with " + target.state().getKeys()
                        + " keys. Stop etcd's writers, and run 'kvctl migrate-etcd finish'.");
                if (follow) {
                    copy.completeAnd(follower::keepFollowing);
                }
            } catch (MigrationTarget.TakenOver _) {
                if (!follow || target.state().getPhase() == Phase.NONE) {
                    throw takenOver(target);
                }
                print(TAKEN_OVER);
            }
            return ExitStatus.DONE;
        }
    }

    @Command(
            name = "finish",
            description = "Copy what is missing, compare every key and lease, and open the cluster to clients. Stop etcd's"
                    + " writers first.")
    int finish(
            @Mixin EtcdOptions etcd,
            @Mixin TargetOptions cluster,
            @Option(
                            names = "--quiet-period",
                            paramLabel = "DURATION",
                            defaultValue = "5s",
                            converter = TimeSpan.class,
                            description = "Watch etcd for at least this long, and refuse if it is written. Expiring leases are"
                                    + " allowed. Default: ${DEFAULT-VALUE}.")
                    Duration quiet,
            @Option(
                            names = "--lease-wait",
                            paramLabel = "DURATION",
                            defaultValue = "1m",
                            converter = TimeSpan.class,
                            description = "Then wait up to this long until each lease has less than half of its TTL left, and refuse"
                                    + " if one is renewed. Leases that would need longer are named. Default: ${DEFAULT-VALUE}.")
                    Duration leaseWait) {
        MigrationText text = text();
        try (EtcdConnection connection = etcd.connection(cluster.timeout(), text::report);
                MigrationTarget target = cluster.target(text)) {
            EtcdSource source = new EtcdSource(connection);
            try {
                if (!isFinished(target.refresh(), source)) {
                    EtcdCopy copy = new EtcdCopy(source, target, text);
                    EtcdFollower follower = new EtcdFollower(source, target, text, copy::caughtUp);
                    copy.claim();
                    copy.completeAnd(() -> new CutOver(source, target, follower, text).run(quiet, leaseWait, () -> copyUsers(connection, target)));
                    warnOfLaterChanges(target.state(), source.revision());
                }
            } catch (MigrationTarget.TakenOver _) {
                throw takenOver(target);
            }
            print(describe(target.state()));
            return ExitStatus.DONE;
        }
    }

    private void copyUsers(EtcdConnection connection, MigrationTarget target) {
        EtcdUsers.Report report = new EtcdUsers(connection).copyTo(target);
        report.obstacles().forEach(obstacle -> print("WARNING  " + obstacle));
        report.notes().forEach(this::print);
    }

    /** A repetition succeeds, because the response to the last step may have been lost. */
    private boolean isFinished(MigrationState state, EtcdSource source) {
        if (state.getPhase() != Phase.FINISHED) {
            return false;
        }
        long revision = source.revision();
        boolean same = source.clusterId() == state.getSource() && revision >= state.getRevision();
        if (same) {
            warnOfLaterChanges(state, revision);
        }
        return same;
    }

    private void warnOfLaterChanges(MigrationState finished, long revision) {
        if (revision > finished.getRevision()) {
            text().report("The migration is finished. etcd has since reached revision " + revision + ", and those changes are not"
                    + " copied.");
        }
    }

    @Command(name = "status", description = "Show the progress of the newest migration.")
    int status(@Mixin TargetOptions cluster, @Option(names = "--json", description = "Print JSON.") boolean json) {
        try (MigrationTarget target = cluster.target(text())) {
            MigrationState state = target.refresh();
            print(!json ? describe(state) : JsonMapper.shared().createObjectNode()
                    .put("phase", state.getPhase().name().toLowerCase(Locale.ROOT))
                    .put("etcdCluster", Long.toHexString(state.getSource()))
                    .put("revision", state.getRevision())
                    .put("keys", state.getKeys())
                    .put("leases", state.getLeases())
                    .toString());
            return ExitStatus.DONE;
        }
    }

    @Command(name = "abandon", description = "Delete what an unfinished migration has copied, and open the empty cluster to clients.")
    int abandon(@Mixin TargetOptions cluster) {
        try (MigrationTarget target = cluster.target(text())) {
            MigrationState state = target.refresh();
            if (state.getPhase() == Phase.FINISHED) {
                throw new ToolException(ExitStatus.REFUSED, "The migration is finished, so it cannot be abandoned. Nothing was changed.");
            }
            if (state.getPhase() == Phase.NONE) {
                print(describe(state));
                return ExitStatus.DONE;
            }
            target.apply(MigrationStep.newBuilder().setAbandon(MigrationStep.Abandon.newBuilder().setGeneration(state.getGeneration())));
            print("The migration is abandoned, and the cluster is empty.");
            return ExitStatus.DONE;
        }
    }

    private static String describe(MigrationState state) {
        String source = "etcd cluster " + Long.toHexString(state.getSource());
        String data = ": " + state.getKeys() + " keys and " + state.getLeases() + " leases at revision " + state.getRevision() + ".";
        return switch (state.getPhase()) {
            case NONE -> "No migration is in progress.";
            case COPYING -> "The copy of " + source + " is not complete" + data;
            case FOLLOWING, UNRECOGNIZED -> "The migration from " + source + " is ready for 'finish'" + data;
            case FINISHED -> "The migration from " + source + " is finished" + data;
        };
    }

    private static ToolException takenOver(MigrationTarget target) {
        return new ToolException(ExitStatus.REFUSED, target.state().getPhase() == Phase.NONE ? "The migration was abandoned." : TAKEN_OVER);
    }

    private MigrationText text() {
        return new MigrationText(Objects.requireNonNull(spec).commandLine().getErr(), System::nanoTime);
    }

    private void print(String line) {
        PrintWriter out = Output.of(spec);
        out.println(line);
        out.flush();
    }
}
