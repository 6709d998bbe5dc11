package io.canvass.kv.tools.keys.folder;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

import io.canvass.client.AuthoredVersion;
import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.Entry;
import io.canvass.client.ReadOption;
import io.canvass.client.UnavailableException;
import io.canvass.kv.node.support.syntax.FileText.Format;
import io.canvass.kv.node.support.syntax.SyntaxCheck;
import io.canvass.kv.node.support.syntax.SyntaxCheck.Finding;
import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.ClientFailures;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.JsonOutput;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.TimeSpan;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.kv.tools.keys.folder.PushPlan.Action;
import io.canvass.kv.tools.keys.folder.PushPlan.Change;
import io.canvass.raft.core.Bytes;
import org.springframework.util.PatternMatchUtils;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ObjectNode;

/** {@code kvctl push}. */
@Command(
        name = "push",
        description = "Write the files of a folder to the keys under PREFIX, in one transaction. Checks the syntax of"
                + " YAML, JSON and properties files, and lists the changes. Hidden files are skipped, and files that"
                + " Git ignores are refused. If others change the prefix meanwhile, nothing is pushed, and the exit"
                + " status is 5.")
public final class PushCommand implements Callable<Integer> {
    static final int DIFFERS = 6;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(index = "0", paramLabel = "DIR")
    private Path folder = Path.of("");

    @Parameters(index = "1", paramLabel = "PREFIX", description = "A missing final slash is added.")
    private String prefixArgument = "";

    @Option(names = "--dry-run", description = "Show the differences, but change nothing.")
    private boolean dryRun;

    @Option(names = "--check", description = "Like --dry-run, but the exit status is 6 if there are differences.")
    private boolean check;

    @Option(names = "--prune",
            description = "Delete the keys that have no file, except leased and hidden keys and ShedLock's. Refuses an"
                    + " empty folder, and one that lacks such a file although its Git commit has it.")
    private boolean prune;

    @Option(names = "--diff", paramLabel = "DETAIL",
            description = "'full' shows the changed lines, which may have secrets. Default: none.")
    private String detail = "none";

    @Option(names = "--unchecked", paramLabel = "PATTERN",
            description = "Do not check the syntax of these files, such as 'templates/*'. Can be repeated.")
    private List<String> unchecked = new ArrayList<>();

    @Option(names = "--ignored", paramLabel = "PATTERN",
            description = "Push these files, such as 'generated/*', although Git ignores them. Can be repeated.")
    private List<String> ignored = new ArrayList<>();

    @Option(names = "--hidden", paramLabel = "NAME", description = "Include this name, such as .env. Can be repeated.")
    private List<String> hidden = new ArrayList<>();

    @Option(names = "--keep", paramLabel = "DURATION", converter = TimeSpan.class,
            description = "How long the copies for an undo stay. 0s keeps none. Default: 30d.")
    private Duration keep = Pushes.USUAL_KEEP;

    @Mixin
    private Fleet.Options instances = new Fleet.Options();

    @Mixin
    private ClusterOptions.WithJson cluster = new ClusterOptions.WithJson();

    @Override
    public Integer call() {
        String prefix = StoredFiles.prefix(prefixArgument);
        Problems.requireUsage(!folder.toString().isEmpty(), "DIR is empty. Write '.' for the current folder.");
        Problems.requireUsage(detail.matches("(?i)full|none"), "--diff must be full or none.");
        Problems.requireUsage(!instances.await || (!dryRun && !check), "--wait cannot be used in a dry run.");
        Problems.requireUsage(instances.maxWait.isPositive() && instances.maxWait.compareTo(Duration.ofHours(1)) <= 0,
                "--max-wait must be between 1ms and 1h.");
        Problems.requireUsage(keep.compareTo(Duration.ofDays(3650)) <= 0, "--keep must be at most 3650d.");
        Problems.requireUsage(instances.expected.isEmpty() || instances.ask || instances.await,
                "--expect needs --ask or --wait.");
        Problems.requireUsage(instances.expected.stream().noneMatch(String::isBlank), "--expect has an empty name.");
        NavigableMap<String, Bytes> files = new SourceFolder(prefix, hidden, this::note).read(folder);
        IgnoredFiles.requireNone(folder, files.keySet(), this::isNamed);
        if (prune && files.isEmpty()) {
            throw new ToolException(ExitStatus.REFUSED, "The folder " + folder + " is empty, so --prune would delete"
                    + " all keys. Nothing was pushed. To delete them, use 'kvctl del --prefix'.");
        }
        try (CanvassClient client = cluster.keyClient()) {
            return push(client, files, StoredFiles.read(client, prefix, hidden));
        } catch (CanvassException e) {
            throw ClientFailures.explain(e);
        }
    }

    private boolean isNamed(String name) {
        return matches(ignored, name) || hidden.contains(name.substring(name.lastIndexOf('/') + 1));
    }

    private static boolean matches(List<String> patterns, String name) {
        return patterns.stream().anyMatch(pattern -> PatternMatchUtils.simpleMatch(pattern, name));
    }

