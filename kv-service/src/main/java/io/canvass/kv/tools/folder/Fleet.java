package io.canvass.kv.tools.folder;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.canvass.client.CanvassClient;
import io.canvass.client.Entry;
import io.canvass.client.KeyRange;
import io.canvass.client.Lease;
import io.canvass.client.PreconditionFailedException;
import io.canvass.client.PrefixCache;
import io.canvass.client.ReadOption;
import io.canvass.client.WriteOption;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.TimeSpan;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.kv.tools.folder.PushPlan.Action;
import io.canvass.kv.tools.folder.PushPlan.Change;
import org.springframework.util.PatternMatchUtils;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** The running instances of a folder, which a push asks and waits for. Silence never counts as a yes. */
final class Fleet implements AutoCloseable {
    /** The exit status if the push is stored, but not every instance has applied it. */
    static final int NOT_APPLIED = 7;

    private static final String FORMAT = "canvass-proposal-1";
    private static final int MAX_PROPOSAL_BYTES = 1 << 20;
    private static final Duration PROPOSAL_TTL = Duration.ofSeconds(10);
    private static final int MAX_NAMES = 20;

    private final CanvassClient client;
    private final StoredFiles stored;
    private final List<Change> changes;
    private final List<String> keys;
    private final Options options;
    private final Consumer<String> notes;
    private final PrefixCache cache;
    /** By key. It also keeps the last report of an instance whose key is gone. */
    private final Map<String, Instance> instances = new HashMap<>();
    /** The reports before the push has written anything. */
    private final List<Report> initial;

    /** The options of push that concern the instances. */
    static final class Options {
        @Option(names = "--ask",
                description = "First let the running Spring applications check the changed files, and push only if all"
                        + " accept them. With --dry-run, only ask.")
        boolean ask;

        @Option(names = "--wait",
                description = "Wait until the running Spring applications have applied the push. The exit status is 7"
                        + " if one has not.")
        boolean await;

        @Option(names = "--max-wait", paramLabel = "DURATION", converter = TimeSpan.class,
                description = "How long each step of --ask and --wait may take, up to 1h. Default: 30s.")
        Duration maxWait = Duration.ofSeconds(30);

        @Option(names = "--unread", paramLabel = "PATTERN",
                description = "With --ask or --wait, allow changes of these files even if no running instance reads"
                        + " them, such as '*-staging.yml'. Can be repeated.")
        List<String> unread = new ArrayList<>();
    }

    /** @param refusal empty for a yes */
    private record Verdict(String refusal, List<String> files) {}

    private record Instance(Report report, boolean gone) {
        String name() {
            return report.name();
        }
    }

    Fleet(CanvassClient client, StoredFiles stored, List<Change> changes, Options options, Consumer<String> notes) {
        this.client = client;
        this.stored = stored;
        this.changes = changes;
        this.keys = changes.stream().map(change -> change.key().toUtf8()).toList();
        this.options = options;
        this.notes = notes;
        this.cache = client.cache(Report.prefix(stored.prefix()));
        cache.addListener((_, reports) -> note(reports));
        this.initial = instances().stream().map(Instance::report).toList();
    }

    /**
     * Returns the number of instances that accept the changes.
     *
     * @throws ToolException unless all do
     */
    int ask() {
        byte[] proposal = proposal();
        Set<String> unchecked = new TreeSet<>();
        Lease lease = client.lease(PROPOSAL_TTL);
        try {
            // The revision names the proposal, so an answer to a replaced one does not count.
            long id = propose(proposal, lease);
            return collect(ExitStatus.REFUSED, "Nothing was pushed.", report -> {
                JsonNode answer = report.json().path("answer");
                if (answer.path("proposal").asLong(0) != id || answer.path("base").asLong(0) < report.needed(stored)) {
                    return Optional.empty();
                }
                unchecked.addAll(Report.texts(answer.path("unchecked")));
                return Optional.of(
                        new Verdict(answer.path("refusal").asString(""), Report.texts(answer.path("files"))));
            });
        } finally {
            unchecked.forEach(name -> notes.accept("Warning: The instances cannot check " + name + " in a proposal."));
            // If this fails, the proposal expires.
            lease.closeAsync().handle((_, _) -> true).join();
        }
    }

