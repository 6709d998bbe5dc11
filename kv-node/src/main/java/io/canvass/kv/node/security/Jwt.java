package io.canvass.kv.node.security;

import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.nimbusds.jwt.JWTClaimsSet;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.Principal;
import org.jspecify.annotations.Nullable;

/** The claims of a JWT whose signature is valid. It does not contain the token. Thread-safe. */
public final class Jwt {
    /** Both ports allow 16 KiB of headers, and a path may need 3 KiB of them. */
    public static final int MAX_CHARACTERS = 12 << 10;

    /** A node accepts a token for this long after its expiry. */
    public static final int CLOCK_SKEW_SECONDS = 60;

    private static final Pattern UNPRINTABLE = Pattern.compile("[\\\\\\p{Cc}\\p{Cf}\\p{Cs}\\p{Z}&&[^ ]]");
    private static final String CUT = "...";

    private final String issuer;
    private final OwnerRule owners;
    private final String subject;
    private final String label;
    private final JwtClaims claims;
    private final long expiresMillis;
    private final BooleanSupplier keyIsCurrent;
    private volatile @Nullable Match last;

    /**
     * The identities that the token matches in one state.
     *
     * @param state weak, so that an idle token does not keep an old state in memory
     * @param untilMillis when the first of the identities expires
     * @param refusal empty unless there is no identity
     */
    record Match(
            WeakReference<AuthState> state, long untilMillis, List<Principal> identities,
            Optional<Principal> principal, String refusal) {}

    /** @param verified must have a subject and an expiry */
    Jwt(Issuer from, JWTClaimsSet verified, BooleanSupplier keyIsCurrent) {
        this.keyIsCurrent = keyIsCurrent;
        issuer = from.name();
        owners = from.owners();
        claims = new JwtClaims(verified.getClaims());
        String sub = verified.getSubject();
        byte[] hash = Tokens.sha256(escaped(sub)).array();
        subject = issuer + "/" + Base64.getUrlEncoder().withoutPadding().encodeToString(hash);
        Optional<String> name = claims.text(from.settings().nameClaim()).filter(text -> !text.isBlank());
        label = shown(issuer + "/" + name.orElse(sub));
        expiresMillis = verified.getExpirationTime().toInstant().toEpochMilli();
    }

    /** Whether the text begins like a JSON object in base64url, and has several parts. */
    static boolean resembles(String token) {
        return (token.startsWith("ey") || token.startsWith("ew")) && token.indexOf('.') > 0;
    }

    /** Whether any user of the provider can usually get a token with these claims, by editing a profile. */
    public static boolean canUsersChoose(Map<String, String> required) {
        return JwtClaims.areEditable(required);
    }

    private static String escaped(String text) {
        return UNPRINTABLE.matcher(text).replaceAll(found -> "\\\\u{%x}".formatted(found.group().codePointAt(0)));
    }

    /** Makes foreign text fit for a log or a terminal: one line of visible characters, no longer than a label. */
    static String shown(@Nullable Object text) {
        String whole = String.valueOf(text);
        int maxBytes = ApplyLimits.MAX_LABEL_BYTES;
        return cut(escaped(whole.substring(0, Math.min(whole.length(), maxBytes + 1))), maxBytes);
    }

    static String cut(String line, int maxBytes) {
        if (line.getBytes(StandardCharsets.UTF_8).length <= maxBytes) {
            return line;
        }
        CharBuffer rest = CharBuffer.wrap(line);
        ByteBuffer room = ByteBuffer.allocate(maxBytes - CUT.length());
        StandardCharsets.UTF_8.newEncoder().encode(rest, room, true);
        return line.substring(0, rest.position()) + CUT;
    }

    /** Owns the caller's leases and idempotency keys. It is the same for all tokens of one issuer and subject. */
    String subject() {
        return subject;
    }

    /** The caller's name for display. It has a slash, so it cannot be mistaken for a principal's name. */
    String label() {
        return label;
    }

    /** The {@code exp} claim, in milliseconds since 1970. */
    public long expiresMillis() {
        return expiresMillis;
    }

    long millisLeft(long nowMillis) {
        return expiresMillis - nowMillis + TimeUnit.SECONDS.toMillis(CLOCK_SKEW_SECONDS);
    }

    boolean hasEnded(long nowMillis) {
        return millisLeft(nowMillis) <= 0 || !keyIsCurrent.getAsBoolean();
    }

    Match match(AuthState state, long nowMillis) {
        Match match = last;
        if (match == null || !match.state().refersTo(state) || nowMillis >= match.untilMillis()) {
            List<Principal> found = state.principals().values().stream()
                    .filter(principal -> matches(principal.credential()) && !principal.isExpired(nowMillis))
                    .toList();
            long untilMillis = found.stream()
                    .mapToLong(Principal::expiresMillis)
                    .filter(millis -> millis != 0)
                    .min()
                    .orElse(Long.MAX_VALUE);
            match = new Match(new WeakReference<>(state), untilMillis, found, Principal.ofSubject(subject, found),
                    found.isEmpty() ? mismatch(state) : "");
            last = match;
        }
        return match;
    }

    /**
     * Whether the credential is an identity that names its owner, and this token has the identity's issuer and claims.
     */
    public boolean matches(Principal.Credential credential) {
        return credential instanceof Principal.Credential.Claims wanted
                && wanted.issuer().equals(issuer)
                && owners.admits(claims, wanted.required());
    }

    /** A sentence with this token's subject, and its values of these claims. */
    public String describe(Stream<String> names) {
        List<String> all = Stream.concat(Stream.of("sub"), names.sorted()).distinct().toList();
        return "The token's claims from the issuer '" + issuer + "': " + claims.describe(all) + ".";
    }

    /** Any user of the issuer can read this message, so it must not reveal the values that identities require. */
    private String mismatch(AuthState state) {
        return describe(state.principals().values().stream().flatMap(principal ->
                principal.credential() instanceof Principal.Credential.Claims wanted && wanted.issuer().equals(issuer)
                        ? wanted.required().keySet().stream()
                        : Stream.empty()));
    }

    /** Why the token gives no access, if it has ended or matches nothing. */
    Caller.Nobody refusal(AuthState state, long nowMillis) {
        String token = "The token of '" + label + "' ";
        if (hasEnded(nowMillis)) {
            return new Caller.Nobody(token + (millisLeft(nowMillis) <= 0
                    ? "expired at " + Instant.ofEpochMilli(expiresMillis) + "."
                    : "has a key that its issuer has withdrawn."));
        }
        String why = token + "is valid, but matches no identity. An admin can declare one. "
                + match(state, nowMillis).refusal();
        return new Caller.Nobody(DeniedException.Why.FORBIDDEN, why, Optional.empty());
    }
}
