package io.canvass.kv.node.security;

import java.io.IOException;
import java.text.ParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * What a node has read from an issuer.
 *
 * @param keys only public signing keys that are strong enough. There may be none
 * @param tokenEndpoint as the issuer gave it, or empty
 */
record PublishedKeys(List<Key> keys, String tokenEndpoint) {
    static final PublishedKeys NONE = new PublishedKeys(List.of(), "");
    static final int MIN_RSA_BITS = 2048;

    private static final String TOKEN_ENDPOINT = "token_endpoint";

    /** @param thumbprint a hash of the key itself, without its attributes */
    record Key(JWK jwk, String thumbprint) {}

    /** Reads a JWK set, and skips the keys that cannot be used (RFC 7517, section 5). */
    static PublishedKeys parse(String text) throws IOException {
        try {
            JsonNode set = JsonMapper.shared().readTree(text);
            if (set.path("keys").isArray()) {
                List<Key> keys = set.path("keys").valueStream().flatMap(key -> usable(key).stream()).toList();
                return new PublishedKeys(keys, set.path(TOKEN_ENDPOINT).stringValue(""));
            }
        } catch (JacksonException _) {
            // Its message might quote a file with a secret.
        }
        throw new IOException("the keys are not a JWK set");
    }

    private static Optional<Key> usable(JsonNode json) {
        try {
            JWK key = JWK.parse(json.toString());
            boolean strong = key instanceof ECKey || (key instanceof RSAKey && key.size() >= MIN_RSA_BITS);
            return strong && !KeyUse.ENCRYPTION.equals(key.getKeyUse())
                    ? Optional.of(new Key(key.toPublicJWK(), key.computeThumbprint().toString()))
                    : Optional.empty();
        } catch (ParseException | JOSEException | RuntimeException _) {
            return Optional.empty();
        }
    }

    boolean has(String thumbprint) {
        for (Key key : keys) {
            if (key.thumbprint().equals(thumbprint)) {
                return true;
            }
        }
        return false;
    }

    /** A JWK set, which may have further members. */
    String text() {
        return new JWKSet(keys.stream().map(Key::jwk).toList(), Map.of(TOKEN_ENDPOINT, tokenEndpoint)).toString();
    }
}