    private byte[] proposal() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeUTF(FORMAT);
            for (Change change : changes) {
                out.writeUTF(name(change.key().toUtf8()));
                out.writeInt(change.action() == Action.DELETE ? -1 : change.after().size());
                out.write(change.after().array());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (bytes.size() > MAX_PROPOSAL_BYTES) {
            throw new ToolException(ExitStatus.REFUSED, "The changed files take " + bytes.size() + " bytes, but --ask"
                    + " allows " + MAX_PROPOSAL_BYTES + ". Nothing was pushed. Push them in parts.");
        }
        return bytes.toByteArray();
    }

    private String name(String key) {
        return key.substring(stored.prefix().length());
    }

    /** A folder has one proposal at a time. */
    private long propose(byte[] proposal, Lease lease) {
        String key = Report.beside(stored.prefix(), "proposal");
        for (long began = System.nanoTime(); ; pause(200)) {
            Optional<Entry> other = client.list(KeyRange.between(key, key + '\0'), ReadOption.keysOnly()).findFirst();
            try {
                if (other.flatMap(Entry::lease).isEmpty()) {
                    return client.put(key, proposal, WriteOption.lease(lease),
                            WriteOption.ifRevision(other.map(Entry::revision).orElse(0L))).revision();
                }
            } catch (PreconditionFailedException _) {
                // Another push was quicker.
            }
            if (isOver(began)) {
                throw new ToolException(PushPlan.CONFLICT, "Another push is asking the instances, and holds "
                        + Printable.key(key) + ". Nothing was pushed. Try again.");
            }
        }
    }

    /**
     * Returns the number of instances that have applied the revision. Without changes, these are all instances.
     *
     * @throws ToolException unless all have
     */
    int await(long revision) {
        return collect(NOT_APPLIED, "The store has the files, as revision " + revision + ".", report ->
                switch (report.state(keys.isEmpty() ? report.needed(stored) : revision)) {
                    case CURRENT -> Optional.of(new Verdict("", keys.stream().filter(report::reads).toList()));
                    case REFUSED -> Optional.of(new Verdict(
                            report.problem().isEmpty() ? "Its log has the reason" : report.problem(), List.of()));
                    case BEHIND -> Optional.empty();
                });
    }

    /** Waits for each instance that reads a changed file, also for one that starts meanwhile, until its key is gone. */
    private int collect(int status, String conclusion, Function<Report, Optional<Verdict>> judge) {
        Map<String, Report> concerned = new TreeMap<>();
        initial.stream().filter(this::isConcerned).forEach(report -> concerned.put(report.name(), report));
        Map<String, Verdict> verdicts = new TreeMap<>();
        Map<String, Long> seen = new HashMap<>();
        List<Instance> silent;
        for (long began = System.nanoTime(); ; pause(20)) {
            List<Instance> all = instances();
            for (Instance instance : all) {
                Report report = instance.report();
                if (!Objects.equals(seen.put(report.name(), report.written()), report.written())
                        && (concerned.containsKey(report.name()) || isConcerned(report))) {
                    concerned.putIfAbsent(report.name(), report);
                    judge.apply(report).ifPresent(verdict -> verdicts.put(report.name(), verdict));
                }
            }
            silent = all.stream().filter(instance -> !instance.report().isStopping()
                    && concerned.containsKey(instance.name()) && !verdicts.containsKey(instance.name())).toList();
            if ((silent.stream().allMatch(Instance::gone) && cache.isCurrent()) || isOver(began)) {
                break;
            }
        }
        List<String> problems = problems(concerned, verdicts, silent);
        if (!problems.isEmpty()) {
            throw new ToolException(status,
                    problems.stream().map(Printable::text).collect(Collectors.joining("\n")) + "\n" + conclusion);
        }
        return verdicts.size();
    }

