package io.canvass.kv.store.model;

import java.util.regex.Pattern;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/**
 * Recognizes the locks that the Spring Boot starter keeps for ShedLock. They are live state, but have no lease. So
 * whatever copies or deletes many keys treats them as it treats leased keys: deleting one, or writing an earlier value,
 * frees the lock of a running job, or brings back a released one.
 */
public final class ShedLockKeys {
    /** It can be the end of a longer name, because {@code canvass.lock.prefix} need not end with a slash. */
    public static final String FOLDER = "shedlock/";

    private static final Pattern EXPIRY = Pattern.compile("\\+?\\d+-\\d\\d-\\d\\dT[\\d:.]+Z");

    private ShedLockKeys() {}

    /** The value tells a lock from a setting such as {@code shedlock/default-time}. */
    public static boolean isLock(byte[] key, byte[] value) {
        return new String(key, ISO_8859_1).contains(FOLDER) && EXPIRY.matcher(new String(value, ISO_8859_1)).matches();
    }
}
