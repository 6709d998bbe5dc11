package io.canvass.kv.service;

import java.util.Optional;

import io.canvass.kv.security.Security;
import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import io.canvass.raft.runtime.Host;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/** Warns when a change leaves no principal with the {@code admin} right. Thread-safe. */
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

    private boolean hasAdmin(AuthState state) {
        long now = host.currentTimeMillis();
        return state.principals().values().stream()
                .anyMatch(principal -> !principal.isExpired(now) && state.grants(principal, RequiredPermission.of(Right.ADMIN)));
    }
}
