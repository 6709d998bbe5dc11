package io.canvass.kv.store;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The roles and principals at one auth revision. Immutable. */
public final class AuthState {
    /** The state before any role or principal is created. */
    public static final AuthState EMPTY = new AuthState(0, new TreeMap<>(), new TreeMap<>());

    private final long revision;
    private final Map<String, Role> roles;
    private final Map<String, Principal> principals;
    private final Map<String, Principal> certificates = new TreeMap<>();

    AuthState(long revision, Map<String, Role> roles, Map<String, Principal> principals) {
        this.revision = revision;
        this.roles = Collections.unmodifiableMap(new TreeMap<>(roles));
        this.principals = Collections.unmodifiableMap(new TreeMap<>(principals));
        for (Principal principal : principals.values()) {
            if (principal.credential() instanceof Principal.Credential.Certificate(String identity)) {
                certificates.put(identity, principal);
            }
        }
    }

    /** How many commands have changed roles or principals so far. */
    public long revision() {
        return revision;
    }

    public Map<String, Role> roles() {
        return roles;
    }

    public Map<String, Principal> principals() {
        return principals;
    }

    public Optional<Principal> principal(String name) {
        return Optional.ofNullable(principals.get(name));
    }

    /** The principal that is identified by this certificate name. */
    public Optional<Principal> ofCertificate(String identity) {
        return Optional.ofNullable(certificates.get(identity));
    }

    /** Whether one of the principal's roles grants {@code need}. Does not check whether the principal has expired. */
    public boolean grants(Principal principal, RequiredPermission need) {
        for (String name : principal.roles()) {
            Role role = roles.get(name);
            if (role != null && role.covers(need)) {
                return true;
            }
        }
        return false;
    }

    /** The named principal, unless it was deleted or replaced after {@code authRevision}. */
    Optional<Principal> author(String name, long authRevision) {
        return principal(name).filter(principal -> principal.since() <= authRevision);
    }

    AuthState with(Role role) {
        Map<String, Role> more = new TreeMap<>(roles);
        more.put(role.name(), role);
        return new AuthState(revision + 1, more, principals);
    }

    AuthState withoutRole(String name) {
        Map<String, Role> fewer = new TreeMap<>(roles);
        fewer.remove(name);
        return new AuthState(revision + 1, fewer, principals);
    }

    AuthState with(Principal principal) {
        Map<String, Principal> more = new TreeMap<>(principals);
        more.put(principal.name(), principal);
        return new AuthState(revision + 1, roles, more);
    }

    AuthState withoutPrincipal(String name) {
        Map<String, Principal> fewer = new TreeMap<>(principals);
        fewer.remove(name);
        return new AuthState(revision + 1, roles, fewer);
    }
}
