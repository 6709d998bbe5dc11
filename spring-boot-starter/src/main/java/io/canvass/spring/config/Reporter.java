package io.canvass.spring.config;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.Change;
import io.canvass.client.DeniedException;
import io.canvass.client.Entry;
import io.canvass.client.RegisteredKey;
import io.canvass.client.UnavailableException;
import io.canvass.client.Watch;
import io.canvass.client.WatchListener;
import io.canvass.client.WatchTarget;
import io.canvass.client.WriteOption;
import io.canvass.spring.internal.ConfigStatus;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;

/**
 * Keeps this instance's report about one imported folder, until its thread is interrupted. The report also has the
 * answer to the folder's proposal. There is only one key for proposals, so a flood of them takes no memory.
 */
final class Reporter implements Runnable {
    static final Duration TTL = Duration.ofSeconds(10);
    private static final String SETTING = "canvass.config.report";
    private static final String RESERVED = ".canvass-folders/";
    private static final String STOPPING = ",\"stopping\":true";
    private static final Log LOG = LogFactory.getLog(Reporter.class);
    private static final int MAX_NAME_CHARS = 200;
    private static final long PAUSE_MILLIS = 500;
    /** The checks of proposals take at most a fifth of the time. */
    private static final int PAUSE_FACTOR = 4;
    private static final int MAX_EVENTS_PER_SECOND = 4;
    private static final long DENIED_PAUSE_MILLIS = 60_000;

    private final CanvassClient client;
    private final Imports imports;
    private final Reloader reloader;
    private final Proposals proposals;
    private final StartReport start;
    private final String application;
    private final String folder;
    private final Semaphore wakeUps = new Semaphore(0);
    private final AtomicInteger events = new AtomicInteger();
    private volatile Optional<Entry> proposal = Optional.empty();
    private volatile boolean watching;

    // Used only by the thread.
    private Optional<Watch> watch = Optional.empty();
    private Optional<Proposals.Answer> answer = Optional.empty();
    private long nextWatchNanos = System.nanoTime();
    private long nextCheckNanos = System.nanoTime();
    private long nextUpdateNanos = System.nanoTime();
    private String warned = "";

    Reporter(CanvassClient client, Imports imports, Reloader reloader, Proposals proposals, StartReport start,
            String application, String folder) {
        this.client = client;
        this.imports = imports;
        this.reloader = reloader;
        this.proposals = proposals;
        this.start = start;
        this.application = application;
        this.folder = folder;
        reloader.observe(wakeUps::release);
    }

    /**
     * The folders to report on: the part of each import before its file name or {@code {application}}. A file outside
     * any folder has none.
     */
    static List<String> folders(Imports imports, Binder binder) {
        boolean reports = binder.bind(SETTING, Boolean.class).orElseGet(() -> false);
        return imports.entries().stream().filter(entry -> reports)
                .map(entry -> entry.entry().getNonPrefixedValue(Location.SCHEME))
                .map(path -> path.replaceFirst("(?s)\\{application}.*", ""))
                .map(path -> path.substring(0, path.lastIndexOf('/') + 1))
                .filter(path -> !path.isEmpty()).distinct().toList();
    }

    /** Where the store has the folder's reports and proposal. */
    static String reserved(String folder) {
        return RESERVED + escape(folder.substring(0, folder.length() - 1)) + "/";
    }

    static String escape(String name) {
        return name.replace("%", "%25").replace("/", "%2F");
    }

    /** Whether this key is a report, a proposal or a push's copy. Build 238c4bf9 stored them beside the folder. */
    static boolean owns(String key) {
        return key.startsWith(RESERVED) || key.contains(".canvass/instances/") || key.contains(".canvass/proposal")
                || key.contains(".canvass-undo/");
    }

    @Override
    public void run() {
        try {
            while (true) {
                try {
                    byte[] first = report("");
                    String key = start.key(folder, application, client.admin().principalId());
                    follow(register(key, first), first);
                } catch (CanvassException e) {
                    Thread.sleep(warn("report on " + folder, e));
                }
            }
        } catch (InterruptedException e) {
            // The application is stopping.
        } finally {
            start.end(folder);
        }
    }

    private RegisteredKey register(String key, byte[] first) {
        try {
            return client.register(key, first, TTL);
        } catch (CanvassException e) {
            noteRefusal(client, key, e);
            throw e;
        }
    }

