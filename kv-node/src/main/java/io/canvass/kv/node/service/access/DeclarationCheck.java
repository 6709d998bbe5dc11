package io.canvass.kv.node.service.access;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.kv.node.security.Jwt;
import io.canvass.kv.node.security.Secrets;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.node.security.TokenIndex;
import io.canvass.kv.node.service.Refusal;
import io.canvass.kv.node.service.access.Declaration.Holder;
import io.canvass.kv.node.service.access.Declaration.Kind;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.AuthValidity;
import io.canvass.kv.store.model.Principal;
import io.canvass.kv.store.model.Principal.Credential;
import io.canvass.kv.store.model.Principal.Credential.Claims;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.store.model.Role;
import io.canvass.kv.store.model.Validity;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Refused;

/** Finds whatever would stop a declaration halfway, before anything is changed. Methods throw a {@link Refusal}. */
final class DeclarationCheck {
    private final AuthState state;
    private final Declaration declared;
    private final Predicate<Principal> deleted;
    private final long nowMillis;
    private final TokenIndex tokens;
    /** All roles, before any is pruned. */
    private final Map<String, Role> roles;

    DeclarationCheck(AuthState state, Declaration declared, Predicate<Principal> deleted, long nowMillis) {
        this.state = state;
        this.declared = declared;
        this.deleted = deleted;
        this.nowMillis = nowMillis;
        tokens = new TokenIndex(state);
        roles = new HashMap<>(state.roles());
        declared.roles().forEach(role -> roles.put(role.name(), role));
    }

    /** Comes first, because the other checks quote names. */
    void names(Secrets secrets) {
        Set<String> own = declared.principals().stream()
                .filter(holder -> holder.kind() == Kind.TOKEN)
                .map(Holder::credential)
                .filter(secret -> secret.length() >= Secrets.MIN_CHARACTERS)
                .collect(Collectors.toSet());
        Stream<String> names = Stream.concat(
                declared.roles().stream().map(Role::name),
                declared.principals().stream()
                        .flatMap(holder -> Stream.concat(Stream.of(holder.name()), holder.roles().stream())));
        require(Stream.concat(names, declared.source().names())
                .noneMatch(name -> own.contains(name) || secrets.isSecret(name)), Secrets.AS_NAME);
    }

    void marks(Ownership ownership) {
        Optional<String> doubt = declared.prune() ? Optional.empty() : ownership.doubt();
        require(doubt.isEmpty(), doubt.orElse(""));
        ownership.newMarks().forEach((entry, mark) -> require(mark.length() <= AuthValidity.MAX_DECLARED_BY_BYTES,
                "Too many files declare the " + entry.kind().word() + " '" + entry.name() + "'. Leave it out."));
    }

    void roles() {
        Set<String> names = new HashSet<>();
        for (Role role : declared.roles()) {
            String subject = "The role '" + role.name() + "'";
            require(names.add(role.name()), subject + " is declared twice.");
            requireValid(subject, Command.newBuilder().setRolePut(role.wire()));
        }
        require(roles.size() <= ApplyLimits.MAX_ROLES,
                "The declared and the existing roles are " + roles.size() + ", but at most " + ApplyLimits.MAX_ROLES + " are allowed.");
    }

    void principals(Security security) {
        Set<String> names = new HashSet<>();
        Map<String, String> credentials = new HashMap<>();
        for (Holder holder : declared.principals()) {
            require(names.add(holder.name()), "The name '" + holder.name() + "' is declared twice.");
            principal(holder);
            if (holder.kind() == Kind.IDENTITY) {
                Optional<String> unsafe = security.whyUnsafe(holder.name(), Credential.of(holder.put()));
                require(unsafe.isEmpty(), unsafe.orElse(""));
                // Several identities may match one token.
                continue;
            }
            require(!security.isInAdminFile(holder.credential()),
                    holder + " equals the token in the admin token file, and would have all rights.");
            Optional<String> other = Optional.ofNullable(credentials.put(holder.credential(), holder.name())).or(() -> otherOwner(holder));
            require(other.isEmpty(), holder + " is also the " + holder.kind().word() + " of '" + other.orElse("") + "'. Each needs its own.");
        }
        state.principals().values().stream().filter(deleted.negate()).forEach(principal -> names.add(principal.name()));
        require(names.size() <= ApplyLimits.MAX_PRINCIPALS,
                "There would be " + names.size() + " principals, but at most " + ApplyLimits.MAX_PRINCIPALS + " are allowed.");
    }

