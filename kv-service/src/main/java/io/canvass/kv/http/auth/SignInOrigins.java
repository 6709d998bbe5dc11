package io.canvass.kv.http.auth;

import java.util.List;
import java.util.function.Supplier;

import io.canvass.kv.node.security.Security;
import org.springframework.stereotype.Component;

/** Tells the console, which has no access to {@link Security}, which origins its pages must be allowed to call. */
@Component
final class SignInOrigins implements Supplier<List<String>> {
    private final Security security;

    SignInOrigins(Security security) {
        this.security = security;
    }

    @Override
    public List<String> get() {
        return security.signInOrigins();
    }
}
