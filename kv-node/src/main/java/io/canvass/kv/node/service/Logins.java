package io.canvass.kv.node.service;

import java.util.List;
import java.util.Optional;

import io.canvass.kv.node.security.Call;
import io.canvass.kv.node.security.Caller;
import io.canvass.kv.node.security.DeniedException;
import io.canvass.kv.node.security.Passwords;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.store.model.Principal.Credential;
import io.canvass.kv.store.model.Role;
import io.github.bucket4j.TimeMeter;
import org.springframework.context.annotation.Lazy;
import org.springframework.stereotype.Component;

/** Checks a name and a password or token, for clients that log in before they send requests. Thread-safe. */
@Lazy
@Component
public final class Logins {
    private final Security security;
    private final ReadBarrier reads;
    private final PasswordHashes hashes;
    private final LoginLimits limits = new LoginLimits(TimeMeter.SYSTEM_NANOTIME);

    Logins(Security security, ReadBarrier reads, PasswordHashes hashes) {
        this.security = security;
        this.reads = reads;
        this.hashes = hashes;
    }

    /** Whether authentication is on. May block. */
    public boolean areRequired() {
        if (!security.isOn() && security.auth().principal(Role.ROOT.name()).isPresent()) {
            // It may just have been turned on through another node, and clients remember the answer.
            reads.awaitFreshness(Consistency.LINEARIZABLE);
        }
        return security.isOn();
    }

    /** How many commands have changed roles or principals, as far as this node has applied them. */
    public long authRevision() {
        return security.auth().revision();
    }

    /**
     * Returns the token for a user's password. A principal's token also counts as its password. The token in the admin token file
     * and a JWT have no such name, so they accept any. Call this inside a request.
     *
     * @throws DeniedException if the login fails; the denial is audited
     * @throws Refusal if there are too many logins, or if no leader confirms that the password is current
     */
    public String logIn(String name, String password) {
        // A token that was read from a file may end in a line break, which no header can carry.
        String token = password.strip();
        Caller ofToken = identify(token);
        if (mayLogInAs(name, ofToken)) {
            return token;
        }
        Call request = security.current();
        // Invented names share one limit, so that they cannot push the others out of memory.
        String user = security.auth().principal(name).isPresent() ? name : "";
        limits.admit(request.remote(), user);
        // The password or token may be new. Clients give up after one failed login.
        reads.awaitFreshness(Consistency.LINEARIZABLE);
        limits.admit(request.remote(), user);
        try {
            String derived = ofPassword(name, password, request.remote()).orElse(token);
            if (!mayLogInAs(name, identify(derived))) {
                // An unknown name is not audited, because it may be a password in the wrong field.
                String reason = user.isEmpty()
                        ? "The login has an unknown name."
                        : "The login as '" + user + "' has a wrong password or token.";
                if (security.takesForJwt(token) && ofToken instanceof Caller.Nobody refused) {
                    reason = (user.isEmpty() ? "The login has a JWT as its password." : reason) + " " + refused.why();
                }
                Caller nobody = new Caller.Nobody(reason);
                security.requireKnown(new Call(nobody, request.method(), request.path(), request.remote(), request.id()));
            }
            return derived;
        } catch (DeniedException e) {
            // With the salt, because an earlier guess is a new one after the password has changed.
            String salt = user(name).map(Credential.User::salt).orElse("");
            limits.wrong(request.remote(), user, Passwords.fingerprint(name, password, salt));
            throw e;
        } catch (Refusal e) {
            // A refused hash counts too, because it shows that the guess is not a recently used password.
            limits.failed(request.remote(), user);
            throw e;
        }
    }

    /** Whether the user was added with etcd's option {@code no_password}. */
    public boolean isCertificateOnly(String name) {
        return user(name).filter(Credential.User::certificateOnly).isPresent();
    }

    private Optional<String> ofPassword(String name, String password, String address) {
        return user(name)
                .filter(user -> user.hasPassword() && Passwords.fits(password))
                .map(user -> hashes.token(name, password, user.salt(), () -> limits.admitHash(address)).text());
    }

    private Optional<Credential.User> user(String name) {
        return security.auth().principal(name).map(principal -> principal.credential() instanceof Credential.User user ? user : null);
    }

    private Caller identify(String token) {
        String remote = security.current().remote();
        Caller caller = security.identify(Optional.of("Bearer " + token), List.of(), remote).awaited();
        // A login catches up by itself.
        if (caller instanceof Caller.Nobody nobody && nobody.kind().isTemporary()
                && nobody.kind() != DeniedException.Why.BEHIND) {
            throw Refusal.from(new DeniedException(nobody.kind(), nobody.why())).orElseThrow();
        }
        return caller;
    }

    private static boolean mayLogInAs(String name, Caller caller) {
        return caller instanceof Caller.FileAdmin || caller.jwt().isPresent()
                || (caller instanceof Caller.Known known && known.principal().equals(name));
    }
}
