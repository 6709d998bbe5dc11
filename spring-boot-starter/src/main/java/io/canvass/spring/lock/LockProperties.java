package io.canvass.spring.lock;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings of locks and elections.
 *
 * @param prefix Prefix of the names of all locks and elections of this application.
 * @param ttl Time for which a lock or a leadership outlives a crashed holder, from 1s to 1d.
 */
@ConfigurationProperties("canvass.lock")
public record LockProperties(@DefaultValue("") String prefix, @DefaultValue("10s") Duration ttl) {
    private static final int MAX_NAME_BYTES = 1024;

    public LockProperties {
        checkTtl("canvass.lock.ttl", ttl);
    }

    static void checkTtl(String setting, Duration ttl) {
        if (ttl.compareTo(Duration.ofSeconds(1)) < 0 || ttl.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException(setting + " must be between 1s and 1d, but is " + ttl);
        }
    }

    /** The name in the store. A name that is too long only with the prefix and the folder is replaced by its hash. */
    String name(String folder, String name) {
        String whole = prefix + folder + name;
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > MAX_NAME_BYTES || whole.getBytes(StandardCharsets.UTF_8).length <= MAX_NAME_BYTES) {
            return whole;
        }
        try {
            return prefix + folder + "sha256-" + HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java runtime has SHA-256", e);
        }
    }
}
