package io.canvass.kv.node.security;

import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.security.DeniedException.Why;
import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.AuthValidity;
import io.canvass.kv.store.model.CommandNeeds;
import io.canvass.kv.store.model.FolderKeys;
import io.canvass.kv.store.model.Principal;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Authority;
import io.canvass.proto.kv.v1.Authorship;
import io.canvass.proto.kv.v1.Command;
import io.canvass.raft.core.Bytes;

/**
 * Authenticates and authorizes all requests, using the roles and principals that this node has applied. A decision is
 * therefore as fresh as the data it protects. Writes are authorized again when they are applied. Unknown callers are
 * denied. Thread-safe.
 */
public final class Security {
    private static final String BEARER = "bearer ";
    private static final String UNDONE = " Nothing was done.";
    private static final String UNCHECKED = "This node has not checked the token yet. Try again.";
    private static final Caller.Nobody UNKNOWN_TOKEN = new Caller.Nobody(
            "The token is not known on this node: it is invalid, revoked, or not yet replicated here.");
    private static final Caller.Nobody TOO_EARLY = new Caller.Nobody(Why.BEHIND,
            "This node has not caught up since its start, and may not know these credentials or rights yet."
                    + " Use another node, or retry after a second.",
            Optional.empty());
    private static final Caller.Nobody OTHER_SCHEME = new Caller.Nobody(
            "The Authorization header must use the Bearer scheme. If a proxy needs that header, send the token in Kv-Token.");

    private final boolean alwaysOn;
    private final Supplier<AuthState> auth;
    private final AdminFile file;
    private final Optional<JwtVerifier> jwts;
    private final LongSupplier clockMillis;
    private final AuditLog audit;
    private final AtomicReference<TokenIndex> tokens = new AtomicReference<>(new TokenIndex(AuthState.EMPTY));
    private final Secrets secrets = new Secrets(this::isKnownSecret);
    /**
     * Reports whether the node has caught up. Cleared once it has, because the check is too costly for each request.
     */
    private volatile Optional<BooleanSupplier> catchingUp = Optional.empty();

    private Security(
            boolean alwaysOn, Supplier<AuthState> auth, AdminFile file, Optional<JwtVerifier> jwts,
            LongSupplier clockMillis, AuditLog audit) {
        this.alwaysOn = alwaysOn;
        this.auth = auth;
        this.file = file;
        this.jwts = jwts;
        this.clockMillis = clockMillis;
        this.audit = audit;
    }

    /** Creates the authentication that the settings ask for. */
    public static Security of(
            KvProperties.Security settings, Supplier<AuthState> auth, AdminFile file, Optional<JwtVerifier> jwts,
            LongSupplier clockMillis, AuditLog audit) {
        Security security = new Security(settings.authentication(), auth, file, jwts, clockMillis, audit);
        audit.maskWith(security.secrets, security::isName);
        return security;
    }

    /**
     * After a crash, the state lacks tokens and roles until the log has been applied again. A final denial would end
     * the watches and leases of their holders, so denials are temporary until then.
     */
    public void deferDenialsUntil(BooleanSupplier hasCaughtUp) {
        catchingUp = Optional.of(hasCaughtUp);
    }

    private boolean isBehind() {
        if (catchingUp.filter(BooleanSupplier::getAsBoolean).isPresent()) {
            catchingUp = Optional.empty();
        }
        return catchingUp.isPresent();
    }

    /** Whether credentials were offered and rejected. */
    private static boolean isFinal(Caller.Nobody nobody) {
        return !nobody.kind().isTemporary() && !offersNothing(nobody);
    }

    private static boolean offersNothing(Caller.Nobody nobody) {
        return nobody.equals(Caller.Nobody.SILENT) || nobody.equals(OTHER_SCHEME);
    }

    public boolean isOn() {
        return alwaysOn || auth.get().isRequired();
    }

    /** Whether this node's settings require authentication. */
    public boolean isAlwaysOn() {
        return alwaysOn;
    }

    /** The issuers whose JWTs this node accepts. */
    public List<Issuer> issuers() {
        return jwts.isPresent() ? jwts.get().issuers() : List.of();
    }

