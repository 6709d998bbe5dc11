package io.canvass.kv.node.security;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.Principal;
import io.canvass.kv.store.model.Principal.Credential;
import io.canvass.raft.core.Bytes;

/** Finds tokens by the hash of their secret, because a declared token need not contain its principal's name. Immutable. */
public final class TokenIndex {
    private final AuthState state;
    private final Map<Bytes, Set<String>> names = new HashMap<>();

    public TokenIndex(AuthState state) {
        this.state = state;
        for (Principal principal : state.principals().values()) {
            if (principal.credential() instanceof Credential.Token token) {
                Stream.concat(Stream.of(token.sha256()), token.previous().stream().map(Principal.Previous::sha256))
                        .forEach(hash -> names.computeIfAbsent(hash, _ -> new TreeSet<>()).add(principal.name()));
            }
        }
    }

    /** This index, or a new one if the state has changed. */
    TokenIndex at(AuthState current) {
        return state.equals(current) ? this : new TokenIndex(current);
    }

    boolean has(Bytes hash) {
        return names.containsKey(hash);
    }

    /** The principals that currently accept this secret, including expired principals. */
    public List<Principal> holders(Bytes hash, long nowMillis) {
        return names.getOrDefault(hash, Set.of()).stream()
                .flatMap(name -> state.principal(name).stream())
                .filter(principal -> principal.credential() instanceof Credential.Token token && token.accepts(hash, nowMillis))
                .toList();
    }
}