    private void principal(Holder holder) {
        try {
            requireValid(holder.toString(), Command.newBuilder().setPrincipalPut(holder.put()));
        } catch (IllegalArgumentException e) {
            throw invalid(holder + " " + e.getMessage() + ".");
        }
        for (String role : holder.roles()) {
            require(roles.containsKey(role), holder + " has the role '" + role + "', which is neither declared nor in the cluster.");
        }
        Kind existing = state.principal(holder.name()).map(Kind::of).orElse(holder.kind());
        require(existing == holder.kind(), holder + " has the name of " + (existing == Kind.IDENTITY ? "an " : "a ")
                + existing.word() + ". Delete that first, or use another name.");
    }

    private Optional<String> otherOwner(Holder holder) {
        Stream<Principal> owners = holder.kind() == Kind.TOKEN
                ? tokens.holders(holder.hash(), nowMillis).stream()
                : state.ofCertificate(holder.credential()).stream();
        return owners.filter(deleted.negate()).map(Principal::name).filter(name -> !name.equals(holder.name())).findFirst();
    }

    /** Every change is authorized by itself, so the caller needs one role that makes it an admin throughout. */
    static Principal lastingAdmin(
            AuthState state, Declaration declared, Ownership ownership, List<Principal> callers, Optional<Jwt> jwt,
            long nowMillis) {
        DeclarationCheck check = new DeclarationCheck(state, declared,
                caller -> ownership.isAbandoned(new Ownership.Entry(Kind.of(caller), caller.name())), nowMillis);
        Set<String> names = declared.principals().stream().map(Holder::name).collect(Collectors.toSet());
        List<Principal> admins = callers.stream().filter(check::staysAdmin).toList();
        String loss = "' makes this request, and would lose its admin role";
        require(!admins.isEmpty(),
                "'" + callers.getFirst().name() + loss + " or expire. Apply this change as another admin.");
        Function<Principal, Optional<String>> exclusion = admin -> jwt.flatMap(token -> check.excludes(token, admin));
        // Prefer a declared principal, because the chosen one is exempt from pruning.
        return admins.stream()
                .filter(admin -> exclusion.apply(admin).isEmpty())
                .max(Comparator.comparing(caller -> names.contains(caller.name())))
                .orElseThrow(() -> invalid("A caller with the identity '" + admins.getFirst().name() + loss
                        + ", because " + exclusion.apply(admins.getFirst()).orElseThrow()
                        + ", or apply this change as another admin."));
    }

    /** Why the token would lose this identity, and what to do. */
    private Optional<String> excludes(Jwt token, Principal identity) {
        Optional<Holder> after =
                declared.principals().stream().filter(holder -> holder.name().equals(identity.name())).findFirst();
        if (after.isPresent()) {
            return after.filter(holder -> holder.kind() == Kind.IDENTITY)
                    .filter(holder -> !token.matches(new Claims(holder.credential(), holder.claims())))
                    .map(holder -> "its token would no longer match. "
                            + token.describe(holder.claims().keySet().stream()) + " Correct the identity");
        }
        // Only an identity for one subject is the caller's own credential. Any other may admit a whole group.
        boolean own = identity.credential() instanceof Claims claims && claims.required().containsKey("sub");
        if (!own && deleted.test(identity)) {
            return Optional.of("that identity has left the file. Keep it there until its successor is applied");
        }
        return declared.prune() && !own
                ? Optional.of("that identity would be pruned. Declare it, or first add its successor without pruning")
                : Optional.empty();
    }

    private boolean staysAdmin(Principal caller) {
        Optional<Holder> after = declared.principals().stream().filter(holder -> holder.name().equals(caller.name())).findFirst();
        boolean keepsRole = after.map(Holder::roles).orElse(caller.roles()).stream()
                .filter(caller.roles()::contains)
                .flatMap(name -> state.grantable(name).stream())
                .anyMatch(role -> isAdmin(role) && isAdmin(roles.getOrDefault(role.name(), role)));
        boolean expires = after.filter(holder -> holder.isExpired(nowMillis)).isPresent();
        return keepsRole && !expires;
    }

    private static boolean isAdmin(Role role) {
        return role.grants().stream().anyMatch(grant -> grant.right() == Right.ADMIN);
    }

    private static void requireValid(String subject, Command.Builder command) {
        Optional<Refused> problem = Validity.problem(command.build());
        if (problem.isPresent()) {
            throw invalid(subject + " is invalid. " + problem.get().getDetail());
        }
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw invalid(otherwise);
        }
    }

    private static Refusal invalid(String detail) {
        return Refusal.of(Refusal.Kind.INVALID, detail + " Nothing was changed.");
    }
}