    private boolean isConcerned(Report report) {
        return keys.isEmpty() || keys.stream().anyMatch(report::reads);
    }

    private List<String> problems(Map<String, Report> concerned, Map<String, Verdict> verdicts, List<Instance> silent) {
        List<String> problems = new ArrayList<>();
        verdicts.keySet().stream().collect(Collectors.groupingBy(
                name -> Objects.requireNonNull(verdicts.get(name)).refusal(), TreeMap::new, Collectors.toList()))
                .tailMap("", false)
                .forEach((refusal, names) -> problems.add("Refused by " + list(names) + ": " + refusal));
        List<String> late = silent.stream().filter(instance -> !instance.gone()).map(Instance::name).sorted().toList();
        if (!late.isEmpty() || !cache.isCurrent()) {
            problems.add("No answer in time (--max-wait) from " + (late.isEmpty() ? "the store" : list(late)) + ".");
        }
        List<String> lost = silent.stream().filter(Instance::gone).map(Instance::name).sorted().toList();
        if (!lost.isEmpty()) {
            problems.add("Lost contact with " + list(lost) + " before an answer. Check for a crash, a hang or a"
                    + " broken connection. The next push leaves out an instance that no longer reports.");
        }
        if (!problems.isEmpty()) {
            return problems;
        }
        concerned.values().stream().collect(Collectors.groupingBy(
                report -> report.application() + " (" + report.profiles() + ")", TreeMap::new, Collectors.toList()))
                .forEach((kind, reports) -> {
                    if (reports.stream().map(Report::name).noneMatch(verdicts::containsKey)) {
                        problems.add("Every instance of " + kind + " has stopped without an answer.");
                    }
                });
        Set<String> read = new HashSet<>();
        verdicts.values().forEach(verdict -> read.addAll(verdict.files()));
        // An instance no longer reads a file whose import the push has removed.
        List<String> unread = keys.stream()
                .filter(key -> !read.contains(key) && concerned.values().stream().noneMatch(first -> first.reads(key)))
                .map(this::name).toList();
        String[] allowed = options.unread.toArray(String[]::new);
        if (!unread.stream().allMatch(name -> PatternMatchUtils.simpleMatch(allowed, name))) {
            problems.add("No running instance reports that it reads " + list(unread) + ". Set"
                    + " canvass.config.report=true in the applications, or name these files in --unread.");
        } else if (!unread.isEmpty()) {
            notes.accept("Warning: No running instance reports that it reads " + list(unread) + ".");
        } else if (concerned.isEmpty()) {
            problems.add("No running instance reports. Set canvass.config.report=true in the applications.");
        }
        return problems;
    }

    private synchronized void note(List<io.canvass.client.Change> reports) {
        for (var change : reports) {
            change.value().filter(entry -> entry.lease().isPresent()).ifPresentOrElse(
                    entry -> instances.put(entry.key(), new Instance(Report.of(stored.prefix(), entry), false)),
                    () -> instances.computeIfPresent(change.key(), (_, last) -> new Instance(last.report(), true)));
        }
    }

    private synchronized List<Instance> instances() {
        return List.copyOf(instances.values());
    }

    private static String list(List<String> names) {
        return names.stream().limit(MAX_NAMES).map(Printable::key).collect(Collectors.joining(", "))
                + (names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more" : "");
    }

    private boolean isOver(long beganNanos) {
        return System.nanoTime() - beganNanos >= options.maxWait.toNanos();
    }

    private static void pause(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new ToolException(ExitStatus.UNKNOWN, "Interrupted while waiting for the instances.");
        }
    }

    @Override
    public void close() {
        cache.close();
    }
}
