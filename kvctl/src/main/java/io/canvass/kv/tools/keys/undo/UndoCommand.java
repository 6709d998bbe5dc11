package io.canvass.kv.tools.keys.undo;

import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.kv.node.maintenance.backup.SnapshotCheck;
import io.canvass.kv.node.maintenance.backup.SnapshotHeader;
import io.canvass.kv.node.maintenance.backup.archive.OpenBackup;
import io.canvass.kv.node.support.files.TextFile;
import io.canvass.kv.store.CopyReader;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.FolderKeys;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.kv.tools.backup.BackupOptions;
import io.canvass.kv.tools.cli.ClientFailures;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.ProgressLine;
import io.canvass.kv.tools.cli.Session;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.kv.tools.keys.folder.RecordedFolder;
import io.canvass.kv.tools.keys.undo.Change.Action;
import io.canvass.raft.core.Bytes;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kvctl undo}. */
@Command(
        name = "undo",
        description = "Undo a push, or return a key or prefix to an earlier revision or to its content in a backup."
                + " Shows the changes, and asks before it makes them. Keys that have or had a lease, and"
                + " ShedLock's locks, are left alone. So are keys"
                + " that others write meanwhile; the exit status is then 5.")
public final class UndoCommand implements Callable<Integer> {
    static final int CONFLICTS = 5;
    private static final int PREVIEW_LINES = 20;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(paramLabel = "KEY", arity = "0..1")
    private String key = "";

    @Option(names = "--prefix", description = "All keys that begin with KEY. Those that did not exist then are deleted.")
    private boolean prefix;

    @Option(names = "--all", description = "All keys of the store, instead of KEY.")
    private boolean all;

    @Option(names = "--base64", description = "KEY is in base64url, like 'key64' in JSON.")
    private boolean base64;

    @Option(names = "--revision", paramLabel = "REVISION", description = "The revision to return to: the last one before the mistake.")
    private @Nullable Long revision;

    @Option(names = "--last", description = "Return the folder KEY to its state before its last push.")
    private boolean last;

    @Option(names = "--push", paramLabel = "REVISION",
            description = "Return the folder KEY to its state before this push, which 'kvctl pushes' lists.")
    private @Nullable Long push;

    @Option(names = "--backup", paramLabel = "SOURCE", description = BackupOptions.SOURCE)
    private String backup = "";

    @Option(names = "--only-missing", description = "Only create missing keys. Update and delete nothing.")
    private boolean onlyMissing;

    @Option(names = "--keep-after", paramLabel = "REVISION", description = "Leave the keys alone that have changed since this revision.")
    private @Nullable Long keepAfter;

    @Option(names = "--dry-run", description = "List all changes, but do not make them.")
    private boolean dryRun;

    @Option(names = {"-y", "--yes"}, description = "Do not ask. Required without a terminal.")
    private boolean yes;

    @Option(names = "--json", description = "Print a JSON object for each key, with its whole values, and a last one with the totals.")
    private boolean json;

    @Option(
            names = "--work-dir",
            paramLabel = "DIR",
            description = "Holds the changes and the unpacked backup while the command runs. Default: TMPDIR, or /tmp.")
    private Path workDir = Path.of(System.getenv().getOrDefault("TMPDIR", System.getProperty("java.io.tmpdir")));

    @Mixin
    private BackupOptions backups = new BackupOptions();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Override
    public Integer call() throws InterruptedException {
        KeySpan span = span();
        require(Stream.of(last, push != null, revision != null, !backup.isEmpty()).filter(given -> given).count() == 1,
                "Give one of --last, --push, --revision and --backup.");
        boolean ofPush = last || push != null;
        require(!ofPush || !(all || base64 || onlyMissing || keepAfter != null),
                "--last and --push restore a whole folder, so --all, --base64, --only-missing and"
                        + " --keep-after do not apply.");
        require((revision == null || revision > 0) && (keepAfter == null || keepAfter > 0), "A revision must be at least 1.");
        require(revision == null || keepAfter == null || keepAfter >= revision, "--keep-after must not be below --revision.");
        require(Files.isDirectory(workDir) && Files.isWritable(workDir), workDir + " is not a writable directory. Set --work-dir.");
        PrintWriter out = Output.of(spec);
        UndoReport report = json ? new UndoReport.Json(out) : new UndoReport.Text(out, dryRun ? Long.MAX_VALUE : PREVIEW_LINES);
        try (Session session = cluster.session();
                PlanFile plan = new PlanFile(workDir)) {
            if (ofPush) {
                return undoPush(plan, report);
            }
            long compared = preview(session, span, plan, report);
            Output.require(out);
            if (plan.size() > 0 && !yes) {
                confirm();
            }
            report.finished(compared, new PlanWriter(session, report::conflict).write(plan, keepAfter == null ? compared : keepAfter));
            return report.count(Action.CONFLICT) > 0 ? CONFLICTS : ExitStatus.DONE;
        } catch (IOException e) {
            String problem = (e instanceof FileSystemException file && file.getReason() == null ? file.getFile() + ": " : "") + TextFile.reason(e);
            throw new ToolException(ExitStatus.REFUSED, Printable.text(problem).replaceFirst("\\.?$", ". Nothing was changed."));
        }
    }