    private CompletableFuture<Boolean> update(RegisteredKey key, byte[] report) {
        CompletableFuture<Boolean> update = key.updateAsync(report);
        var unused = update.whenComplete((done, failure) -> {
            if (noteRefusal(client, key.key(), failure)) {
                reloader.reportProblems().put(folder, describe("report on " + folder, failure));
            }
        });
        return update;
    }

    /**
     * If the principal has too many reports, writes an empty key that tells a push that some are missing. The store
     * reserves space for that key.
     */
    static boolean noteRefusal(CanvassClient client, String key, @Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (!(cause instanceof CanvassException refusal && refusal.type().equals("too-many-reports"))) {
            return false;
        }
        var unused = client.async().put(key.replaceFirst("(?s)^((?:[^/]*/){4}).*", "$1refused"), new byte[0],
                WriteOption.ttl(Duration.ofMillis(DENIED_PAUSE_MILLIS * 3 / 2)));
        return true;
    }

    private static String describe(String action, Throwable failure) {
        return "Cannot " + action + " (" + SETTING + "), trying again. " + failure.getMessage();
    }

    /** Returns the time until the next attempt, in milliseconds. */
    private long warn(String action, CanvassException failure) {
        String text = describe(action, failure);
        if (!warned.equals(failure.type()) && !Thread.currentThread().isInterrupted()) {
            LOG.warn(text);
        }
        warned = failure.type();
        if (failure instanceof UnavailableException && !failure.type().equals("not-implemented")) {
            return PAUSE_MILLIS;
        }
        // A push would not ask this instance.
        reloader.reportProblems().put(folder, text);
        start.end(folder);
        return DENIED_PAUSE_MILLIS;
    }

    private void follow(RegisteredKey key, byte[] first) throws InterruptedException {
        CompletableFuture<Boolean> update = CompletableFuture.completedFuture(true);
        try {
            start.end(folder);
            for (byte[] written = first; ; wakeUps.drainPermits()) {
                watchProposals();
                if (watching && key.isRegistered()) {
                    reloader.reportProblems().remove(folder);
                } else if (update.handle((done, failure) -> failure).getNow(null) instanceof DeniedException denied) {
                    // The token may now be another principal's, whose reports have other keys.
                    throw denied;
                }
                answerProposal();
                byte[] report = report("");
                // A registered key retries a failed write by itself, but only an update returns the reason.
                if (!Arrays.equals(report, written)
                        || (!key.isRegistered() && update.isDone() && System.nanoTime() - nextUpdateNanos >= 0)) {
                    update = update(key, report);
                    nextUpdateNanos = System.nanoTime() + TTL.toNanos();
                    written = report;
                }
                var unused = wakeUps.tryAcquire(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
            }
        } finally {
            stopWatching();
            // Without this report, a push would take the end of the key for a crash.
            awaitBriefly(key.updateAsync(
                    start.hasFailed() ? starting(imports, application, folder, STOPPING) : report(STOPPING)));
            awaitBriefly(key.closeAsync());
        }
    }

    private static void awaitBriefly(CompletableFuture<?> call) {
        call.handle((done, failure) -> true).completeOnTimeout(false, 2, TimeUnit.SECONDS).join();
    }

    /** In a flood, the watch is closed for the rest of each second, so that the nodes need not send every value. */
    private void watchProposals() {
        if (System.nanoTime() - nextWatchNanos < 0) {
            if (events.get() > MAX_EVENTS_PER_SECOND) {
                stopWatching();
            }
            return;
        }
        long pauseMillis = 1000;
        events.set(0);
        if (!watching) {
            stopWatching();
            watching = true;
            try {
                watch = Optional.of(client.watch(
                        WatchTarget.key(reserved(folder) + "proposal").withInitial(), new Listener()));
            } catch (CanvassException e) {
                watching = false;
                pauseMillis = warn("watch the proposals for " + folder, e);
            }
        }
        nextWatchNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pauseMillis);
    }

    private void stopWatching() {
        watch.ifPresent(Watch::close);
        watch = Optional.empty();
        watching = false;
    }

