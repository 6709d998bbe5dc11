package io.canvass.kv.tools.folder;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.ClientFailures;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.TimeSpan;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.kv.tools.keys.NativeCommand;
import io.canvass.kv.tools.keys.ProcessTree;
import io.canvass.raft.core.Bytes;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kvctl pull}. */
@Command(
        name = "pull",
        description = "Write the keys under PREFIX to the files of a folder. All files change to one revision at the"
                + " same instant. Leased and hidden keys and ShedLock's are skipped. A file is replaced or deleted only"
                + " if an earlier pull wrote it, or if Git can restore it. A folder follows only one prefix.")
public final class PullCommand implements Callable<Integer> {
    static final int COMMAND_FAILED = 5;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(index = "0", paramLabel = "PREFIX", description = "A missing final slash is added.")
    private String prefixArgument = "";

    @Parameters(index = "1", paramLabel = "DIR")
    private Path path = Path.of("");

    @Parameters(
            index = "2..*",
            paramLabel = "COMMAND",
            description = "Runs after the first pull, and after each that changes a file. Put '--' before it. The"
                    + " revision is in CANVASS_REVISION. If it fails, the exit status is 5, but --watch continues.")
    private List<String> command = List.of();

    @Option(names = "--watch", description = "Follow the changes until interrupted.")
    private boolean watch;

    @Option(names = "--force", description = "Also replace files that have local changes.")
    private boolean force;

    @Option(names = "--prune", description = "Also delete the other files that have no key, if Git can restore them.")
    private boolean prune;

    @Option(
            names = "--command-timeout",
            paramLabel = "TIME",
            converter = TimeSpan.class,
            defaultValue = "60s",
            description = "End the command after this time. Default: ${DEFAULT-VALUE}.")
    private Duration commandTimeout = Duration.ZERO;

    @Mixin
    private ClusterOptions.WithJson cluster = new ClusterOptions.WithJson();

    /** Opened by the first pull that has files, so that a refusal creates nothing. */
    private volatile @Nullable AtomicFolder folder;
    private boolean hasPulled;
    private Optional<String> pulledCluster = Optional.empty();

    @Override
    public Integer call() throws InterruptedException {
        String prefix = StoredFiles.prefix(prefixArgument);
        checkArguments();
        // On Ctrl-C or SIGTERM, an update ends first, so that it leaves no links.
        Runtime.getRuntime().addShutdownHook(new Thread(this::closeFolder));
        try {
            if (watch) {
                new PrefixFollower(prefix, client -> pull(client, prefix), this::warn).follow(cluster::keyClient);
            } else {
                try (CanvassClient client = cluster.keyClient()) {
                    pull(client, prefix);
                }
            }
            return ExitStatus.DONE;
        } catch (CanvassException e) {
            throw ClientFailures.explain(e);
        } finally {
            closeFolder();
        }
    }

    private void checkArguments() {
        if (path.toString().isEmpty()) {
            throw new ToolException(ExitStatus.USAGE, "DIR is empty. Write '.' for the current folder.");
        }
        List<String> all = spec.commandLine().getParseResult().originalArgs();
        int afterSeparator = all.contains("--") ? all.size() - all.indexOf("--") - 1 : 0;
        // A pattern that the shell has expanded must not run as a command.
        if (afterSeparator < command.size()) {
            throw new ToolException(ExitStatus.USAGE, "Put '--' before the command: kvctl pull PREFIX DIR -- COMMAND.");
        }
        if (!commandTimeout.isPositive()) {
            throw new ToolException(ExitStatus.USAGE, "--command-timeout must be more than 0.");
        }
    }

    private void pull(CanvassClient client, String prefix) throws InterruptedException {
        StoredFiles stored = StoredFiles.read(client, prefix);
        NavigableMap<String, Bytes> files = stored.files();
        // A mistyped prefix, or a new cluster at the same URLs, must not empty the folder.
        if (files.isEmpty() && !(hasPulled && pulledCluster.equals(client.clusterId()))) {
            fail(ExitStatus.REFUSED, "There are no files under " + Printable.key(prefix) + ". Nothing was written.");
            return;
        }
        PullPlan plan = update(prefix, files);
        boolean first = !hasPulled;
        hasPulled = true;
        pulledCluster = client.clusterId();
        int written = plan.writes().size();
        int deleted = plan.deletions().size();
        if (first || written + deleted > 0) {
            int skipped = stored.spared().size();
            cluster.print(
                    Output.of(spec),
                    ApiJson.object().put("revision", stored.revision()).put("written", written).put("deleted", deleted)
                            .put("unchanged", files.size() - written).put("skipped", skipped),
                    "Pulled revision " + stored.revision() + ": " + written + " written, " + deleted + " deleted, "
                            + (files.size() - written) + " unchanged."
                            + (skipped == 0 ? "" : " Keys skipped as leased, hidden or ShedLock's: " + skipped + "."));
            if (!command.isEmpty()) {
                runCommand(stored.revision()).ifPresent(problem -> fail(COMMAND_FAILED,
                        "Revision " + stored.revision() + " was written, but the command " + problem + "."));
            }
        }
    }

    private PullPlan update(String prefix, NavigableMap<String, Bytes> files) throws InterruptedException {
        Set<PullPlan.Option> options = EnumSet.noneOf(PullPlan.Option.class);
        if (force) {
            options.add(PullPlan.Option.FORCE);
        }
        if (prune) {
            options.add(PullPlan.Option.PRUNE);
        }
        try {
            AtomicFolder open = folder;
            if (open == null) {
                open = AtomicFolder.open(path, prefix);
                folder = open;
            }
            return open.update(files, options);
        } catch (IOException e) {
            // The next attempt opens the folder again, in case it was deleted.
            closeFolder();
            folder = null;
            throw new ToolException(ExitStatus.REFUSED, Problems.describe(e) + ". The pull failed.");
        }
    }

    /** Returns how the command failed. */
    private Optional<String> runCommand(long revision) throws InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(NativeCommand.of(command)).inheritIO();
        builder.environment().put("CANVASS_REVISION", Long.toString(revision));
        ProcessTree tree = new ProcessTree(builder);
        CompletableFuture<Boolean> overdue = new CompletableFuture<Boolean>()
                .completeOnTimeout(true, commandTimeout.toMillis(), TimeUnit.MILLISECONDS);
        CompletableFuture<Void> _ = overdue.thenRunAsync(tree::terminate);
        try {
            Optional<Integer> status = tree.run();
            return status.isEmpty()
                    ? Optional.of("exceeded --command-timeout, and was ended")
                    : status.filter(code -> code != 0).map(code -> "exited with status " + code);
        } catch (IOException e) {
            return Optional.of("could not be started: " + e.getMessage());
        } finally {
            overdue.cancel(false);
        }
    }

    /** With {@code --watch}, this only warns, and the pull continues at the next change. */
    private void fail(int status, String message) {
        if (!watch) {
            throw new ToolException(status, message);
        }
        warn(message);
    }

    private void warn(String message) {
        (Output.PROGRAM + ": " + message).lines().map(Printable::text).forEach(spec.commandLine().getErr()::println);
    }

    private void closeFolder() {
        AtomicFolder open = folder;
        if (open != null) {
            try {
                open.close();
            } catch (IOException e) {
                warn(Problems.describe(e));
            }
        }
    }
}