    private int push(CanvassClient client, NavigableMap<String, Bytes> files, StoredFiles stored) {
        PushPlan plan = new PushPlan(files.entrySet().stream().collect(
                Collectors.toMap(file -> Bytes.ofUtf8(stored.prefix() + file.getKey()), Map.Entry::getValue)), stored);
        if (prune) {
            CommittedFiles.requireNone(folder, plan.extraFiles());
            plan.prune();
        }
        plan.requirePullable();
        checkSyntax(files, stored.prefix(), plan);
        plan.changes.forEach(change -> print(change, replaced(client, change)));
        long unchanged = files.size() - plan.count(Action.CREATE) - plan.count(Action.UPDATE);
        PrintWriter out = Output.of(spec);
        if (!cluster.json()) {
            out.println("Compared with revision " + stored.revision() + ": " + plan.count(Action.CREATE)
                    + " to create, " + plan.count(Action.UPDATE) + " to update, " + plan.count(Action.DELETE)
                    + " to delete, " + unchanged + " unchanged."
                    + (plan.extra.isEmpty() ? "" : " Keys without a file, kept: " + plan.extra.size() + "."));
        }
        Output.require(out);
        boolean differs = !plan.changes.isEmpty();
        boolean writes = differs && !dryRun && !check;
        if (differs && (!writes || instances.ask)) {
            plan.requireFit(client);
        }
        // Opened before the commit, so that a missing right changes nothing.
        try (Fleet fleet = instances.ask || instances.await
                ? new Fleet(client, stored, plan.changes, instances) : null) {
            if (fleet != null && instances.ask && differs) {
                fleet.ask().print(out, cluster.json());
            }
            Pushes pushes = new Pushes(client, stored.prefix(), this::note);
            if (!dryRun && !check) {
                pushes.withOldCopies(false);
            }
            Pushes.Stored push = new Pushes.Stored(stored.revision(), false, List.of());
            if (writes) {
                ObjectNode record = ApiJson.object();
                GitCommit.of(folder, files.keySet(), hidden).ifPresent(commit -> record.set("commit", commit));
                push = pushes.commit(plan, stored, record, keep);
            }
            long revision = push.revision();
            String undo = writes ? undoCommand(stored.prefix(), push) : "";
            ObjectNode totals = ApiJson.object().put("revision", revision).put("pushed", writes).put("undo", undo);
            List.of(Action.values()).forEach(action -> totals.put(action.word(), plan.count(action)));
            cluster.print(out, totals.put("unchanged", unchanged), !writes ? "Nothing was changed."
                    : "Pushed as revision " + revision + "." + (undo.isEmpty() ? "" : " To undo it: " + undo));
            out.flush();
            push.requireFinished();
            if (fleet != null && instances.await) {
                fleet.await(revision).print(out, cluster.json());
            }
        }
        return check && differs ? DIFFERS : ExitStatus.DONE;
    }

    /** Empty for the first revision of a store, if its files are not kept. */
    private static String undoCommand(String prefix, Pushes.Stored push) {
        String word = Pushes.shellWord(prefix);
        return push.undoable() ? "kvctl undo --push " + push.revision() + " " + word
                : push.revision() > 1 ? "kvctl undo --revision " + (push.revision() - 1) + " --prefix " + word : "";
    }

    /** A file that is stored already gets only a warning, so that a push after a pull succeeds. */
    private void checkSyntax(NavigableMap<String, Bytes> files, String prefix, PushPlan plan) {
        Set<Bytes> written = Set.copyOf(plan.changes.stream().map(Change::key).toList());
        Problems problems = new Problems();
        files.forEach((name, content) -> {
            if (!matches(unchecked, name)) {
                Optional<Finding> error = SyntaxCheck.error(Format.of(name), content.array());
                if (written.contains(Bytes.ofUtf8(prefix + name))) {
                    error.or(() -> SyntaxCheck.warning(Format.of(name), content.array()))
                            .ifPresent(finding -> problems.add(name, finding.toString()));
                } else {
                    error.ifPresent(
                            finding -> note("Warning: " + Printable.key(name) + " is stored already: " + finding));
                }
            }
        });
        problems.requireNone("Nothing was pushed. Fix these files, or name them in --unchecked.");
    }

    private static Optional<AuthoredVersion> replaced(CanvassClient client, Change change) {
        try {
            return change.revision() == 0 ? Optional.empty() : client.authoredHistory(change.key().toUtf8(),
                    ReadOption.before(change.revision() + 1), ReadOption.limit(1)).stream().findFirst();
        } catch (UnavailableException e) {
            throw e;
        } catch (CanvassException _) {
            // A key that no URL can name is still pruned.
            return Optional.empty();
        }
    }

    private void print(Change change, Optional<AuthoredVersion> replaced) {
        // The value of a key that never was in the folder may be a secret.
        List<String> lines = change.action() == Action.DELETE || !detail.equalsIgnoreCase("full")
                ? List.of()
                : LineDiff.of(change.before().array(), change.after().array());
        PrintWriter out = Output.of(spec);
        if (cluster.json()) {
            ObjectNode line = ApiJson.object().put("action", change.action().word());
            lines.forEach(ApiJson.put(line, "key", change.key().array()).putArray("diff")::add);
            replaced.flatMap(AuthoredVersion::author).ifPresent(author -> line.put("replacedAuthor", author));
            JsonOutput.print(out, line);
        } else {
            out.println(change.action().word() + "  " + Printable.key(change.key().array()) + replaced.map(old ->
                    "  (was revision " + old.revision() + old.author().map(by -> " by " + Printable.key(by)).orElse("")
                            + old.time().map(time -> " at " + time).orElse("") + ")").orElse(""));
            lines.forEach(line -> out.println("    " + line));
        }
    }

    private void note(String text) {
        spec.commandLine().getErr().println(Printable.text(text));
    }
}
