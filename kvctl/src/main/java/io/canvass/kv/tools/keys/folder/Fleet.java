package io.canvass.kv.tools.keys.folder;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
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
import java.util.function.Function;
import java.util.stream.Collectors;

import io.canvass.client.CanvassClient;
import io.canvass.client.Condition;
import io.canvass.client.KeyRange;
import io.canvass.client.Lease;
import io.canvass.client.ReadOption;
import io.canvass.client.Transaction;
import io.canvass.client.TransactionResult;
import io.canvass.client.Watch;
import io.canvass.kv.store.model.FolderKeys;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.TimeSpan;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.kv.tools.keys.folder.PushPlan.Action;
import io.canvass.kv.tools.keys.folder.PushPlan.Change;
import io.canvass.kv.tools.keys.folder.Reports.Instance;
import org.springframework.util.PatternMatchUtils;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/**
 * The running application instances that import a folder, which a push asks and waits for. Silence never counts as
 * acceptance.
 */
final class Fleet implements AutoCloseable {
    /** The exit status if the push is stored, but not every instance has applied it. */
    static final int NOT_APPLIED = 7;

    private static final String FORMAT = "canvass-proposal-2";
    private static final int MAX_PROPOSAL_BYTES = 1 << 20;
    private static final Duration PROPOSAL_TTL = Duration.ofSeconds(10);
    private static final int MAX_NAMES = 20;
    private static final String WITHOUT_INSTANCES = " If the applications are down, push without --ask and --wait.";

    private final CanvassClient client;
    private final StoredFiles stored;
    private final List<Change> changes;
    private final List<String> keys;
    private final Options options;
    private final Reports reports;
    private final Watch watch;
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

        @Option(names = "--expect", paramLabel = "APPLICATION", split = ",",
                description = "With --ask or --wait, fail unless these applications run and report, such as"
                        + " shop,billing/prod. A profile follows a slash. Files that no running instance reads are then"
                        + " only listed.")
        List<String> expected = new ArrayList<>();

