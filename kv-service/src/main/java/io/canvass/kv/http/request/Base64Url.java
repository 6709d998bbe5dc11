package io.canvass.kv.http.request;

import java.util.Base64;
import java.util.Optional;

import io.canvass.raft.core.Bytes;

/** Base64url (RFC 4648, section 5). Output has no padding. Padding is optional in input. */
public final class Base64Url {
    private static final Base64.Encoder ENCODER = Base64.getUrlEncoder().withoutPadding();

    private Base64Url() {}

    public static String encode(Bytes bytes) {
        return ENCODER.encodeToString(bytes.array());
    }

    /** Returns empty unless the text is canonical base64url. */
    public static Optional<Bytes> decode(String text) {
        byte[] bytes;
        try {
            bytes = Base64.getUrlDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
        boolean canonical = text.equals(ENCODER.encodeToString(bytes))
                || text.equals(Base64.getUrlEncoder().encodeToString(bytes));
        return canonical ? Optional.of(Bytes.wrap(bytes)) : Optional.empty();
    }
}