    private void answerProposal() throws InterruptedException {
        Optional<Entry> asked = proposal;
        Optional<Feed.Revision> base = reloader.progress().latest();
        long began = System.nanoTime();
        if (asked.isEmpty() || base.isEmpty()) {
            answer = Optional.empty();
        } else if (began - nextCheckNanos >= 0 && answer.filter(
                given -> given.proposal() == asked.get().revision() && given.base() == base.get().number()).isEmpty()) {
            try {
                answer = Optional.of(proposals.answer(folder, asked.get(), base.get()));
            } catch (UnavailableException e) {
                var unused = warn("check a proposal", e);
            }
            long ended = System.nanoTime();
            nextCheckNanos = ended
                    + Math.max(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS), PAUSE_FACTOR * (ended - began));
        }
    }

    /**
     * The report of an instance that is starting. Its {@code reads} is empty, so that an older kvctl does not wait for
     * a start that may fail.
     */
    static byte[] starting(Imports imports, String application, String folder, String end) {
        return report(imports, application, ",\"revision\":0,\"refusedRevision\":0,\"problem\":\"\",\"reads\":[]"
                + ",\"starting\":true,\"willRead\":" + keys(imports.locations().stream(), folder) + end);
    }

    private byte[] report(String end) {
        Reloader.Progress progress = reloader.progress();
        Stream<Location> read = Stream.concat(imports.locations().stream(),
                progress.latest().stream().flatMap(latest -> latest.snapshot().texts().keySet().stream()));
        return report(imports, application, ",\"revision\":" + progress.applied()
                + ",\"refusedRevision\":" + progress.refused() + ",\"problem\":" + json(reloader.problem().orElse(""))
                + ",\"reads\":" + keys(read, folder) + found(progress) + names("restart", reloader.restart())
                + answer.filter(given -> !given.files().isEmpty()).map(Reporter::json).orElse("") + end);
    }

    private static byte[] report(Imports imports, String application, String fields) {
        return ("{\"format\":1,\"application\":" + json(application) + ",\"profiles\":"
                + json(imports.activation().profiles()) + fields + "}").getBytes(StandardCharsets.UTF_8);
    }

    /** The number of keys in each location. Only this shows that the instance still has a deleted key. */
    private String found(Reloader.Progress progress) {
        return progress.latest().stream().flatMap(latest -> latest.snapshot().texts().entrySet().stream())
                .filter(place -> place.getKey().key().startsWith(folder) && !place.getValue().isEmpty())
                .map(place -> json(place.getKey().key()) + ":" + place.getValue().size()).distinct().sorted()
                .collect(Collectors.joining(",", ",\"found\":{", "}"));
    }

    private static String keys(Stream<Location> read, String folder) {
        return json(read.map(Location::key).filter(key -> key.startsWith(folder)).distinct().sorted().toList());
    }

    private static String names(String field, Collection<String> names) {
        return ",\"" + field + "\":" + json(names.stream().limit(ConfigStatus.MAX_NAMES)
                .map(name -> Messages.oneLine(name.substring(0, Math.min(name.length(), MAX_NAME_CHARS)))).toList())
                + ",\"" + field + "Count\":" + names.size();
    }

    private static String json(Proposals.Answer answer) {
        Coverage.Verdict verdict = answer.verdict();
        return ",\"answer\":{\"proposal\":" + answer.proposal() + ",\"base\":" + answer.base()
                + ",\"files\":" + json(answer.files()) + ",\"refusal\":" + json(answer.refusal())
                + names("checked", verdict.checked()) + names("unchecked", verdict.unchecked())
                + names("unread", verdict.unread()) + names("restart", verdict.restart()) + "}";
    }

    private static String json(List<String> texts) {
        return texts.stream().map(Reporter::json).collect(Collectors.joining(",", "[", "]"));
    }

    /** An application need not have a JSON library. */
    private static String json(String text) {
        return text.chars().mapToObj(c -> c < ' ' || c > '~' || c == '"' || c == '\\'
                        ? "\\u" + HexFormat.of().toHexDigits((char) c) : Character.toString(c))
                .collect(Collectors.joining("", "\"", "\""));
    }

    private final class Listener implements WatchListener {
        @Override
        public void initial(List<Entry> entries, long revision) {
            take(entries.stream().findFirst());
        }

        @Override
        public void changed(long revision, List<Change> changes) {
            changes.forEach(change -> take(change.value()));
        }

        /** Without a lease, a proposal has no push that waits for it. */
        private void take(Optional<Entry> entry) {
            proposal = entry.filter(found -> found.lease().isPresent());
            events.incrementAndGet();
            wakeUps.release();
        }

        @Override
        public void ended(CanvassException reason) {
            watching = false;
        }
    }
}