    /**
     * The claim that this identity lacks to name its owner. While it lacks one, it matches nothing. Empty if this node
     * does not know the issuer, because the answer depends on the issuer's settings.
     */
    public Optional<String> missingClaim(Principal.Credential credential) {
        return credential instanceof Principal.Credential.Claims claims
                ? owners(claims).flatMap(rule -> rule.missingClaim(claims.required()))
                : Optional.empty();
    }

    private Optional<OwnerRule> owners(Principal.Credential.Claims claims) {
        return issuers().stream().filter(known -> known.name().equals(claims.issuer())).findFirst().map(Issuer::owners);
    }

    /** Why this identity must not be saved, and what to do; empty if it may be. */
    public Optional<String> whyUnsafe(String name, Principal.Credential credential) {
        if (!(credential instanceof Principal.Credential.Claims claims)) {
            return Optional.empty();
        }
        return missingClaim(claims).map(claim -> "Other tenants of the issuer can match the identity '" + name
                + "', because no claim names the owner. Also require " + claim + "."
                + owners(claims).orElseThrow().otherRemedies(claims.issuer(), claims.required()));
    }

    /** The origins that a browser calls to sign in. Each is safe to put into a content security policy. */
    public List<String> signInOrigins() {
        return issuerKeys().stream().flatMap(IssuerKeys::signInOrigins).distinct().toList();
    }

    List<IssuerKeys> issuerKeys() {
        return jwts.isPresent() ? jwts.get().sources() : List.of();
    }

    /** Whether this node would verify the token as a JWT. */
    public boolean takesForJwt(String token) {
        return jwts.isPresent() && Jwt.resembles(token);
    }

    /** The roles and principals that this node has applied. */
    public AuthState auth() {
        return auth.get();
    }

    /**
     * Identifies the caller. A token takes precedence, so an invalid token is rejected even with a valid certificate.
     * Never blocks: a caller with a new JWT has no rights, and is {@link Caller#pending}.
     *
     * @param authorization the Authorization header
     * @param certificates the client's chain, leaf first
     * @param remote the client's address
     */
    public Caller identify(Optional<String> authorization, List<X509Certificate> certificates, String remote) {
        if (!isOn()) {
            return new Caller.Anybody();
        }
        // Asked first, because the node may catch up between this lookup and the denial.
        boolean behind = isBehind();
        Caller caller = authorization.isPresent() ? ofToken(authorization.get(), remote)
                : certificates.isEmpty() ? Caller.Nobody.SILENT : ofCertificate(certificates.getFirst());
        return behind && caller instanceof Caller.Nobody nobody && isFinal(nobody) ? TOO_EARLY : caller;
    }

    private Caller ofToken(String header, String remote) {
        if (!header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            return OTHER_SCHEME;
        }
        String token = header.substring(BEARER.length()).strip();
        Optional<Tokens.Presented> presented = Tokens.parse(token);
        Optional<Bytes> hash = presented.map(Tokens.Presented::sha256);
        Optional<Principal> principal = presented.flatMap(shown -> auth.get().principal(shown.principal())
                .filter(known -> accepts(known, hash)));
        if (principal.isPresent() && hash.isPresent()) {
            return known(principal.get(), hash);
        }
        if (jwts.isEmpty() || !Jwt.resembles(token)) {
            return ofUnnamed(token);
        }
        Optional<Jwt> verified = jwts.get().cached(token);
        if (verified.isPresent()) {
            return ofJwt(verified.get());
        }
        // A declared token may look like a JWT.
        Caller declared = ofUnnamed(token);
        return declared.equals(UNKNOWN_TOKEN) ? pending(jwts.get().verify(token, remote)) : declared;
    }

    private Caller pending(CompletableFuture<Jwt> check) {
        CompletableFuture<Caller> caller = check.thenApply(this::ofJwt)
                .exceptionally(failure -> failure.getCause() instanceof DeniedException denied
                        ? new Caller.Nobody(denied.why(), String.valueOf(denied.getMessage()), Optional.empty())
                        : new Caller.Nobody(Why.BUSY, UNCHECKED, Optional.empty()));
        return new Caller.Nobody(Why.BUSY, UNCHECKED, Optional.of(caller));
    }

    /** A public issuer signs tokens for anyone, so a JWT that matches no identity counts as no credential. */
    private Caller ofJwt(Jwt jwt) {
        Caller.Known known = new Caller.Known(jwt.subject(), 0, Optional.empty(), jwt.label(), false, Optional.of(jwt));
        AuthState state = auth.get();
        return principal(state, known).isPresent() ? known : jwt.refusal(state, clockMillis.getAsLong());
    }

