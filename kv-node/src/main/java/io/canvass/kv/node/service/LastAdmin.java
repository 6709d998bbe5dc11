package io.canvass.kv.node.service;

import java.util.List;
import java.util.Optional;

import io.canvass.kv.node.security.Caller;
import io.canvass.kv.node.security.Jwt;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.Principal;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import io.canvass.raft.runtime.Host;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/** Guards against changes that leave the cluster or their caller without the {@code admin} right. Thread-safe. */
@Component
public final class LastAdmin {
    private static final String WARNING = "No token or certificate has the right 'admin' any more. Only the token in"
            + " kv.security.admin-token-file can change rights or members now.";
    private static final Logger LOG = LoggerFactory.getLogger(LastAdmin.class);

    private final Host host;
    private final ReadBarrier reads;
    private final Security security;

    LastAdmin(Host host, ReadBarrier reads, Security security) {
        this.host = host;
        this.reads = reads;
        this.security = security;
    }

    /**
     * Returns the warning for the response to a successful change, if one is needed.
     *
     * @param before the rights before the change
     */
    public Optional<String> warning(AuthState before) {
        if (!hasAdmin(before)) {
            return Optional.empty();
        }
        try {
            reads.awaitFreshness(Consistency.LINEARIZABLE);
        } catch (Refusal e) {
            // The change succeeded. Omitting the warning is better than reporting a failure.
            return Optional.empty();
        }
        if (hasAdmin(security.auth())) {
            return Optional.empty();
        }
        LOG.warn(WARNING);
        return Optional.of(WARNING);
    }

    /** @throws Refusal if only this identity makes the caller an admin, and its JWT lacks the new claims */
    public void requireNoLockout(AuthState state, String identity, Principal.Credential.Claims claims) {
        Caller caller = security.current().caller();
        Optional<Jwt> excluded = caller.jwt().filter(jwt -> !jwt.matches(claims));
        List<String> admins = security.sources(state, caller).stream()
                .filter(source -> state.grants(source, RequiredPermission.of(Right.ADMIN)))
                .map(Principal::name)
                .toList();
        if (excluded.isPresent() && admins.equals(List.of(identity))) {
            throw Refusal.of(Refusal.Kind.INVALID, "'" + caller.name() + "' makes this request, and would lose its"
                    + " admin role, because its token would no longer match '" + identity + "'. "
                    + excluded.get().describe(claims.required().keySet().stream())
                    + " Correct the identity, or change it as another admin. Nothing was changed.");
        }
    }

    private boolean hasAdmin(AuthState state) {
        long now = host.currentTimeMillis();
        return state.principals().values().stream()
                .filter(principal -> security.missingClaim(principal.credential()).isEmpty())
                .anyMatch(principal -> !principal.isExpired(now) && state.grants(principal, RequiredPermission.of(Right.ADMIN)));
    }
}