    /** Unlike any other undo, this is a push itself: it changes all files or none. */
    private int undoPush(PlanFile plan, UndoReport report) throws IOException {
        try (CanvassClient client = cluster.keyClient()) {
            RecordedFolder folder = RecordedFolder.before(client, key, Optional.ofNullable(push), dryRun, this::note);
            compare(new Entries(folder.earlier()), new Entries(folder.current()), Optional.empty(), plan, report);
            report.planned(folder.revision());
            Output.require(Output.of(spec));
            if (plan.size() > 0 && !yes) {
                confirm();
            }
            report.finished(folder.revision(), dryRun ? 0 : folder.restore());
            return ExitStatus.DONE;
        } catch (CanvassException e) {
            throw ClientFailures.explain(e);
        }
    }

    private KeySpan span() {
        // An unset shell variable must not select the whole store.
        require(key.isEmpty() == all, "Give either a KEY that is not empty, or --all.");
        Bytes bytes;
        try {
            bytes = Bytes.wrap(base64 ? Base64.getUrlDecoder().decode(key) : key.getBytes(StandardCharsets.UTF_8));
        } catch (IllegalArgumentException _) {
            throw new ToolException(ExitStatus.USAGE, "KEY is not base64url.");
        }
        require(bytes.size() <= ApplyLimits.MAX_KEY_BYTES, "KEY is longer than " + ApplyLimits.MAX_KEY_BYTES + " bytes.");
        return prefix || all ? KeySpan.prefix(bytes) : KeySpan.only(bytes);
    }

    /** Returns the revision of the current state. It is fixed first, so a write during a backup's download counts as concurrent. */
    private long preview(Session session, KeySpan span, PlanFile plan, UndoReport report) throws IOException, InterruptedException {
        RangePages current = RangePages.latest(session, span);
        Optional<LaterChanges> kept = Optional.ofNullable(keepAfter).map(after -> new LaterChanges(session, span, after, current.revision()));
        CopyReader.Visitor<Iterator<StoredValue>> compare = earlier -> compare(new Entries(earlier), new Entries(current), kept, plan, report);
        if (revision != null) {
            compare.visit(earlier(session, span, revision));
        } else {
            try (UnpackedBackup unpacked = new UnpackedBackup(workDir);
                    OpenBackup source = backups.open(backup)) {
                SnapshotHeader header;
                try (ProgressLine progress = ProgressLine.of(spec, SnapshotCheck.STEPS)) {
                    header = unpacked.unpack(source.content(), progress);
                }
                note("The backup " + source.name() + " has revision " + header.revision() + ", and was made at " + header.createdAt()
                        + (header.clusterId().toString().equals(session.clusterId()) ? "." : " by another cluster, " + header.clusterId() + "."));
                unpacked.read(span, compare);
            }
        }
        kept.ifPresent(LaterChanges::requireIntactHistory);
        report.planned(current.revision());
        return current.revision();
    }

    private Iterator<StoredValue> earlier(Session session, KeySpan span, long wanted) {
        try {
            return RangePages.orKeptAt(session, span, wanted);
        } catch (ToolException e) {
            if (e.exitStatus() != ExitStatus.REFUSED) {
                throw e;
            }
            try (CanvassClient client = cluster.keyClient()) {
                return RecordedFolder.at(client, span, wanted, dryRun, this::note).orElseThrow(() -> e).earlier();
            } catch (CanvassException failure) {
                throw ClientFailures.explain(failure);
            }
        }
    }

    private void compare(Entries earlier, Entries current, Optional<LaterChanges> kept, PlanFile plan, UndoReport report) throws IOException {
        if (earlier.nextKey().isEmpty() && current.nextKey().isEmpty()) {
            throw new ToolException(ExitStatus.REFUSED, "No such key existed then, and none exists now. Check KEY"
                    + (prefix || all ? "" : ", add --prefix") + ", or use an earlier revision or backup.");
        }
        for (Optional<Difference> next = Difference.next(earlier, current); next.isPresent(); next = Difference.next(earlier, current)) {
            Difference difference = next.get();
            if (FolderKeys.kindOf(difference.key()).isPresent()) {
                continue;
            }
            boolean keep = difference.action().writes()
                    && ((onlyMissing && difference.current().isPresent()) || (kept.isPresent() && kept.get().include(difference)));
            Action action = keep ? Action.KEEP : difference.action();
            report.add(action, difference);
            if (action.writes() && !dryRun) {
                plan.add(difference.change());
            }
        }
    }

    /** Asks only the terminal that has shown the changes. */
    private void confirm() {
        Console terminal = Output.of(spec) instanceof Output ? System.console() : null;
        if (terminal == null || !terminal.isTerminal()) {
            throw new ToolException(ExitStatus.REFUSED, "Nothing was changed. Add --yes to make these changes.");
        }
        if (!String.valueOf(terminal.readLine("Make these changes? [y/N] ")).strip().matches("(?i)y|yes")) {
            throw new ToolException(ExitStatus.REFUSED, "Nothing was changed.");
        }
    }

    private void note(String text) {
        spec.commandLine().getErr().println(Printable.text(text));
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new ToolException(ExitStatus.USAGE, otherwise);
        }
    }
}
