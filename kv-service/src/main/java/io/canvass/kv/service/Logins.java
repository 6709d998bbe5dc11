package io.canvass.kv.service;

import java.util.List;
import java.util.Optional;

import io.canvass.kv.security.Call;
import io.canvass.kv.security.Caller;
import io.canvass.kv.security.Security;
import io.canvass.kv.security.Tokens;
import org.springframework.stereotype.Component;

/** Checks a name and a token, for clients that log in before they send requests. Thread-safe. */
@Component
public final class Logins {
    private final Security security;
    private final ReadBarrier reads;

    Logins(Security security, ReadBarrier reads) {
        this.security = security;
        this.reads = reads;
    }

    /** Whether authentication is on. */
    public boolean areRequired() {
        return security.isOn();
    }

    /** How many commands have changed roles or principals, as far as this node has applied them. */
    public long authRevision() {
        return security.auth().revision();
    }

    /**
     * Requires a valid token of the named principal. The token in the admin token file has no principal, so it accepts any name.
     * Call this inside a request.
     *
     * @throws io.canvass.kv.security.DeniedException if the login fails; the denial is audited
     */
    public void verify(String name, String token) {
        Caller caller = identify(token);
        if (caller instanceof Caller.Nobody && token.startsWith(Tokens.PREFIX)) {
            // The token may be new. Clients give up after one failed login.
            reads.awaitFreshness(Consistency.LINEARIZABLE);
            caller = identify(token);
        }
        if (caller instanceof Caller.Known known && !known.principal().equals(name)) {
            caller = new Caller.Nobody("The token belongs to '" + known.principal() + "', but the login has another name.");
        }
        Call request = security.current();
        security.requireKnown(new Call(caller, request.method(), request.path(), request.remote(), request.id()));
    }

    private Caller identify(String token) {
        return security.identify(Optional.of("Bearer " + token), List.of());
    }
}
