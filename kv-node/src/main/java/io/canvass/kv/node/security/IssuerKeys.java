package io.canvass.kv.node.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.jwk.JWKMatcher;
import io.canvass.kv.node.support.disk.DurableFile;
import io.canvass.kv.node.support.files.TextFile;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.raft.transport.GrowingLimit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The public keys of one issuer. They stay in use while it is down, also after a restart. Thread-safe. */
final class IssuerKeys implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);
    private static final long REFRESH_SECONDS = 60;
    /** Allows no character that has a meaning in a content security policy. */
    private static final Pattern ORIGIN = Pattern.compile("https?://[A-Za-z0-9.-]{1,253}(:\\d{1,5})?(?=[/?]|$)");

    final Issuer issuer;

    private final Path saved;
    private final long pauseNanos;
    private final GrowingLimit limit = ProviderClient.newLimit();
    private final GuardedScheduler fetcher = new GuardedScheduler("kv-issuer-keys");
    private final LongSupplier clockMillis;
    private volatile PublishedKeys published = PublishedKeys.NONE;
    private volatile long readMillis;
    /** The current {@code iss}, and the one before it, which unexpired tokens may still have. */
    private volatile List<String> names;
    /** The fetch that began last. It may be in progress. */
    private volatile CompletableFuture<Boolean> latest = CompletableFuture.completedFuture(true);

    // Guarded by this.
    private @Nullable CompletableFuture<Boolean> next;
    private long allowedNanos = System.nanoTime();

    // Only the fetcher uses these.
    private String savedText = "";
    private String problem = "";

    /** @param pause the least time between two fetches */
    IssuerKeys(Issuer issuer, Path folder, Duration pause, LongSupplier clockMillis) {
        this.issuer = issuer;
        this.clockMillis = clockMillis;
        readMillis = clockMillis.getAsLong();
        names = List.of(issuer.iss());
        pauseNanos = pause.toNanos();
        saved = folder.resolve(issuer.name());
        try {
            String text = Files.exists(saved) ? Files.readString(saved) : "";
            if (text.startsWith(source())) {
                published = PublishedKeys.parse(text.substring(source().length()));
                savedText = text;
            }
        } catch (IOException e) {
            LOG.warn("Ignoring the saved keys in {}: {}", saved, TextFile.reason(e));
        }
        var _ = fetcher.scheduleWithFixedDelay(() -> {
            var _ = refresh();
        }, 0, REFRESH_SECONDS, TimeUnit.SECONDS);
    }

    /** The first line of the saved file. Keys from another source must not outlast a change of the settings. */
    String source() {
        return String.join(" ", names.getFirst(), issuer.settings().url(), issuer.settings().keysFile()) + "\n";
    }

    /** The keys that fit the header's algorithm and key ID. Keys and addresses in the header are never used. */
    List<PublishedKeys.Key> candidates(JWSHeader header) {
        JWSHeader wanted = new JWSHeader.Builder(header.getAlgorithm()).keyID(header.getKeyID()).build();
        JWKMatcher matcher = JWKMatcher.forJWSHeader(wanted);
        return published.keys().stream().filter(key -> matcher.matches(key.jwk())).toList();
    }

    boolean has(String thumbprint) {
        return published.has(thumbprint);
    }

    boolean isCalled(@Nullable String iss) {
        return iss != null && names.contains(iss);
    }

    double ageSeconds() {
        return Math.max(0, clockMillis.getAsLong() - readMillis) / 1000.0;
    }

    Stream<String> signInOrigins() {
        if (!issuer.settings().signIn()) {
            return Stream.empty();
        }
        String url = issuer.settings().url();
        String own = url.replaceFirst("(//[^/]*)/.*", "$1");
        Matcher other = ORIGIN.matcher(published.tokenEndpoint());
        return other.lookingAt() && ProviderClient.isEndpoint(url, other.group())
                ? Stream.of(own, other.group())
                : Stream.of(own);
    }

    /**
     * Completes when there are other candidates, or else after a fetch that begins later than this call. The result is
     * whether the fetch has succeeded.
     */
    CompletableFuture<Boolean> lookAgain(JWSHeader header, List<PublishedKeys.Key> tried) {
        CompletableFuture<Boolean> begun = latest;
        return begun.thenCompose(_ -> candidates(header).equals(tried) ? refresh() : begun);
    }

    private synchronized CompletableFuture<Boolean> refresh() {
        if (next == null) {
            CompletableFuture<Boolean> result = new CompletableFuture<>();
            next = result;
            var _ = fetcher.after(allowedNanos - System.nanoTime(), () -> result.complete(fetch()));
        }
        return next;
    }

    private boolean fetch() {
        synchronized (this) {
            latest = Objects.requireNonNull(next);
            next = null;
            allowedNanos = System.nanoTime() + pauseNanos;
        }
        try {
            String iss = issuer.currentIss();
            if (!iss.equals(names.getFirst())) {
                LOG.info("The tokens of the issuer '{}' now have the iss {}", issuer.name(), Jwt.shown(iss));
                names = List.of(iss, names.getFirst());
            }
            use(issuer.fetchKeys(limit));
            return true;
        } catch (IOException | RuntimeException e) {
            String reason = e instanceof IOException failure ? TextFile.reason(failure) : e.toString();
            if (!reason.equals(problem) && !fetcher.isShutdown()) {
                LOG.warn("Cannot read the keys of the issuer '{}', so its {} known keys stay in use: {}",
                        issuer.name(), published.keys().size(), Jwt.shown(reason));
            }
            problem = reason;
            return false;
        }
    }

    private void use(PublishedKeys fetched) {
        save(fetched);
        String lack = fetched.keys().isEmpty() ? "no usable key" : "";
        if (!lack.equals(problem) || !Set.copyOf(fetched.keys()).equals(Set.copyOf(published.keys()))) {
            if (lack.isEmpty()) {
                LOG.info("Read {} keys of the issuer '{}'", fetched.keys().size(), issuer.name());
            } else {
                LOG.warn("The issuer '{}' has no EC key, and no RSA key of at least {} bits, so all its tokens are"
                        + " refused", issuer.name(), PublishedKeys.MIN_RSA_BITS);
            }
        }
        problem = lack;
        readMillis = clockMillis.getAsLong();
        published = fetched;
    }

    private void save(PublishedKeys fetched) {
        String text = source() + fetched.text();
        try {
            if (!text.equals(savedText)) {
                Files.createDirectories(Objects.requireNonNull(saved.getParent()));
                DurableFile.write(saved, text);
                savedText = text;
            }
        } catch (IOException e) {
            LOG.warn("Cannot save {}, so the next start needs the issuer: {}", saved, TextFile.reason(e));
            // A full disk must not bring a withdrawn key back at the next start.
            if (!published.keys().stream().allMatch(key -> fetched.has(key.thumbprint())) && saved.toFile().delete()) {
                savedText = "";
            }
        }
    }

    @Override
    public void close() {
        fetcher.shutdownNow();
    }
}
