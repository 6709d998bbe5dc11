package io.canvass.kv.store.model;

import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

import io.canvass.proto.kv.v1.Authority;

/** The roles and principals at one auth revision. Immutable. */
public final class AuthState {
    /** The state before any role or principal is created. */
    public static final AuthState EMPTY = new AuthState(0, new TreeMap<>(), new TreeMap<>(), false);

    private final long revision;
    private final SortedMap<String, Role> roles;
    private final SortedMap<String, Principal> principals;
    private final SortedMap<String, Principal> certificates;
    private final boolean required;

    public AuthState(long revision, Map<String, Role> roles, Map<String, Principal> principals, boolean required) {
        this(revision, new TreeMap<>(roles), new TreeMap<>(principals), new TreeMap<>(), required);
        principals.values().forEach(principal -> certificateOf(principal).ifPresent(identity -> certificates.put(identity, principal)));
    }

    /** The maps never change afterwards, so successive states share those that a command leaves alone. */
    private AuthState(
            long revision, SortedMap<String, Role> roles, SortedMap<String, Principal> principals,
            SortedMap<String, Principal> certificates, boolean required) {
        this.revision = revision;
        this.roles = roles;
        this.principals = principals;
        this.certificates = certificates;
        this.required = required;
    }

    private static Optional<String> certificateOf(Principal principal) {
        return principal.credential() instanceof Principal.Credential.Certificate(String identity)
                ? Optional.of(identity)
                : Optional.empty();
    }

    /** How many commands have changed roles or principals so far. */
    public long revision() {
        return revision;
    }

    public Map<String, Role> roles() {
        return Collections.unmodifiableMap(roles);
    }

    public Map<String, Principal> principals() {
        return Collections.unmodifiableMap(principals);
    }

    public Optional<Principal> principal(String name) {
        return Optional.ofNullable(principals.get(name));
    }

    /** The principal that is identified by this certificate name. */
    public Optional<Principal> ofCertificate(String identity) {
        return Optional.ofNullable(certificates.get(identity));
    }

    /** Whether etcd's {@code auth enable} has turned authentication on for all nodes. */
    public boolean isRequired() {
        return required;
    }

    /** A stored role, or else {@link Role#ROOT}. */
    public Optional<Role> grantable(String name) {
        Role stored = roles.get(name);
        return stored == null && name.equals(Role.ROOT.name()) ? Optional.of(Role.ROOT) : Optional.ofNullable(stored);
    }

    public List<Role.Grant> grantsOf(Principal principal) {
        return principal.roles().stream().flatMap(name -> grantable(name).stream()).flatMap(role -> role.grants().stream()).toList();
    }

    /** Whether one of the principal's roles grants {@code need}. Does not check whether the principal has expired. */
    public boolean grants(Principal principal, RequiredPermission need) {
        for (String name : principal.roles()) {
            Optional<Role> role = grantable(name);
            if (role.isPresent() && role.get().covers(need)) {
                return true;
            }
        }
        return false;
    }

    /** Like {@link #grants}, but adjacent or overlapping grants of all its roles cover a range together, as in etcd. */
    public boolean grantsTogether(Principal principal, RequiredPermission need) {
        if (grants(principal, need)) {
            return true;
        }
        List<KeySpan> spans = grantsOf(principal).stream()
                .filter(grant -> grant.hasRightOf(need))
                .map(Role.Grant::span)
                .sorted(Comparator.comparing(span -> span.start().array(), Arrays::compareUnsigned))
                .toList();
        KeySpan rest = need.span();
        for (KeySpan span : spans) {
            if (span.covers(rest)) {
                return true;
            }
            if (span.contains(rest.start())) {
                rest = rest.startingAt(span.end().orElseThrow().array());
            }
        }
        return false;
    }

    /** The principal that a command runs as, unless it was deleted or replaced since the command was authorized. */
    public Optional<Principal> author(Authority authority) {
        if (authority.getIdentityCount() == 0) {
            return author(authority.getPrincipal(), authority.getAuthRevision());
        }
        return Principal.ofSubject(authority.getPrincipal(), authority.getIdentityList().stream()
                .flatMap(name -> author(name, authority.getAuthRevision()).stream())
                .toList());
    }

    /** The named principal, unless it was deleted or replaced after {@code authRevision}. */
    private Optional<Principal> author(String name, long authRevision) {
        return principal(name).filter(principal -> principal.since() <= authRevision);
    }

    public AuthState with(Role role) {
        return new AuthState(revision + 1, changed(roles, role.name(), Optional.of(role)), principals, certificates, required);
    }

    public AuthState withoutRole(String name) {
        return new AuthState(revision + 1, changed(roles, name, Optional.empty()), principals, certificates, required);
    }

    public AuthState with(Principal principal) {
        return withPrincipal(principal.name(), Optional.of(principal));
    }

    public AuthState withoutPrincipal(String name) {
        return withPrincipal(name, Optional.empty());
    }

    private AuthState withPrincipal(String name, Optional<Principal> after) {
        SortedMap<String, Principal> freed = principal(name).flatMap(AuthState::certificateOf)
                .map(identity -> changed(certificates, identity, Optional.empty()))
                .orElse(certificates);
        SortedMap<String, Principal> taken = after.flatMap(AuthState::certificateOf)
                .map(identity -> changed(freed, identity, after))
                .orElse(freed);
        return new AuthState(revision + 1, roles, changed(principals, name, after), taken, required);
    }

    /** Copying a sorted map takes linear time and compares no keys. */
    private static <T> SortedMap<String, T> changed(SortedMap<String, T> map, String key, Optional<T> value) {
        SortedMap<String, T> copy = new TreeMap<>(map);
        value.ifPresentOrElse(present -> copy.put(key, present), () -> copy.remove(key));
        return copy;
    }
}
