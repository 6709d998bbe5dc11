package io.canvass.kv.node.security;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;

import io.canvass.raft.core.Bytes;

/**
 * The token format: {@code cvt_}, the principal's name, a dot, and 256 random bits in base64url. The name is public and
 * selects the stored hash. One round of SHA-256 is enough, because the secret is random, or comes from a slow
 * hash of a password. A declared token can also be any long, random text.
 */
public final class Tokens {
    /** Lets secret scanners recognize a leaked token. */
    public static final String PREFIX = "cvt_";

    static final int SECRET_BYTES = 32;
    private static final int SECRET_CHARACTERS = 43;
    private static final Pattern DECLARED = Pattern.compile("[!-~]{32,512}");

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

    /** The name in an issued token; empty for any other text. */
    public static Optional<String> nameIn(String text) {
        return parse(text).map(Presented::principal);
    }

    /**
     * The hash to store for a token that an admin has chosen.
     *
     * @throws IllegalArgumentException if the text is unsuitable; the message ends a sentence about the token, and never quotes it
     */
    public static Bytes declared(String principal, String text) {
        if (!DECLARED.matcher(text).matches()) {
            throw new IllegalArgumentException("must be 32 to 512 visible ASCII characters, as from 'openssl rand -hex 32'");
        }
        if (text.startsWith("sha256:")) {
            throw new IllegalArgumentException("must be the token itself, not its hash");
        }
        Optional<Presented> named = parse(text);
        if (named.isPresent() && !named.get().principal().equals(principal)) {
            throw new IllegalArgumentException("was issued for another name");
        }
        return named.map(Presented::sha256).orElseGet(() -> hashOfUnnamed(text));
    }

    /** The label keeps the secret part of a named token from being a token by itself. */
    static Bytes hashOfUnnamed(String text) {
        return sha256("declared " + text);
    }

    public static Bytes sha256(String text) {
        try {
            return Bytes.wrap(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }
}
