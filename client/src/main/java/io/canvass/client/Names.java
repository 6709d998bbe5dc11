package io.canvass.client;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Builds the paths of locks, elections and counters. A name is sent as base64url only if the plain form cannot hold it,
 * because older servers have only the plain form.
 */
final class Names {
    /** A control character, a backslash, or a segment that is empty, {@code .} or {@code ..}. */
    private static final Pattern NOT_PLAIN = Pattern.compile("[\\p{Cc}\\\\]|(\\A|/)\\.{0,2}(/|\\z)");

    private Names() {}

    static String counterPath(String name) {
        return NOT_PLAIN.matcher(name).find() ? encoded("counters", name) : plain("counters", name);
    }

    /** @param resource {@code locks} or {@code elections} */
    static String queuePath(String resource, String name) {
        // A plain path that ends in /watch is the stream of a shorter name.
        return NOT_PLAIN.matcher(name).find() || name.endsWith("/watch") ? encoded(resource, name) : plain(resource, name);
    }

    private static String plain(String resource, String name) {
        return "/v1/" + resource + "/" + Request.escaped(name);
    }

    private static String encoded(String resource, String name) {
        return "/v1/" + resource + "64/" + Request.base64(name);
    }

    /** @throws IllegalArgumentException for an unpaired surrogate, which would become {@code ?} and name something else */
    static byte[] utf8(String name) {
        if (name.codePoints().anyMatch(point -> Character.getType(point) == Character.SURROGATE)) {
            throw new IllegalArgumentException("The key or name contains an unpaired surrogate, which UTF-8 cannot encode.");
        }
        return name.getBytes(StandardCharsets.UTF_8);
    }
}
