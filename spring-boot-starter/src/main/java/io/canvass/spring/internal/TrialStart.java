package io.canvass.spring.internal;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.util.Assert;

/**
 * Starts the application on folders in place of the store, prints a verdict, and ends the process. The status is 0 only
 * if each {@code SpringApplication} of the process has become ready, and each folder was read. Thread-safe.
 *
 * <p>The application's own output is discarded, because any library may log a secret in any form.
 */
public final class TrialStart {
    static final String SETTING = "canvass.trial";
    private static final String NODES = SETTING + "-nodes";
    private static final String TIMEOUT = SETTING + "-timeout";
    private static final String LOG = SETTING + "-log";
    private static final String REPORT = "canvass.config.report";
    private static final String LOCATION = "spring.config.location";
    /** Nothing can listen on this port. */
    private static final String NO_NODE = "http://127.0.0.1:0";
    /** A main method that does not return has this long to begin another application, such as a child context. */
    private static final long SETTLE_MILLIS = 1000;
    /** Static, because a trial owns the output and the exit status of its process. */
    private static final AtomicReference<@Nullable TrialStart> CURRENT = new AtomicReference<>();

    private final PrintStream out = System.out;
    private final Thread main = Thread.currentThread();
    private final TrialFolders folders;
    private final TrialFailure describer;
    private final String nodes;
    private final CanvassClient client;
    private final boolean showsLog;
    private final Duration timeout;
    private final AtomicInteger unfinished = new AtomicInteger(1);
    private final Deque<ConfigurableApplicationContext> contexts = new ConcurrentLinkedDeque<>();
    private final AtomicReference<@Nullable List<String>> failure = new AtomicReference<>();
    private volatile List<String> profiles = List.of();
    /** Guarded by this. */
    private Optional<Boolean> passed = Optional.empty();

    private TrialStart(String pairs, Binder binder) {
        Assert.state(SpringProperties.getProperty("spring.context.exit") == null,
                "Remove spring.context.exit, which would end the process before the verdict");
        timeout = binder.bind(TIMEOUT, Duration.class).orElseGet(() -> Duration.ofMinutes(5));
        Assert.isTrue(timeout.toSeconds() >= 1, TIMEOUT + " must be at least 1s");
        showsLog = binder.bind(LOG, Boolean.class).orElseGet(() -> false);
        nodes = binder.bind(NODES, String.class).orElseGet(() -> NO_NODE);
        folders = new TrialFolders(pairs);
        describer = new TrialFailure(folders);
        CanvassClient.Builder builder = CanvassClient.builder().nodes(nodes.split(",", -1));
        if (nodes.equals(NO_NODE)) {
            // The client asks for the token before each request, so a call fails at once.
            builder.token(() -> {
                throw new IllegalStateException("The application calls the store while it starts, but a trial has"
                        + " none. Start an empty node for the trial, and set " + NODES + " to its URL");
            });
        }
        client = builder.build();
    }

    /** Present if this process is a trial start. */
    public static Optional<TrialStart> current() {
        return Optional.ofNullable(CURRENT.get());
    }

    /** Counts an application that begins to start. The first one decides whether the process is a trial. */
    static synchronized Optional<TrialStart> join(String[] args) {
        if (current().isPresent()) {
            current().orElseThrow().unfinished.incrementAndGet();
            return current();
        }
        StandardEnvironment given = new StandardEnvironment();
        given.getPropertySources().addFirst(new SimpleCommandLinePropertySource(args));
        if (given.containsProperty(SETTING)) {
            try {
                TrialStart trial = new TrialStart(given.getRequiredProperty(SETTING), Binder.get(given));
                CURRENT.set(trial);
                trial.begin();
            } catch (RuntimeException e) {
                System.out.println("The trial start failed.\n  " + e.getMessage());
                System.exit(1);
            }
        }
        return current();
    }

    private void begin() {
        if (!showsLog) {
            System.setOut(new PrintStream(OutputStream.nullOutputStream()));
            System.setErr(System.out);
        }
        main.setUncaughtExceptionHandler((thread, e) -> failed(e));
        // The application may end the process itself, with any status.
        Runtime.getRuntime().addShutdownHook(new Thread(this::conclude));
        CompletableFuture.delayedExecutor(timeout.toSeconds(), TimeUnit.SECONDS, Runnable::run).execute(() -> {
            failure.compareAndSet(null, List.of("The application did not start and stop within " + timeout.toSeconds()
                    + " s (" + TIMEOUT + ")"));
            conclude();
            Runtime.getRuntime().halt(1);
        });
        new Thread(this::awaitEnd, "canvass-trial").start();
    }