    /** Whether this is the token in this node's admin token file. */
    public boolean isInAdminFile(String token) {
        return file.holds(token);
    }

    public Secrets secrets() {
        return secrets;
    }

    /** Whether a role or principal has this name. */
    public boolean isName(String text) {
        AuthState state = auth.get();
        return state.roles().containsKey(text) || state.principals().containsKey(text);
    }

    /** Whether the text is a token's secret. Replaced secrets count too, as does the part of a token after its name. */
    private boolean isKnownSecret(String text) {
        TokenIndex index = tokens.updateAndGet(last -> last.at(auth.get()));
        return isInAdminFile(text) || index.has(Tokens.hashOfUnnamed(text)) || index.has(Tokens.sha256(text));
    }

    private Caller ofUnnamed(String token) {
        if (isInAdminFile(token)) {
            return new Caller.FileAdmin();
        }
        Bytes hash = Tokens.hashOfUnnamed(token);
        List<Principal> holders = tokens.updateAndGet(index -> index.at(auth.get())).holders(hash, clockMillis.getAsLong());
        return holders.size() == 1
                ? known(holders.getFirst(), Optional.of(hash))
                : UNKNOWN_TOKEN;
    }

    private Caller ofCertificate(X509Certificate certificate) {
        AuthState state = auth.get();
        TreeMap<String, Principal> found = new TreeMap<>();
        for (String identity : Certificates.identities(certificate)) {
            state.ofCertificate(identity).ifPresent(principal -> found.put(principal.name(), principal));
        }
        if (found.isEmpty()) {
            // Users come last, so that a new user cannot make a registered certificate ambiguous.
            return Certificates.commonName(certificate)
                    .flatMap(state::principal)
                    .filter(principal -> principal.credential() instanceof Principal.Credential.User)
                    .map(user -> known(user, Optional.empty()))
                    .orElseGet(() -> new Caller.Nobody("The client certificate matches no principal of this cluster."));
        }
        return found.size() > 1
                ? new Caller.Nobody("The client certificate matches several principals: "
                        + String.join(", ", found.keySet()) + ".")
                : known(found.firstEntry().getValue(), Optional.empty());
    }

    /** @param hash the hash of the presented secret; empty for a certificate */
    private boolean accepts(Principal principal, Optional<Bytes> hash) {
        return switch (principal.credential()) {
            case Principal.Credential.Certificate _ -> hash.isEmpty();
            case Principal.Credential.Claims _ -> false;
            case Principal.Credential.User user -> hash.isEmpty() || MessageDigest.isEqual(hash.get().array(), user.sha256().array());
            case Principal.Credential.Token token ->
                hash.filter(shown -> token.accepts(shown, clockMillis.getAsLong())).isPresent();
        };
    }

    private Caller known(Principal principal, Optional<Bytes> hash) {
        String kind = switch (principal.credential()) {
            case Principal.Credential.Certificate _ -> "certificate:";
            case Principal.Credential.User _ -> "user:";
            case Principal.Credential.Token _ -> "token:";
            case Principal.Credential.Claims _ -> throw new IllegalArgumentException("An identity is not a caller");
        };
        return principal.isExpired(clockMillis.getAsLong())
                ? new Caller.Nobody("The principal '" + principal.name() + "' has expired.")
                : new Caller.Known(
                        principal.name(), principal.since(), hash, kind + principal.name(), false, Optional.empty());
    }

    /** Whether the caller currently has the permission. */
    public boolean may(Caller caller, RequiredPermission need) {
        return switch (caller) {
            case Caller.Anybody _ -> !isOn();
            case Caller.Nobody _ -> false;
            case Caller.FileAdmin _ -> file.isPresent();
            case Caller.Known known -> {
                AuthState state = auth.get();
                RequiredPermission real = FolderKeys.inPlaceOf(need, known.principal());
                yield principal(state, known)
                        .filter(principal -> known.sharesLeases()
                                ? state.grantsTogether(principal, real)
                                : state.grants(principal, real))
                        .isPresent();
            }
        };
    }

