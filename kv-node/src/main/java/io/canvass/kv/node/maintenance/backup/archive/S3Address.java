package io.canvass.kv.node.maintenance.backup.archive;

import java.net.URL;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The parts of {@code s3://bucket/prefix}.
 *
 * @param prefix empty, or ending with a slash
 */
public record S3Address(String bucket, String prefix) {
    /** Leaves space for a backup's name in S3's 1024 bytes. */
    static final int MAX_PATH_BYTES = 800;

    private static final Pattern URL = Pattern.compile("s3://([A-Za-z0-9][\\w.-]{1,61}[A-Za-z0-9])(?:/(\\P{Cc}*))?");

    /** Whether the text has a scheme, so that a mistyped URL is never taken for a folder. */
    public static boolean isUrl(String text) {
        return text.matches("(?si)(s3:|[a-z][a-z0-9+]+://).*");
    }

    /** @throws IllegalArgumentException with a phrase that says what is wrong */
    public static S3Address parse(String text) {
        Matcher url = URL.matcher(text);
        if (!url.matches()) {
            throw new IllegalArgumentException("it does not have the form s3://bucket/prefix, with 3 to 63 characters in the bucket's name");
        }
        String path = Objects.requireNonNullElse(url.group(2), "").replaceFirst("/$", "");
        if (path.isEmpty()) {
            return new S3Address(url.group(1), "");
        }
        if (path.getBytes(UTF_8).length > MAX_PATH_BYTES || Stream.of(path.split("/", -1)).anyMatch(Set.of("", ".", "..")::contains)) {
            throw new IllegalArgumentException("its prefix has more than " + MAX_PATH_BYTES + " bytes, or a part that is empty, '.' or '..'");
        }
        return new S3Address(url.group(1), path + "/");
    }

    @Override
    public String toString() {
        return "s3://" + bucket + "/" + prefix;
    }
}
