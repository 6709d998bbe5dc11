package io.canvass.kv.security;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;

import io.canvass.raft.core.Bytes;

/**
 * The token format: {@code cvt_}, the principal's name, a dot, and 256 random bits in base64url. The name is public and
 * selects the stored hash. One round of SHA-256 is enough, because the secret is random, or comes from a slow
 * hash of a password.
 */
public final class Tokens {
    /** Lets secret scanners recognize a leaked token. */
    public static final String PREFIX = "cvt_";

    static final int SECRET_BYTES = 32;
    private static final int SECRET_CHARACTERS = 43;

    private Tokens() {}

    /**
     * @param text the complete token, which is returned once and never stored
     * @param sha256 the hash of the secret, which is stored
     */
    public record Minted(String text, Bytes sha256) {
        @Override
        public String toString() {
            return "Minted[a secret]";
        }
    }

    public static Minted mint(String principal, SecureRandom random) {
        byte[] bits = new byte[SECRET_BYTES];
        random.nextBytes(bits);
        return of(principal, bits);
    }

    static Minted of(String principal, byte[] bits) {
        String secret = Base64.getUrlEncoder().withoutPadding().encodeToString(bits);
        return new Minted(PREFIX + principal + "." + secret, sha256(secret));
    }

    /** @param secret must never appear in an error or a log */
    record Presented(String principal, String secret) {
        @Override
        public String toString() {
            return "Presented[" + principal + "]";
        }

        Bytes sha256() {
            return Tokens.sha256(secret);
        }
    }

    /** Returns empty if the text is malformed. */
    static Optional<Presented> parse(String text) {
        int dot = text.length() - SECRET_CHARACTERS - 1;
        if (!text.startsWith(PREFIX) || dot <= PREFIX.length() || text.charAt(dot) != '.') {
            return Optional.empty();
        }
        return Optional.of(new Presented(text.substring(PREFIX.length(), dot), text.substring(dot + 1)));
    }

    static Bytes sha256(String text) {
        try {
            return Bytes.wrap(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }
}
