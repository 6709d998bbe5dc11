package io.canvass.kv.node.security;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Expiry;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.jwk.AsymmetricJWK;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.util.DateUtils;
import io.canvass.kv.node.security.DeniedException.Why;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.raft.core.Bytes;

/**
 * Verifies JWTs, and remembers the valid ones. One platform thread parses and checks all new tokens, and rests after
 * each invalid one. So forged tokens get at most a quarter of a processor, and never delay a token that is already
 * known. Thread-safe.
 */
public final class JwtVerifier implements AutoCloseable {
    /** The most requests that wait for a check, and the most that wait for keys. One address gets half of each. */
    static final int MAX_WAITING = 1024;

    private static final Duration FETCH_PAUSE = Duration.ofSeconds(5);
    private static final int MAX_WAIT_SECONDS = 30;
    private static final int PROCESSOR_SHARE = 4;
    /** The first checks take long, because they load classes. */
    private static final long MAX_REST_NANOS = Duration.ofMillis(50).toNanos();
    /** The total length of the remembered tokens. Their claims take about four times as many bytes. */
    private static final int MAX_CACHED_CHARACTERS = 4 << 20;

    private static final List<String> ALGORITHMS =
            List.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512");
    /** Issuers also sign other things for their clients, such as logout tokens. */
    private static final Pattern TYPES = Pattern.compile("(?i)(application/)?(jwt|at\\+jwt|jose)");

    private final List<Issuer> issuers;
    private final List<IssuerKeys> sources;
    private final LongSupplier clockMillis;
    private final Cache<Bytes, Verified> valid;
    private final GuardedScheduler checker = new GuardedScheduler("kv-jwt");
    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final Places forCheck = new Places();
    private final Places forKeys = new Places();

    private record Verified(Jwt jwt, int characters) {}

    /** What to do with a token that no known key has signed. */
    private interface UnknownKey {
        CompletableFuture<Jwt> handle(String issuerNames, Supplier<CompletableFuture<Boolean>> lookAgain);
    }

    /** @param folder where the issuers' keys are saved */
    public JwtVerifier(List<Issuer> issuers, Path folder, LongSupplier clockMillis) {
        this(issuers, folder, clockMillis, FETCH_PAUSE);
    }

    JwtVerifier(List<Issuer> issuers, Path folder, LongSupplier clockMillis, Duration fetchPause) {
        this.issuers = List.copyOf(issuers);
        this.clockMillis = clockMillis;
        sources = issuers.stream().map(issuer -> new IssuerKeys(issuer, folder, fetchPause, clockMillis)).toList();
        valid = Caffeine.newBuilder()
                .executor(Runnable::run)
                .maximumWeight(MAX_CACHED_CHARACTERS)
                .<Bytes, Verified>weigher((_, token) -> token.characters())
                .expireAfter(Expiry.<Bytes, Verified>creating(
                        (_, token) -> Duration.ofMillis(Math.max(0, token.jwt().millisLeft(clockMillis.getAsLong())))))
                .build();
    }

    List<Issuer> issuers() {
        return issuers;
    }

    List<IssuerKeys> sources() {
        return sources;
    }

    /** The result of an earlier check. It may have {@link Jwt#hasEnded ended} since. */
    Optional<Jwt> cached(String token) {
        return Optional.ofNullable(valid.getIfPresent(Tokens.sha256(token))).map(Verified::jwt);
    }

    /** Never blocks. The result fails with a {@link DeniedException}, or with another exception if the node stops. */
    @SuppressWarnings("FutureReturnValueIgnored") // Nested, so that a wait for keys holds no place for a check.
    CompletableFuture<Jwt> verify(String token, String remote) {
        if (token.length() > Jwt.MAX_CHARACTERS) {
            return CompletableFuture.failedFuture(invalid("has more than " + Jwt.MAX_CHARACTERS + " characters"));
        }
        UnknownKey withNewKeys = (names, lookAgain) -> forKeys.hold(remote, () -> lookAgain.get()
                .thenComposeAsync(fetched -> paced(token, (_, _) -> {
                    throw unknownKey(names, fetched ? Why.UNAUTHENTICATED : Why.ISSUER_DOWN);
                }), checker));
        return forCheck.hold(remote, () -> CompletableFuture.supplyAsync(() -> paced(token, withNewKeys), checker))
                .thenCompose(result -> result)
                .orTimeout(MAX_WAIT_SECONDS, TimeUnit.SECONDS);
    }

    private CompletableFuture<Jwt> paced(String token, UnknownKey ifKeyIsUnknown) {
        long beganNanos = System.nanoTime();
        long cpuNanos = threads.getCurrentThreadCpuTime();
        CompletableFuture<Jwt> result;
        try {
            Optional<Jwt> known = cached(token);
            result = known.isPresent() ? CompletableFuture.completedFuture(known.get()) : check(token, ifKeyIsUnknown);
        } catch (DeniedException e) {
            result = CompletableFuture.failedFuture(e);
        } catch (ParseException | RuntimeException _) {
            result = CompletableFuture.failedFuture(invalid("is neither known on this node nor a signed JWT"));
        }
        if (result.state() != Future.State.SUCCESS) {
            // A wait for a busy processor counts as rest.
            long dueNanos = PROCESSOR_SHARE * (threads.getCurrentThreadCpuTime() - cpuNanos);
            rest(Math.min(MAX_REST_NANOS, dueNanos - (System.nanoTime() - beganNanos)));
        }
        return result;
    }

