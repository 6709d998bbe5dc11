package io.canvass.kv.node.security;

import java.nio.charset.StandardCharsets;

import io.canvass.raft.core.Bytes;
import org.springframework.security.crypto.bcrypt.BCrypt;

/**
 * Turns a user's password into its token. The token's secret comes from bcrypt, and the cluster stores only the salt and the
 * secret's hash. So a login needs no log entry, is valid on every node, and ends with the password. Nobody can make a token from
 * a backup without guessing the password.
 */
public final class Passwords {
    /** bcrypt ignores further bytes. */
    public static final int MAX_BYTES = 72;

    /** etcd's default, which takes about 0.1 s. */
    private static final int COST = 10;

    private Passwords() {}

    public static boolean fits(String password) {
        return password.getBytes(StandardCharsets.UTF_8).length <= MAX_BYTES;
    }

    public static String newSalt() {
        return BCrypt.gensalt("$2a", COST);
    }

    /** Slow on purpose. The password must {@link #fits fit}. */
    public static Tokens.Minted token(String user, String password, String salt) {
        return Tokens.of(user, Tokens.sha256(BCrypt.hashpw(password, salt)).array());
    }

    /** Identifies the arguments of {@link #token} in a cache. It is fast, so it must never leave the process. */
    public static Bytes fingerprint(String user, String password, String salt) {
        return Tokens.sha256(salt + user + " " + password);
    }
}