    /** Returns the current principal, unless it was replaced or has expired. */
    public Optional<Principal> principal(AuthState state, Caller.Known known) {
        if (known.jwt().isPresent()) {
            Jwt jwt = known.jwt().get();
            long nowMillis = clockMillis.getAsLong();
            return jwt.hasEnded(nowMillis) ? Optional.empty() : jwt.match(state, nowMillis).principal();
        }
        return state.principal(known.principal())
                .filter(principal -> principal.since() == known.since() && accepts(principal, known.secret()))
                .filter(principal -> !principal.isExpired(clockMillis.getAsLong()));
    }

    /** The stored principals that give the caller its roles. Only a caller with a JWT can have several. */
    public List<Principal> sources(AuthState state, Caller caller) {
        if (caller.jwt().isPresent()) {
            return caller.jwt().get().match(state, clockMillis.getAsLong()).identities();
        }
        return caller instanceof Caller.Known known ? state.principal(known.principal()).stream().toList() : List.of();
    }

    /** Whether the caller's JWT has ended, so that it is expected to return with a new one. */
    public boolean needsNewJwt(Caller caller) {
        return caller.jwt().filter(jwt -> jwt.hasEnded(clockMillis.getAsLong())).isPresent();
    }

    /** @throws DeniedException if the caller lacks the permission; the denial is audited */
    public void require(Call call, RequiredPermission need) {
        if (!may(call.caller(), need)) {
            throw denied(call, Optional.of(need));
        }
    }

    /**
     * Requires an authenticated caller, with any permissions.
     *
     * @throws DeniedException if the caller is not authenticated; the denial is audited
     */
    public void requireKnown(Call call) {
        boolean known = switch (call.caller()) {
            case Caller.Anybody _ -> !isOn();
            case Caller.Nobody _ -> false;
            case Caller.FileAdmin _ -> file.isPresent();
            case Caller.Known caller -> principal(auth.get(), caller).isPresent();
        };
        if (!known) {
            throw denied(call, Optional.empty());
        }
    }

    /**
     * Like {@link #requireKnown}, but returns the denial's message. A rejected token or certificate is audited. A
     * request without credentials is not audited, and neither is a password that was meant for a proxy.
     */
    public Optional<String> whyUnknown(Call call) {
        if (call.caller() instanceof Caller.Nobody nobody && offersNothing(nobody)) {
            return Optional.of(nobody.why());
        }
        try {
            requireKnown(call);
            return Optional.empty();
        } catch (DeniedException e) {
            if (e.why().isTemporary()) {
                throw e;
            }
            return Optional.of(String.valueOf(e.getMessage()).replace(UNDONE, ""));
        }
    }

    private DeniedException denied(Call call, Optional<RequiredPermission> need) {
        boolean byState = call.caller() instanceof Caller.Known
                || (call.caller() instanceof Caller.Nobody nobody && isFinal(nobody));
        if (byState && isBehind()) {
            return denied(call, TOO_EARLY.kind(), TOO_EARLY.why());
        }
        return switch (call.caller()) {
            case Caller.Nobody nobody -> denied(call, nobody.kind(), nobody.why());
            case Caller.Known known when known.jwt().isPresent() && principal(auth.get(), known).isEmpty() -> {
                Caller.Nobody refusal = known.jwt().get().refusal(auth.get(), clockMillis.getAsLong());
                yield denied(call, refusal.kind(), refusal.why());
            }
            case Caller.Known known when principal(auth.get(), known).isEmpty() ->
                denied(call, Why.UNAUTHENTICATED, "The principal '" + known.principal() + "' was revoked or has expired.");
            case Caller.FileAdmin _ -> denied(call, Why.UNAUTHENTICATED, "The admin token file was removed.");
            case Caller.Anybody _ -> denied(call, Why.UNAUTHENTICATED, "Authentication is now required.");
            case Caller.Known known ->
                denied(call, Why.FORBIDDEN, "The principal '" + author(known) + "' lacks "
                        + need.map(asked -> FolderKeys.inPlaceOf(asked, known.principal()).describe())
                                .orElse("any right") + ".");
        };
    }

    private DeniedException denied(Call call, Why why, String what) {
        audit.refused(call, what);
        return new DeniedException(why, what + UNDONE);
    }

    /** Denies the current request for a reason found during its execution. */
    public DeniedException deny(Why why, String detail) {
        return denied(current(), why, detail);
    }

