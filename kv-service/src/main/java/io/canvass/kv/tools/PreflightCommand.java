package io.canvass.kv.tools;

import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "preflight",
        description = {
            "Check that the cluster is ready for a rolling upgrade. The cluster must have a leader, no membership"
                    + " change in progress and no alarms. All members must be in service, all voters must be caught"
                    + " up, and --replicas must leave a node for every member. Each member's version may differ from"
                    + " --version by at most one minor version. A snapshot that is missing, old or from another"
                    + " cluster causes only a warning.",
            "",
            "Exit status 0: ready. 1: not ready, see the FAILED lines. 3: no node responded."
        })
final class PreflightCommand implements Callable<Integer> {
    /** Ten years. */
    private static final long MAX_SNAPSHOT_AGE_HOURS = 87_600;

    @Spec
    private @Nullable CommandSpec spec;

    /** Declared here because the --version of picocli's standard help mixin would clash with this command's own option. */
    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
    boolean help;

    @Option(
            names = "--url",
            paramLabel = "URL",
            defaultValue = "${env:KVCTL_URL:-http://127.0.0.1:8080}",
            description = "Any node. Default: KVCTL_URL, or ${DEFAULT-VALUE}.")
    private URI url = URI.create("");

    @Option(
            names = "--url-before-tls",
            paramLabel = "URL",
            defaultValue = "${env:KVCTL_URL_BEFORE_TLS:-}",
            description = "URL to use while the --ca file does not exist, for the rollout that enables TLS. Default:"
                    + " KVCTL_URL_BEFORE_TLS, or none.")
    private URI urlBeforeTls = URI.create("");

    @Option(names = "--replicas", required = true, paramLabel = "N", description = "Number of nodes after the rollout.")
    private int replicas;

    @Option(names = "--pods", paramLabel = "NAME", defaultValue = "", description = "Name of the Kubernetes"
            + " StatefulSet. The check fails if a member's pod is outside NAME-0 to NAME-(N-1) and would be deleted.")
    private String pods = "";

    @Option(names = "--version", required = true, paramLabel = "X.Y.Z", description = "The version to roll out.")
    private String version = "";

    @Option(
            names = "--max-lag",
            paramLabel = "ENTRIES",
            defaultValue = "1000",
            description = "Maximum number of entries a voter may be behind. Default: ${DEFAULT-VALUE}.")
    private long maxLag;

    @Option(names = "--snapshot", paramLabel = "FILE", description = "The latest snapshot file, to check its age.")
    private @Nullable Path snapshot;

    @Option(
            names = "--max-snapshot-age",
            paramLabel = "HOURS",
            defaultValue = "24",
            description = "Warn if the snapshot is older than this. Default: ${DEFAULT-VALUE}.")
    private long maxSnapshotAgeHours;

    @Mixin
    private AccessOptions access = new AccessOptions();

    @Override
    public Integer call() throws Exception {
        boolean beforeTls = !urlBeforeTls.toString().isEmpty() && access.isCaAbsent();
        URI node = beforeTls ? urlBeforeTls : url;
        NodeUrls.require(node);
        if (replicas < 1 || maxLag < 0 || maxSnapshotAgeHours < 1 || maxSnapshotAgeHours > MAX_SNAPSHOT_AGE_HOURS) {
            throw new ToolException(ExitStatus.USAGE, "--replicas must be positive, --max-lag must not be negative,"
                    + " and --max-snapshot-age must be from 1 to " + MAX_SNAPSHOT_AGE_HOURS + ".");
        }
        Preflight.Limits limits = new Preflight.Limits(
                replicas, pods, version, maxLag, snapshot, Duration.ofHours(maxSnapshotAgeHours));
        try (NodeStates nodes = new NodeStates(beforeTls ? access.withoutTls() : access.access())) {
            List<Preflight.Check> checks = new Preflight(nodes, limits, Clock.systemUTC()).run(node);
            checks.forEach(check -> Kvctl.out(spec)
                    .printf("%-9s %-10s %s%n", check.verdict(), check.name(), check.detail()));
            boolean failed = checks.stream().anyMatch(check -> check.verdict() == Preflight.Verdict.FAILED);
            Kvctl.out(spec).println(failed ? "Do not begin the rollout." : "The rollout may begin.");
            return failed ? ExitStatus.REFUSED : ExitStatus.DONE;
        }
    }
}