        @Option(names = "--unread", paramLabel = "PATTERN",
                description = "With --ask or --wait, allow changes of these files even if no running instance reads"
                        + " them, such as '*-staging.yml'. Can be repeated.")
        List<String> unread = new ArrayList<>();
    }

    /** @param refusal empty if the instance accepts */
    private record Answer(Report report, String refusal, List<String> files) {}

    Fleet(CanvassClient client, StoredFiles stored, List<Change> changes, Options options) {
        this.client = client;
        this.stored = stored;
        this.changes = changes;
        this.keys = changes.stream().map(change -> change.key().toUtf8()).toList();
        this.options = options;
        this.reports = new Reports(client, stored.prefix());
        this.initial = reports.instances().stream().map(Instance::report).toList();
        this.watch = reports.follow();
    }

    /**
     * Returns what the instances have checked.
     *
     * @throws ToolException unless all accept the changes
     */
    Verdict ask() {
        long bytes = changes.stream().mapToLong(change -> change.key().size() + change.after().size()).sum();
        if (bytes > MAX_PROPOSAL_BYTES) {
            throw new ToolException(ExitStatus.REFUSED, "The changed files take " + bytes + " bytes, but --ask"
                    + " allows " + MAX_PROPOSAL_BYTES + ". Nothing was pushed. Push them in parts.");
        }
        Lease lease = client.lease(PROPOSAL_TTL);
        try {
            // The revision names the proposal, so an answer to a replaced one does not count.
            long id = propose(lease);
            return collect(ExitStatus.REFUSED, "Nothing was pushed.", report -> {
                JsonNode answer = report.answer();
                if (answer.path("proposal").asLong(0) != id || answer.path("base").asLong(0) < report.needed(stored)) {
                    return Optional.empty();
                }
                return Optional.of(
                        new Answer(report, answer.path("refusal").asString(""), Report.texts(answer.path("files"))));
            }).accepted();
        } finally {
            // If this fails, the proposal expires.
            lease.closeAsync().handle((_, _) -> true).join();
        }
    }

    private String name(String key) {
        return key.substring(stored.prefix().length());
    }

    /** A folder has one proposal at a time. Each file has its own key, which only the file's readers may read. */
    private long propose(Lease lease) {
        String area = FolderKeys.of(stored.prefix());
        String key = area + FolderKeys.PROPOSAL;
        for (long began = System.nanoTime(); ; pause(200)) {
            if (client.get(key).isEmpty()) {
                Transaction proposal = client.transaction().when(Condition.absent(key))
                        .put(key, FORMAT.getBytes(StandardCharsets.UTF_8), lease);
                for (Change change : changes) {
                    proposal.put(area + FolderKeys.PROPOSED + name(change.key().toUtf8()),
                            ByteBuffer.allocate(1 + change.after().size())
                                    .put((byte) (change.action() == Action.DELETE ? '-' : '+'))
                                    .put(change.after().array()).array(), lease);
                }
                TransactionResult result = proposal.commit();
                if (result.succeeded()) {
                    return result.revision();
                }
            }
            if (isOver(began)) {
                throw new ToolException(PushPlan.CONFLICT, "Another push is asking the instances, and holds "
                        + Printable.key(key) + ". Nothing was pushed. Try again, or delete that key if no push runs.");
            }
        }
    }

    /**
     * Waits until the instances have applied the revision. If the push has changed nothing, it waits for all instances.
     *
     * @throws ToolException if one has not applied it
     */
    Verdict await(long revision) {
        return collect(NOT_APPLIED, "The store has the files, as revision " + revision + ".", report ->
                switch (report.state(keys.isEmpty() ? report.needed(stored) : revision)) {
                    case CURRENT -> Optional.of(new Answer(report, "", keys.stream().filter(report::reads).toList()));
                    case REFUSED -> Optional.of(new Answer(report,
                            report.problem().isEmpty() ? "Its log has the reason" : report.problem(), List.of()));
                    case BEHIND -> Optional.empty();
                }).applied();
    }

    /** Waits for each instance that reads a changed file, also for one that starts meanwhile, until its key is gone. */
    private Verdict collect(int status, String conclusion, Function<Report, Optional<Answer>> judge) {
        Map<String, Report> concerned = new TreeMap<>();
        initial.stream().filter(this::isConcerned).forEach(report -> concerned.put(report.name(), report));
        Map<String, Answer> answers = new TreeMap<>();
        Map<String, Long> seen = new HashMap<>();
        List<Instance> silent;
        for (long began = System.nanoTime(); ; pause(20)) {
            List<Instance> all = reports.instances();
            for (Instance instance : all) {
                Report report = instance.report();
                if (!Objects.equals(seen.put(report.name(), report.written()), report.written())
                        && (concerned.containsKey(report.name()) || isConcerned(report))) {
                    concerned.putIfAbsent(report.name(), report);
                    judge.apply(report).ifPresent(answer -> answers.put(report.name(), answer));
                }
            }
            silent = all.stream().filter(instance -> (!instance.report().isStopping() || instance.starting())
                    && concerned.containsKey(instance.name()) && !answers.containsKey(instance.name())).toList();
            if ((!mayAnswer(silent) && reports.isCurrent()) || isOver(began)) {
                break;
            }
        }
        // An instance that cannot start must not block the push that repairs it, so it is only listed.
        List<String> starting = silent.stream().filter(Instance::starting).map(Instance::name).sorted().toList();
        starting.forEach(concerned::remove);
        List<String> unread = unread(concerned, answers);
        List<String> problems = refusals(answers, silent.stream().filter(one -> !one.starting()).toList());
        if (problems.isEmpty()) {
            problems = absences(concerned, answers, unread);
        }
        List<String> incomplete = reports.incomplete();
        if (!problems.isEmpty()) {
            if (!incomplete.isEmpty()) {
                problems.add(Reports.INCOMPLETE + ": " + list(incomplete) + ".");
            }
            throw new ToolException(status,
                    problems.stream().map(Printable::text).collect(Collectors.joining("\n")) + "\n" + conclusion);
        }
        return new Verdict(answers.values().stream().map(Answer::report).toList(), unread, starting,
                olderStarters(), incomplete);
    }

    /**
     * The instances with the starter of build 238c4bf9, which reports beside the folder. They are not asked, and do not
     * count as accepting.
     */
    private List<String> olderStarters() {
        String prefix = stored.prefix().replaceFirst("/\\z", ".canvass/instances/");
        return !StoredFiles.mayRead(client, prefix) ? List.of()
                : client.list(KeyRange.prefix(prefix), ReadOption.keysOnly()).filter(entry -> entry.lease().isPresent())
                        .map(entry -> entry.key().substring(prefix.length())).toList();
    }

    /** In a crash loop, each attempt has a key of its own. After one has failed, the others are not awaited. */
    private static boolean mayAnswer(List<Instance> silent) {
        Set<String> failing = silent.stream().filter(one -> one.gone() && one.starting())
                .map(one -> one.report().kind()).collect(Collectors.toSet());
        return silent.stream()
                .anyMatch(one -> !one.gone() && !(one.starting() && failing.contains(one.report().kind())));
    }

    private boolean isConcerned(Report report) {
        return keys.isEmpty() || keys.stream().anyMatch(report::reads);
    }

    private List<String> refusals(Map<String, Answer> answers, List<Instance> silent) {
        List<String> problems = new ArrayList<>();
        answers.values().stream().collect(Collectors.groupingBy(Answer::refusal, TreeMap::new,
                        Collectors.mapping(answer -> answer.report().name(), Collectors.toList())))
                .tailMap("", false)
                .forEach((refusal, names) -> problems.add("Refused by " + list(names) + ": " + refusal));
        List<String> late = silent.stream().filter(instance -> !instance.gone()).map(Instance::name).sorted().toList();
        if (!late.isEmpty() || !reports.isCurrent()) {
            problems.add("No answer in time (--max-wait) from " + (late.isEmpty() ? "the store" : list(late)) + ".");
        }
        List<String> lost = silent.stream().filter(Instance::gone).map(Instance::name).sorted().toList();
        if (!lost.isEmpty()) {
            problems.add("Lost contact with " + list(lost) + " before an answer. Check for a crash, a hang or a"
                    + " broken connection. The next push leaves out an instance that no longer reports.");
        }
        return problems;
    }

    private List<String> unread(Map<String, Report> concerned, Map<String, Answer> answers) {
        Set<String> read = new HashSet<>();
        answers.values().forEach(answer -> read.addAll(answer.files()));
        // The earlier reports count too, because an instance no longer reads a file whose import this push has removed.
        return keys.stream()
                .filter(key -> !read.contains(key) && concerned.values().stream().noneMatch(first -> first.reads(key)))
                .map(this::name).toList();
    }

    private List<String> absences(Map<String, Report> concerned, Map<String, Answer> answers, List<String> unread) {
        List<String> problems = new ArrayList<>();
        concerned.values().stream().collect(Collectors.groupingBy(Report::kind, TreeMap::new, Collectors.toList()))
                .forEach((kind, ofKind) -> {
                    if (ofKind.stream().map(Report::name).noneMatch(answers::containsKey)) {
                        problems.add("Every instance of " + kind + " has stopped without an answer.");
                    }
                });
        if (stored.managed().isEmpty() && !keys.isEmpty()) {
            // No application can start before the first push.
            return problems;
        }
        List<Report> running = reports.instances().stream()
                .filter(one -> answers.containsKey(one.name()) || (!one.gone() && !one.starting()))
                .map(Instance::report).toList();
        List<String> missing = options.expected.stream()
                .filter(name -> running.stream().noneMatch(report -> report.is(name))).toList();
        String[] allowed = options.unread.toArray(String[]::new);
        // An unread file such as a README is tolerated only if an instance runs, because a stopped application may read
        // keys of any name.
        List<String> refused = unread.stream().filter(name -> !PatternMatchUtils.simpleMatch(allowed, name)
                && (running.isEmpty() || name.matches("(?si).*\\.(ya?ml|properties)|(.*/)?data"))).toList();
        if (!missing.isEmpty()) {
            problems.add("No running instance of " + list(missing) + " reports (--expect). It needs"
                    + " canvass.config.report=true, the starter of this release, and the right 'report'."
                    + WITHOUT_INSTANCES);
        } else if (!refused.isEmpty() && options.expected.isEmpty()) {
            problems.add("No running instance reports that it reads " + list(refused) + ". Set"
                    + " canvass.config.report=true in the applications, or name those that must answer in --expect."
                    + WITHOUT_INSTANCES);
        } else if (unread.isEmpty() && concerned.isEmpty()) {
            problems.add("No running instance reports. Set canvass.config.report=true in the applications.");
        }
        return problems;
    }

    private static String list(List<String> names) {
        return Problems.list(names, MAX_NAMES);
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
        watch.close();
    }
}