    /** Denies a path that has no access rule, even to admins. */
    public DeniedException undeclared(Call call) {
        return denied(call, Why.FORBIDDEN, "Access is denied, because this path has no access rule.");
    }

    /** Like {@link #require}, for the current thread's request. */
    public void requireCurrent(RequiredPermission need) {
        require(current(), need);
    }

    /** The current thread's request. Outside a request, the call has no credentials. */
    public Call current() {
        return Call.CURRENT.isBound()
                ? Call.CURRENT.get()
                : Call.of(isOn() ? Caller.Nobody.SILENT : new Caller.Anybody());
    }

    /**
     * Authorizes a command and attaches the current caller, so that permissions are checked again when it is applied.
     *
     * @throws DeniedException if the caller lacks a permission
     */
    public Command onBehalf(Command command) {
        if (!isOn()) {
            return command;
        }
        Call call = current();
        Command signed = call.caller() instanceof Caller.Known known
                ? command.toBuilder()
                        .setAuthority(authority(call, known)
                                .setSharesLeases(known.sharesLeases())
                                .setJoinsGrants(joinsGrants(known, command)))
                        .build()
                : trusted(command);
        boolean follows = false;
        for (RequiredPermission need : CommandNeeds.of(signed)) {
            require(call, need);
            follows |= comesFromFolder(call.caller(), need);
        }
        return follows ? followingFolders(signed) : signed;
    }

    /**
     * Whether the caller has this permission only through its rights to a folder (see {@link FolderKeys}). Only then
     * does a command need the newer protocol.
     */
    public boolean comesFromFolder(Caller caller, RequiredPermission need) {
        AuthState state = auth.get();
        return caller instanceof Caller.Known known && FolderKeys.contains(need.span().start())
                && principal(state, known).filter(principal -> !state.grants(principal, need)).isPresent();
    }

    public static Command followingFolders(Command command) {
        return command.toBuilder().setAuthority(command.getAuthority().toBuilder().setFollowsFolders(true)).build();
    }

    private Authority.Builder authority(Call call, Caller.Known known) {
        Authority.Builder authority = Authority.newBuilder().setPrincipal(known.principal());
        if (known.jwt().isEmpty()) {
            return authority.setAuthRevision(known.since());
        }
        Jwt.Match match = known.jwt().get().match(auth.get(), clockMillis.getAsLong());
        match.identities().forEach(identity -> authority.addIdentity(identity.name()));
        return authority.setAuthRevision(match.principal().orElseThrow(() -> denied(call, Optional.empty())).since());
    }

    private static String author(Caller.Known known) {
        return known.jwt().isPresent() ? known.name() : known.principal();
    }

    /** Where to report the keys that the current request writes; empty unless writes are audited. */
    public Optional<WrittenKeys> writtenKeys() {
        return audit.tellsWrites() ? Optional.of(current().written()) : Optional.empty();
    }

    /** The current caller and time. A {@link #trusted} command has less room for the label of a JWT. */
    public Authorship authorship(Command command) {
        Caller caller = current().caller();
        String author = switch (caller) {
            case Caller.Known known -> Jwt.cut(author(known), AuthValidity.maxAuthorBytes(command.getAuthority()));
            case Caller.FileAdmin _ -> caller.name();
            case Caller.Anybody _, Caller.Nobody _ -> "";
        };
        return Authorship.newBuilder().setAuthor(author).setTimeMillis(clockMillis.getAsLong()).build();
    }

    /** Whether etcd's rules apply to the caller, and the command needs several grants to cover a range together. */
    private boolean joinsGrants(Caller.Known known, Command command) {
        AuthState state = auth.get();
        return known.sharesLeases() && principal(state, known)
                .filter(principal -> !CommandNeeds.of(command).stream()
                        .allMatch(need -> state.grants(principal, FolderKeys.inPlaceOf(need, known.principal()))))
                .isPresent();
    }

    /** Lets a command run without a principal. */
    public Command trusted(Command command) {
        return auth.get().isRequired() ? command.toBuilder().setTrusted(true).build() : command;
    }

    /** Whether all requests will be rejected, because there is no principal and no admin token file. */
    public boolean isLockedOut() {
        return isOn() && auth.get().principals().isEmpty() && !file.isPresent();
    }

    public boolean isAdmin() {
        return may(current().caller(), RequiredPermission.of(Right.ADMIN));
    }
}