    private static void rest(long nanos) {
        try {
            Thread.sleep(Duration.ofNanos(nanos));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private CompletableFuture<Jwt> check(String token, UnknownKey ifKeyIsUnknown) throws ParseException {
        if (!(JWTParser.parse(token) instanceof SignedJWT signed)
                || !ALGORITHMS.contains(signed.getHeader().getAlgorithm().getName())) {
            throw invalid("must be signed with one of " + String.join(", ", ALGORITHMS));
        }
        JWSHeader header = signed.getHeader();
        if (header.getType() != null && !TYPES.matcher(header.getType().getType()).matches()) {
            throw invalid("has the type '" + Jwt.shown(header.getType()) + "', which is not for signing in");
        }
        JWTClaimsSet claims = signed.getJWTClaimsSet();
        List<IssuerKeys> possible = sourcesOf(claims);
        checkClaims(claims);
        Map<IssuerKeys, List<PublishedKeys.Key>> tried = new HashMap<>();
        for (IssuerKeys keys : possible) {
            List<PublishedKeys.Key> candidates = keys.candidates(header);
            for (PublishedKeys.Key key : candidates) {
                if (isSignedBy(signed, key.jwk())) {
                    String thumbprint = key.thumbprint();
                    Jwt jwt = new Jwt(keys.issuer, claims, () -> keys.has(thumbprint));
                    valid.put(Tokens.sha256(token), new Verified(jwt, token.length()));
                    return CompletableFuture.completedFuture(jwt);
                }
            }
            if (candidates.isEmpty() || header.getKeyID() == null) {
                tried.put(keys, candidates);
            }
        }
        if (tried.isEmpty()) {
            throw invalid("has an invalid signature");
        }
        String names = possible.stream().map(keys -> keys.issuer.name()).collect(Collectors.joining("' or '"));
        return ifKeyIsUnknown.handle(names, () -> tried.entrySet().stream()
                .map(source -> source.getKey().lookAgain(header, source.getValue()))
                .reduce((one, other) -> one.thenCombine(other, Boolean::logicalAnd))
                .orElseThrow());
    }

    /** Several Kubernetes clusters can have the same {@code iss}. Only their keys tell them apart. */
    private List<IssuerKeys> sourcesOf(JWTClaimsSet claims) {
        List<IssuerKeys> named = sources.stream().filter(keys -> keys.isCalled(claims.getIssuer())).toList();
        if (named.isEmpty()) {
            throw invalid("has the issuer '" + Jwt.shown(claims.getIssuer()) + "', which this node does not trust");
        }
        // Of issuers that share their keys, the first gets the token, even if another has read a new key earlier.
        Map<String, IssuerKeys> bySource = new LinkedHashMap<>();
        named.stream()
                .filter(keys -> claims.getAudience().contains(keys.issuer.settings().audience()))
                .forEach(keys -> bySource.putIfAbsent(keys.source(), keys));
        if (bySource.isEmpty()) {
            throw invalid("is for the audience " + Jwt.shown(claims.getAudience()) + ", not for '"
                    + named.getFirst().issuer.settings().audience() + "'");
        }
        return List.copyOf(bySource.values());
    }

    private void checkClaims(JWTClaimsSet claims) {
        if (claims.getExpirationTime() == null || claims.getSubject() == null || claims.getSubject().isEmpty()) {
            throw invalid("needs an expiry (exp) and a subject (sub)");
        }
        Date now = Date.from(Instant.ofEpochMilli(clockMillis.getAsLong()));
        if (!DateUtils.isAfter(claims.getExpirationTime(), now, Jwt.CLOCK_SKEW_SECONDS)) {
            throw invalid("expired at " + claims.getExpirationTime().toInstant());
        }
        Date start = claims.getNotBeforeTime();
        if (start != null && !DateUtils.isBefore(start, now, Jwt.CLOCK_SKEW_SECONDS)) {
            throw invalid("is not valid before " + start.toInstant());
        }
    }

    private static boolean isSignedBy(SignedJWT token, JWK key) {
        try {
            // The decoder skips stray characters, so one token could otherwise fill the cache with its spellings.
            return Base64URL.encode(token.getSignature().decode()).equals(token.getSignature())
                    && token.verify(new DefaultJWSVerifierFactory()
                            .createJWSVerifier(token.getHeader(), ((AsymmetricJWK) key).toPublicKey()));
        } catch (JOSEException _) {
            return false;
        }
    }

    private static DeniedException unknownKey(String issuerNames, Why why) {
        return new DeniedException(why, "The token is not signed with a known key of the issuer '" + issuerNames
                + (why == Why.ISSUER_DOWN ? "', which this node cannot ask now. Try another node." : "'."));
    }

    private static DeniedException invalid(String predicate) {
        return new DeniedException(Why.UNAUTHENTICATED, "The token " + predicate + ".");
    }

    @Override
    public void close() {
        checker.shutdownNow();
        sources.forEach(IssuerKeys::close);
    }

    /** Counts waiting requests by their address. */
    private static final class Places {
        private final Map<String, Integer> taken = new HashMap<>();
        private int total;

        <T> CompletableFuture<T> hold(String remote, Supplier<CompletableFuture<T>> wait) {
            if (!take(remote)) {
                return CompletableFuture.failedFuture(new DeniedException(
                        Why.BUSY, "Too many new tokens are waiting for their check. Retry after a second."));
            }
            return CompletableFuture.completedFuture(wait)
                    .thenCompose(Supplier::get)
                    .whenComplete((_, _) -> release(remote));
        }

        private synchronized boolean take(String remote) {
            if (total == MAX_WAITING || taken.getOrDefault(remote, 0) == MAX_WAITING / 2) {
                return false;
            }
            total++;
            taken.merge(remote, 1, Integer::sum);
            return true;
        }

        private synchronized void release(String remote) {
            total--;
            taken.merge(remote, -1, Integer::sum);
            taken.remove(remote, 0);
        }
    }
}