    private void awaitEnd() {
        try {
            boolean wasSettled;
            do {
                wasSettled = isSettled();
                main.join(SETTLE_MILLIS);
            } while (main.isAlive() && !(wasSettled && isSettled()));
            if (unfinished.get() == 0) {
                contexts.forEach(ConfigurableApplicationContext::close);
                client.close();
            }
        } catch (InterruptedException | RuntimeException e) {
            failed(e);
        }
        conclude();
        System.exit(0);
    }

    private boolean isSettled() {
        return unfinished.get() == 0 || failure.get() != null;
    }

    /** Prints the verdict once, and returns only if the trial has passed. */
    private synchronized void conclude() {
        if (passed.isEmpty()) {
            List<String> reasons = Optional.ofNullable(failure.get()).orElseGet(() -> unfinished.get() > 0
                    ? List.of("The application ended before it was ready") : folders.unreadFolders());
            passed = Optional.of(reasons.isEmpty());
            List<String> lines = new ArrayList<>(reasons);
            if (!profiles.isEmpty()) {
                lines.add("Profiles: " + String.join(", ", profiles));
            }
            lines.addAll(folders.summary());
            if (unfinished.get() > 0 && !showsLog) {
                lines.add(LOG + "=true shows the application's log, which may have secrets");
            }
            out.println("The trial start " + (reasons.isEmpty() ? "passed." : "failed."));
            lines.forEach(line -> out.println("  " + line.replaceAll("[\\p{Cc}\\s]+", " ").strip()));
            out.flush();
        }
        if (!passed.orElseThrow()) {
            Runtime.getRuntime().halt(1);
        }
    }

    /** Replaces the settings of the connection, whose files a CI job does not have. */
    void isolate(ConfigurableEnvironment environment) {
        describer.add(environment);
        environment.getPropertySources().addFirst(new MapPropertySource(SETTING, Map.of("canvass.nodes", nodes,
                "canvass.token", "", "canvass.token-file", "", REPORT, "false")));
        // Spring Boot would also read a folder named config by itself, and rank its files above the imports.
        if (folders.overlap(Path.of("config")) && !environment.containsProperty(LOCATION)) {
            String locations = "optional:classpath:/;optional:classpath:/config/"
                    + (folders.contain(Path.of("")) ? "" : ",optional:file:./");
            environment.getPropertySources().addLast(new MapPropertySource(LOCATION, Map.of(LOCATION, locations)));
        }
    }

    /** Replaces each client bean, because one that the application defines may have the real nodes. */
    void isolate(ConfigurableApplicationContext context) {
        profiles = List.of(context.getEnvironment().getActiveProfiles());
        checkReplaced(context.getEnvironment());
        emptyBundle(context.getEnvironment());
        context.getBeanFactory().addBeanPostProcessor(new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                return bean instanceof CanvassClient ? client : bean;
            }
        });
    }

    /**
     * Validates the files' values for the settings that the trial has replaced. Values with placeholders are skipped,
     * because the CI job may be unable to resolve them.
     */
    private static void checkReplaced(ConfigurableEnvironment environment) {
        Binder files = new Binder(ConfigurationPropertySources.from(environment.getPropertySources().stream()
                .filter(source -> source.getName().contains("canvass:")).toList()));
        if (!files.bind(REPORT, String.class).orElseGet(() -> "").contains("${")) {
            files.bind(REPORT, Boolean.class);
        }
        files.bind("canvass.nodes", String[].class).ifBound(urls -> {
            if (Stream.of(urls).noneMatch(url -> url.contains("${"))) {
                CanvassClient.of(urls).close();
            }
        });
    }

    /** Actuator opens the files of each SSL bundle, also if nothing uses it. */
    private static void emptyBundle(ConfigurableEnvironment environment) {
        String name = environment.getProperty("canvass.ssl-bundle", "");
        Map<String, Object> empty = new HashMap<>(Map.of("canvass.ssl-bundle", ""));
        for (String part : List.of("truststore.certificate", "keystore.certificate", "keystore.private-key",
                "truststore.location", "keystore.location", "reload-on-update")) {
            Stream.of("pem", "jks").map(kind -> "spring.ssl.bundle." + kind + "." + name + "." + part)
                    .filter(environment::containsProperty)
                    .forEach(property -> empty.put(property, part.startsWith("reload") ? "false" : ""));
        }
        environment.getPropertySources().addFirst(new MapPropertySource(SETTING + "-bundle", empty));
    }

    void ready(ConfigurableApplicationContext context) {
        contexts.addFirst(context);
        unfinished.decrementAndGet();
    }

    void failed(Throwable cause) {
        failure.compareAndSet(null, describer.describe(cause));
    }

    /**
     * The content of the files that a push would store under the chosen keys.
     *
     * @param start the beginning of all chosen keys
     */
    public Map<String, byte[]> read(String start, Predicate<String> chosen) {
        return folders.read(start, chosen);
    }

    /** Keeps each message that matches out of the verdict. */
    public void hide(Predicate<String> quotesSecret) {
        describer.hide(quotesSecret);
    }
}
