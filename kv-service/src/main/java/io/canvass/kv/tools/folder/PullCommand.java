package io.canvass.kv.tools.folder;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
        description = "Write the keys under PREFIX to the files of a folder. Each file is replaced in one"
                + " step. Leased and hidden keys and ShedLock's are skipped. A file is replaced or deleted only"
                + " if an earlier pull wrote it, or if Git can restore it. A folder follows only one prefix.")
public final class PullCommand implements Callable<Integer> {
    static final int COMMAND_FAILED = 5;

    private static final long MAX_RETRY_MILLIS = 30_000;
    /** Each attempt puts the rejected files in place for a moment, and may restart the program. */
    private static final long MAX_REJECTED_RETRY_MILLIS = 600_000;
    private static final long EXIT_WAIT_SECONDS = 5;
    private static final String ACCEPTED = "accepted";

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
                    + " revision is in CANVASS_REVISION. If it fails, the exit status is 5. With --watch, the"
                    + " previous files are put back, and the pull is repeated.")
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

    @Option(names = "--allow-empty", description = "Delete the pulled files if the prefix has no files left.")
    private boolean allowEmpty;

    @Option(names = "--hidden", paramLabel = "NAME", description = "Include this name, such as .env. Can be repeated.")
    private List<String> hidden = new ArrayList<>();

    @Mixin
    private ClusterOptions.WithJson cluster = new ClusterOptions.WithJson();

    /** Opened by the first pull that has files, so that a refusal creates nothing. */
    private volatile @Nullable PulledFolder folder;
    private volatile CompletableFuture<Boolean> attempt = CompletableFuture.completedFuture(true);
    /** Whether the command has succeeded since the start, and since its last failure. */
    private boolean settled;
    private Map<Bytes, Long> tried = Map.of();
    private long retryMillis;
    private long retryAtNanos;
    private String lastWarning = "";

    @Override
    public Integer call() throws InterruptedException {
        String prefix = StoredFiles.prefix(prefixArgument);
        checkArguments();
        // On Ctrl-C or SIGTERM, an update ends first, and a command gets a moment to reject it.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            attempt.completeOnTimeout(true, EXIT_WAIT_SECONDS, TimeUnit.SECONDS).join();
            closeFolder();
        }));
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

    private long pull(CanvassClient client, String prefix) throws InterruptedException {
        StoredFiles stored = StoredFiles.read(client, prefix, hidden);
        Map<String, Bytes> files = stored.files();
        if (files.isEmpty() && !allowEmpty) {
            fail(ExitStatus.REFUSED, "There are no files under " + Printable.key(prefix) + ". Nothing was written."
                    + " --allow-empty would delete the pulled files.");
            return PrefixFollower.UNTIL_A_CHANGE;
        }
        // A write to a skipped key is no reason to try rejected files early.
        if (!settled && !tried.isEmpty() && stored.revisions().equals(tried) && retryAtNanos - System.nanoTime() > 0) {
            return TimeUnit.NANOSECONDS.toMillis(retryAtNanos - System.nanoTime());
        }
        attempt = new CompletableFuture<>();
        try {
            PulledFolder open = folder == null ? new PulledFolder(path) : folder;
            folder = open;
            return update(open, stored, files);
        } catch (IOException e) {
            // The next attempt opens the folder again, in case it was deleted.
            closeFolder();
            folder = null;
            throw new ToolException(ExitStatus.REFUSED, Problems.describe(e) + ". The pull failed.");
        } finally {
            attempt.complete(true);
        }
    }

    private long update(PulledFolder open, StoredFiles stored, Map<String, Bytes> files)
            throws IOException, InterruptedException {
        String followed = open.note("prefix");
        if (!followed.isEmpty() && !followed.equals(stored.prefix()) && open.names().findAny().isPresent()) {
            throw new ToolException(ExitStatus.REFUSED, path + " has the files of the prefix " + Printable.key(followed)
                    + ". Nothing was written. Use another folder. To replace those files, first delete .kvctl/prefix.");
        }
        PullPlan plan = new PullPlan(open, files, new PullPlan.Options(force, prune, watch, hidden));
        open.note("prefix", stored.prefix());
        String accepted = open.note(ACCEPTED);
        PulledFolder.Version before = open.update(files, plan);
        boolean changed = !before.files().isEmpty();
        if (changed || !settled) {
            open.note(ACCEPTED, changed ? "" : accepted);
            report(stored, plan.writes.size(), plan.deletions.size());
            settled = command.isEmpty() || runCommand(open, Long.toString(stored.revision()));
        }
        if (settled) {
            warn(plan.edited.isEmpty() ? "" : "These files keep their local changes: " + plan.edited);
            return plan.edited.isEmpty() ? PrefixFollower.UNTIL_A_CHANGE : PrefixFollower.RETRY_MILLIS;
        }
        boolean rejected = false;
        if (changed) {
            open.write(before);
            open.note(ACCEPTED, accepted);
            warn("The previous files are back in place.");
            rejected = runCommand(open, accepted.isEmpty() ? "0" : accepted);
            // The program may be waiting for its first valid files.
            if (!rejected && accepted.isEmpty()) {
                open.update(files, plan);
                warn("The command has never accepted the previous files, so the new ones were written again.");
            }
        }
        return backOff(stored, rejected ? MAX_REJECTED_RETRY_MILLIS : MAX_RETRY_MILLIS);
    }

    private long backOff(StoredFiles stored, long maxMillis) {
        boolean again = stored.revisions().equals(tried);
        retryMillis = again ? Math.min(2 * retryMillis, maxMillis) : PrefixFollower.RETRY_MILLIS;
        retryAtNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(retryMillis);
        tried = stored.revisions();
        warn("The pull will be tried again in " + retryMillis / 1000 + " s, or at the next change.");
        return retryMillis;
    }

    private void report(StoredFiles stored, int written, int deleted) {
        int unchanged = stored.managed().size() - written;
        int skipped = stored.spared().size();
        cluster.print(Output.of(spec),
                ApiJson.object().put("revision", stored.revision()).put("written", written).put("deleted", deleted)
                        .put("unchanged", unchanged).put("skipped", skipped),
                "Pulled revision " + stored.revision() + ": " + written + " written, " + deleted + " deleted, "
                        + unchanged + " unchanged."
                        + (skipped == 0 ? "" : " Keys skipped as leased, hidden or ShedLock's: " + skipped + "."));
    }

    /** Returns whether the command has accepted the files. */
    private boolean runCommand(PulledFolder open, String revision) throws IOException, InterruptedException {
        Optional<String> problem = problemOfCommand(revision);
        problem.ifPresent(text -> fail(COMMAND_FAILED, "The files were written, but the command " + text + "."));
        if (problem.isEmpty()) {
            open.note(ACCEPTED, revision);
        }
        return problem.isEmpty();
    }

    private Optional<String> problemOfCommand(String revision) throws InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(NativeCommand.of(command)).inheritIO();
        builder.environment().put("CANVASS_REVISION", revision);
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

    /** With {@code --watch}, this only warns. */
    private void fail(int status, String message) {
        if (!watch) {
            throw new ToolException(status, message);
        }
        warn(message);
    }

    /** Does not repeat the last message. An empty one says that its problem is over. */
    private void warn(String message) {
        if (!message.isEmpty() && !message.equals(lastWarning)) {
            (Output.PROGRAM + ": " + message).lines().map(Printable::text)
                    .forEach(spec.commandLine().getErr()::println);
        }
        lastWarning = message;
    }

    private void closeFolder() {
        PulledFolder open = folder;
        if (open != null) {
            try {
                open.close();
            } catch (IOException e) {
                warn(Problems.describe(e));
            }
        }
    }
}
