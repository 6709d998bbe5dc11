package io.canvass.spring.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.Change;
import io.canvass.client.Entry;
import io.canvass.client.RegisteredKey;
import io.canvass.client.UnavailableException;
import io.canvass.client.Watch;
import io.canvass.client.WatchListener;
import io.canvass.client.WatchTarget;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/**
 * Keeps this instance's report beside one imported folder, until its thread is interrupted. The report also has the
 * answer to the folder's proposal. There is only one key for proposals, so a flood of them takes no memory.
 */
final class Reporter implements Runnable {
    static final String SETTING = "canvass.config.report";
    private static final String REPORTS = ".canvass/instances/";
    private static final String PROPOSAL = ".canvass/proposal";
    private static final Log LOG = LogFactory.getLog(Reporter.class);
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final long PAUSE_MILLIS = 500;
    /** The checks of proposals take at most a fifth of the time. */
    private static final int PAUSE_FACTOR = 4;
    private static final int MAX_EVENTS_PER_SECOND = 4;
    private static final long DENIED_PAUSE_MILLIS = 60_000;

    private final CanvassClient client;
    private final Imports imports;
    private final Reloader reloader;
    private final Proposals proposals;
    private final String application;
    private final String folder;
    /** The folder without its slash. */
    private final String stem;
    private final Semaphore wakeUps = new Semaphore(0);
    private final AtomicInteger events = new AtomicInteger();
    private volatile Optional<Entry> proposal = Optional.empty();
    private volatile boolean watching;

    // Used only by the thread.
    private Optional<Watch> watch = Optional.empty();
    private Optional<Proposals.Answer> answer = Optional.empty();
    private long nextWatchNanos = System.nanoTime();
    private long nextCheckNanos = System.nanoTime();
    private String warned = "";

    Reporter(CanvassClient client, Imports imports, Reloader reloader, Proposals proposals, String application,
            String folder) {
        this.client = client;
        this.imports = imports;
        this.reloader = reloader;
        this.proposals = proposals;
        this.application = application;
        this.folder = folder;
        this.stem = folder.substring(0, folder.length() - 1);
        reloader.observe(wakeUps::release);
    }

    /** What each import has before its file name or {@code {application}}. A file outside any folder has none. */
    static List<String> folders(Imports imports) {
        return imports.entries().stream().map(entry -> entry.entry().getNonPrefixedValue(Location.SCHEME))
                .map(path -> path.replaceFirst("(?s)\\{application}.*", ""))
                .map(path -> path.substring(0, path.lastIndexOf('/') + 1))
                .filter(path -> !path.isEmpty()).distinct().toList();
    }

    /** Whether this key is a report or a proposal. The import of a parent folder must not read those. */
    static boolean owns(String key) {
        return key.contains(REPORTS) || key.contains(PROPOSAL);
    }

    @Override
    public void run() {
        String name = stem + REPORTS + application + "@" + host() + "-" + UUID.randomUUID().toString().substring(0, 8);
        try {
            while (true) {
                try {
                    byte[] first = report(false);
                    follow(client.register(name, first, TTL), first);
                } catch (CanvassException e) {
                    Thread.sleep(warn("report to " + stem + REPORTS, e));
                }
            }
        } catch (InterruptedException e) {
            // The application is stopping.
        }
    }

    private static String host() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return Objects.requireNonNullElse(System.getenv("HOSTNAME"), "unknown");
        }
    }

    /** Returns the time until the next attempt, in milliseconds. */
    private long warn(String action, CanvassException failure) {
        if (!warned.equals(failure.type()) && !Thread.currentThread().isInterrupted()) {
            LOG.warn("Cannot " + action + " (" + SETTING + "), trying again. " + failure.getMessage());
        }
        warned = failure.type();
        return failure instanceof UnavailableException ? PAUSE_MILLIS : DENIED_PAUSE_MILLIS;
    }

    private void follow(RegisteredKey key, byte[] first) throws InterruptedException {
        try {
            for (byte[] written = first; ; wakeUps.drainPermits()) {
                watchProposals();
                answerProposal();
                byte[] report = report(false);
                if (!Arrays.equals(report, written)) {
                    // The key repeats a write that fails.
                    var unused = key.updateAsync(report);
                    written = report;
                }
                var unused = wakeUps.tryAcquire(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
            }
        } finally {
            stopWatching();
            // Without this report, a push would take the end of the key for a crash.
            awaitBriefly(key.updateAsync(report(true)));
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
                watch = Optional.of(client.watch(WatchTarget.key(stem + PROPOSAL).withInitial(), new Listener()));
            } catch (CanvassException e) {
                watching = false;
                pauseMillis = warn("watch " + stem + PROPOSAL, e);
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

    private byte[] report(boolean stopping) {
        Reloader.Progress progress = reloader.progress();
        Stream<Location> read = Stream.concat(imports.locations().stream(),
                progress.latest().stream().flatMap(latest -> latest.snapshot().texts().keySet().stream()));
        List<String> keys = read.map(Location::key).filter(key -> key.startsWith(folder)).distinct().sorted().toList();
        return ("{\"format\":1,\"application\":" + json(application)
                + ",\"profiles\":" + json(imports.activation().profiles())
                + ",\"revision\":" + progress.applied() + ",\"refusedRevision\":" + progress.refused()
                + ",\"problem\":" + json(reloader.problem().orElse("")) + ",\"reads\":" + json(keys)
                + answer.filter(given -> !given.files().isEmpty()).map(given -> ",\"answer\":{\"proposal\":"
                        + given.proposal() + ",\"base\":" + given.base() + ",\"files\":" + json(given.files())
                        + ",\"refusal\":" + json(given.refusal()) + ",\"unchecked\":" + json(given.unchecked()) + "}")
                        .orElse("")
                + (stopping ? ",\"stopping\":true}" : "}")).getBytes(StandardCharsets.UTF_8);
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
