package io.canvass.kv.tools.keys.folder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

    private static final long MAX_RETRY_MILLIS = 30_000;
    /** Each attempt puts the rejected files in place for a moment, and may restart the program. */
    private static final long MAX_REJECTED_RETRY_MILLIS = 600_000;
    private static final String ACCEPTED = "accepted";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(index = "0", paramLabel = "PREFIX", description = "A missing final slash is added.")
    private String prefixArgument = "";

    @Parameters(index = "1", paramLabel = "DIR")
    private Path path = Path.of("");

    @Parameters(index = "2..*", paramLabel = "COMMAND",
            description = "Runs after the first pull, and after each that changes a file. Put '--' before it. The"
                    + " revision is in CANVASS_REVISION. If it fails, the previous files are put back, and the exit"
                    + " status is 5. With --watch, the pull is repeated.")
    private List<String> command = List.of();

    @Option(names = "--watch", description = "Follow the changes until interrupted.")
    private boolean watch;

    @Option(names = "--force", description = "Also replace files that have local changes.")
    private boolean force;

    @Option(names = "--prune", description = "Also delete the other files that have no key, if Git can restore them.")
    private boolean prune;

    @Option(names = "--command-timeout", paramLabel = "TIME", converter = TimeSpan.class, defaultValue = "60s",
            description = "End the command after this time. Default: ${DEFAULT-VALUE}.")
    private Duration commandTimeout = Duration.ZERO;

    @Option(names = "--allow-empty", description = "Delete the pulled files if the prefix has no files left.")
    private boolean allowEmpty;

    @Option(names = "--hidden", paramLabel = "NAME", description = "Include this name, such as .env. Can be repeated.")
    private List<String> hidden = new ArrayList<>();

    @Option(names = "--copies", paramLabel = "DIR",
            description = "Keep a copy of the files here, and link .kvctl/current to it. 'none' deletes the copies.")
    private String copies = "";

    @Mixin
    private ClusterOptions.WithJson cluster = new ClusterOptions.WithJson();

    /** Opened by the first pull that has files, so that a refusal creates nothing. */
    private volatile @Nullable PulledFolder folder;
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
        // On Ctrl-C or SIGTERM, files that the command has not accepted yet are taken back.
        Runtime.getRuntime().addShutdownHook(new Thread(this::closeFolder));
        try {
            // The files of a killed pull are taken back even while the store is down.
            if (Files.exists(path.resolve(PulledFolder.STATE + "/undo"))) {
                open();
            }
            if (watch) {
                new PrefixFollower(prefix, client -> pull(client, prefix), this::warn)
                        .follow(cluster::keyClient, cluster::expectsNewTokens);
            } else {
                try (CanvassClient client = cluster.keyClient()) {
                    pull(client, prefix);
                }
            }
            return settled ? ExitStatus.DONE : COMMAND_FAILED;
        } catch (CanvassException e) {
            throw ClientFailures.explain(e);
        } catch (IOException e) {
            throw new ToolException(ExitStatus.REFUSED, Problems.describe(e) + ". The pull failed.");
        } finally {
            closeFolder();
        }
    }

    private void checkArguments() {
        Problems.requireUsage(!path.toString().isEmpty(), "DIR is empty. Write '.' for the current folder.");
        List<String> all = spec.commandLine().getParseResult().originalArgs();
        int afterSeparator = all.contains("--") ? all.size() - all.indexOf("--") - 1 : 0;
        // A pattern that the shell has expanded must not run as a command.
        Problems.requireUsage(afterSeparator >= command.size(),
                "Put '--' before the command: kvctl pull PREFIX DIR -- COMMAND.");
        Problems.requireUsage(commandTimeout.isPositive(), "--command-timeout must be more than 0.");
        Problems.requireUsage(copies.isEmpty() || copies.equals(CurrentCopy.NONE) || Files.isDirectory(Path.of(copies)),
                "--copies must be an existing folder, or 'none'.");
    }

    private PulledFolder open() throws IOException {
        folder = folder == null ? new PulledFolder(path, new CurrentCopy(copies, this::warn)) : folder;
        return folder;
    }

    private long pull(CanvassClient client, String prefix) throws InterruptedException {
        StoredFiles stored = StoredFiles.read(client, prefix, hidden);
        Map<String, Bytes> files = stored.files();
        if (files.isEmpty() && !allowEmpty) {
            String message = "There are no files under " + Printable.key(prefix) + ". Nothing was written."
                    + " --allow-empty would delete the pulled files.";
            if (!watch) {
                throw new ToolException(ExitStatus.REFUSED, message);
            }
            warn(message);
            return PrefixFollower.UNTIL_A_CHANGE;
        }
        // A write to a skipped key is no reason to try rejected files early.
        if (!settled && !tried.isEmpty() && stored.revisions().equals(tried) && retryAtNanos - System.nanoTime() > 0) {
            return TimeUnit.NANOSECONDS.toMillis(retryAtNanos - System.nanoTime());
        }
        try {
            return update(open(), stored, files);
        } catch (IOException e) {
            // The next attempt opens the folder again, in case it was deleted.
            closeFolder();
            throw new ToolException(ExitStatus.REFUSED, Problems.describe(e) + ". The pull failed.");
        }
    }

    private long update(PulledFolder open, StoredFiles stored, Map<String, Bytes> files)
            throws IOException, InterruptedException {
        String followed = open.note("prefix");
        boolean first = open.names().isEmpty();
        if (!followed.isEmpty() && !followed.equals(stored.prefix()) && !first) {
            throw new ToolException(ExitStatus.REFUSED, path + " has the files of the prefix " + Printable.key(followed)
                    + ". Nothing was written. Use another folder. To replace those files, first delete .kvctl/prefix.");
        }
        PullPlan.Options options = new PullPlan.Options(force, prune, watch, hidden);
        PullPlan plan = new PullPlan(open, files, options);
        open.update(files, plan.changed);
        if (!plan.changed.isEmpty() || !settled) {
            open.note("prefix", stored.prefix());
            report(stored, plan.changed.size() - plan.deletions.size(), plan.deletions.size());
            settled = command.isEmpty() || runCommand(open, Long.toString(stored.revision()));
        }
        boolean rejected = false;
        if (!settled && !plan.changed.isEmpty() && (watch || !first)) {
            String accepted = open.note(ACCEPTED);
            open.undo();
            warn("The previous files are back in place.");
            rejected = runCommand(open, accepted.isEmpty() ? "0" : accepted);
            // The program may be waiting for its first valid files.
            if (!rejected && accepted.isEmpty()) {
                open.update(files, new PullPlan(open, files, options).changed);
                warn("The command has never accepted the previous files, so the new ones were written again.");
            }
        } else if (command.isEmpty() && !plan.changed.isEmpty()) {
            open.note(ACCEPTED, "");
        }
        open.keep(files);
        if (settled) {
            warn(plan.edited.isEmpty() ? "" : "These files keep their local changes: " + plan.edited);
            return plan.edited.isEmpty() ? PrefixFollower.UNTIL_A_CHANGE : PrefixFollower.RETRY_MILLIS;
        }
        return watch ? backOff(stored, rejected ? MAX_REJECTED_RETRY_MILLIS : MAX_RETRY_MILLIS) : 0;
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
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().put("CANVASS_REVISION", revision);
        ProcessTree tree = new ProcessTree(builder);
        CompletableFuture<Boolean> overdue = new CompletableFuture<Boolean>()
                .completeOnTimeout(true, commandTimeout.toMillis(), TimeUnit.MILLISECONDS);
        CompletableFuture<Void> _ = overdue.thenRunAsync(tree::terminate);
        String problem;
        try {
            problem = tree.run().map(status -> status == 0 ? "" : "exited with status " + status)
                    .orElse("exceeded --command-timeout, and was ended");
        } catch (IOException e) {
            problem = "could not be started: " + e.getMessage();
        } finally {
            overdue.cancel(false);
        }
        if (problem.isEmpty()) {
            open.note(ACCEPTED, revision);
        } else {
            warn("The files were written, but the command " + problem + ".");
        }
        return problem.isEmpty();
    }

    /** Prints a warning unless it repeats the last one. An empty message marks the problem as over. */
    private void warn(String message) {
        if (!message.isEmpty() && !message.equals(lastWarning)) {
            (Output.PROGRAM + ": " + message).lines().map(Printable::text)
                    .forEach(spec.commandLine().getErr()::println);
        }
        lastWarning = message;
    }

    private void closeFolder() {
        try (PulledFolder _ = folder) {
            folder = null;
        } catch (IOException e) {
            warn(Problems.describe(e));
        }
    }
}
