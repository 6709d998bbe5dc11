package io.canvass.kv.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSet;
import io.canvass.kv.disk.DurableFile;
import io.canvass.kv.files.TextFile;
import io.canvass.kv.tasks.GuardedScheduler;
import io.canvass.raft.transport.GrowingLimit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The public keys of one issuer. They stay in use while it is down, also after a restart. Thread-safe. */
final class IssuerKeys implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);
    private static final long REFRESH_SECONDS = 60;

    final Issuer issuer;

    private final Path saved;
    private final long pauseNanos;
    private final GrowingLimit limit = ProviderClient.newLimit();
    private final GuardedScheduler fetcher = new GuardedScheduler("kv-issuer-keys");
    private volatile List<Key> keys = List.of();
    /** The fetch that began last. It may be in progress. */
    private volatile CompletableFuture<Boolean> latest = CompletableFuture.completedFuture(true);

    // Guarded by this.
    private @Nullable CompletableFuture<Boolean> next;
    private long allowedNanos = System.nanoTime();

    // Only the fetcher uses these.
    private String savedText = "";
    private String problem = "";

    /** @param thumbprint a hash of the key itself, without its attributes */
    record Key(JWK jwk, String thumbprint) {}

    /** @param pause the least time between two fetches */
    IssuerKeys(Issuer issuer, Path folder, Duration pause) {
        this.issuer = issuer;
        pauseNanos = pause.toNanos();
        saved = folder.resolve(issuer.name());
        try {
            String text = Files.exists(saved) ? Files.readString(saved) : "";
            if (text.startsWith(source())) {
                use(Issuer.parseKeys(text.substring(source().length())));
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
    private String source() {
        return String.join(" ", issuer.iss(), issuer.settings().url(), issuer.settings().keysFile()) + "\n";
    }

    /** The keys that fit the header's algorithm and key ID. Keys and addresses in the header are never used. */
    List<Key> candidates(JWSHeader header) {
        JWSHeader wanted = new JWSHeader.Builder(header.getAlgorithm()).keyID(header.getKeyID()).build();
        JWKMatcher matcher = JWKMatcher.forJWSHeader(wanted);
        return keys.stream().filter(key -> matcher.matches(key.jwk())).toList();
    }

    boolean has(String thumbprint) {
        for (Key key : keys) {
            if (key.thumbprint().equals(thumbprint)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Completes when there are other candidates, or else after a fetch that begins later than this call. The result is
     * whether the fetch has succeeded.
     */
    CompletableFuture<Boolean> lookAgain(JWSHeader header, List<Key> tried) {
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
            JWKSet fetched = issuer.fetchKeys(limit);
            save(source() + fetched);
            if (use(fetched) || !problem.isEmpty()) {
                LOG.info("Read {} keys of the issuer '{}'", fetched.size(), issuer.name());
            }
            problem = "";
            return true;
        } catch (IOException | RuntimeException e) {
            String reason = e instanceof IOException failure ? TextFile.reason(failure) : e.toString();
            if (!reason.equals(problem) && !fetcher.isShutdown()) {
                LOG.warn("Cannot read the keys of the issuer '{}', so its {} known keys stay in use: {}",
                        issuer.name(), keys.size(), Jwt.shown(reason));
            }
            problem = reason;
            return false;
        }
    }

    /** Returns whether the keys have changed. */
    private boolean use(JWKSet set) throws IOException {
        List<Key> found = new ArrayList<>();
        try {
            for (JWK key : set.getKeys()) {
                found.add(new Key(key, key.computeThumbprint().toString()));
            }
        } catch (JOSEException e) {
            throw new IOException(e);
        }
        boolean changed = !Set.copyOf(found).equals(Set.copyOf(keys));
        keys = List.copyOf(found);
        return changed;
    }

    private void save(String text) {
        try {
            if (!text.equals(savedText)) {
                Files.createDirectories(Objects.requireNonNull(saved.getParent()));
                DurableFile.write(saved, text);
                savedText = text;
            }
        } catch (IOException e) {
            LOG.warn("Cannot save {}, so the next start needs the issuer: {}", saved, TextFile.reason(e));
        }
    }

    @Override
    public void close() {
        fetcher.shutdownNow();
    }
}
