package io.canvass.kv.store.model;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.canvass.raft.core.Bytes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/**
 * The reserved prefix, which holds what {@code kvctl push} and the Spring Boot starter store about each folder of
 * files. Its keys have no rights of their own. They follow the rights to the folder, so no role reads a copy of a file
 * that it may not read.
 *
 * <p>Replicas apply these rules to the log, so they must not change.
 */
public final class FolderKeys {
    public static final String PREFIX = ".canvass-folders/";

    /** The record of each push. */
    public static final String PUSHES = "pushes/";
    /** The content of the recorded files, by its hash. */
    public static final String KEPT = "kept/";
    /** The key that exists while a push asks the application's instances to check changed files. */
    public static final String PROPOSAL = "proposal";
    /** The files of that proposal, by their names. */
    public static final String PROPOSED = "proposed/";
    /** The instances' reports, in one folder for each principal. */
    public static final String INSTANCES = "instances/";

    private static final KeySpan ALL = KeySpan.prefix(Bytes.ofUtf8(PREFIX));
    private static final Pattern KEY = Pattern.compile(Pattern.quote(PREFIX) + "([^/]*)/(.*)", Pattern.DOTALL);
    /** etcd's range of all keys. No key is empty. */
    private static final KeySpan EVERY_KEY = KeySpan.from(Bytes.wrap(new byte[1]));

    private FolderKeys() {}

    /** @param folder ends with a slash */
    public static String of(String folder) {
        return PREFIX + escape(folder.substring(0, folder.length() - 1)) + "/";
    }

    /** Makes one part of a key from a name that may have slashes. */
    public static String escape(String name) {
        return name.replace("%", "%25").replace("/", "%2F");
    }

    public static String unescape(String part) {
        return part.replace("%2F", "/").replace("%25", "%");
    }

    public static boolean contains(Bytes key) {
        return ALL.contains(key);
    }

    /**
     * The key's kind, which is one of the constants above. Empty for any other key, even under the prefix, where a user
     * may have had keys.
     */
    public static Optional<String> kindOf(Bytes key) {
        if (!contains(key)) {
            return Optional.empty();
        }
        Matcher parts = KEY.matcher(text(key));
        return parts.matches() ? kindOf(parts.group(2)) : Optional.empty();
    }

    private static Optional<String> kindOf(String name) {
        return name.equals(PROPOSAL) ? Optional.of(PROPOSAL)
                : List.of(PUSHES, KEPT, PROPOSED, INSTANCES).stream().filter(name::startsWith).findFirst();
    }

    /** The permission that the principal needs in place of this one. Outside the prefix, it is the same permission. */
    public static RequiredPermission inPlaceOf(RequiredPermission need, String principal) {
        KeySpan span = need.span();
        if (need.isSomewhere() || !span.overlaps(ALL) || need.anyOf().contains(Right.LOCK)
                || (span.isOnly() && kindOf(span.start()).isEmpty())) {
            return need;
        }
        Right right = need.anyOf().getFirst();
        Matcher parts = KEY.matcher(text(span.start()));
        Optional<RequiredPermission> ofFolder = parts.matches()
                ? new Folder(PREFIX + parts.group(1) + "/", unescape(parts.group(1)) + "/", span)
                        .need(right, INSTANCES + escape(principal) + "/")
                : Optional.empty();
        return ofFolder.orElseGet(
                () -> RequiredPermission.on(right, span.start().size() == 0 ? KeySpan.ALL : EVERY_KEY));
    }

    /** The names are bytes, read as Latin-1. */
    private record Folder(String area, String name, KeySpan span) {
        /** Empty if the span needs the right on all keys. */
        Optional<RequiredPermission> need(Right right, String ownReports) {
            KeySpan files = KeySpan.prefix(bytes(name));
            boolean proposal = span.isOnly() && text(span.start()).equals(area + PROPOSAL);
            if (isIn(ownReports)) {
                return Optional.of(new RequiredPermission(
                        List.of(Right.REPORT, right == Right.READ ? Right.READ : Right.WRITE), files, true));
            }
            if (right == Right.READ) {
                return proposal ? Optional.of(new RequiredPermission(List.of(right), files, true))
                        : isIn(PROPOSED) ? Optional.of(RequiredPermission.on(right, proposedFiles(files)))
                        : Optional.of(RequiredPermission.on(right, files)).filter(_ -> isIn(""));
            }
            if (proposal || isIn(PROPOSED)) {
                return Optional.of(new RequiredPermission(List.of(Right.PROPOSE, Right.WRITE), files, false));
            }
            // A write to a range can only delete reports, but a write to one key could forge another principal's
            // report.
            if (span.isOnly() && isIn(INSTANCES)) {
                return Optional.of(RequiredPermission.of(Right.ADMIN));
            }
            return Optional.of(RequiredPermission.on(right, files)).filter(_ -> isIn(""));
        }

        private boolean isIn(String part) {
            return KeySpan.prefix(bytes(area + part)).covers(span);
        }

        private KeySpan proposedFiles(KeySpan files) {
            String proposed = area + PROPOSED;
            Optional<Bytes> end = span.end().map(FolderKeys::text).filter(key -> key.startsWith(proposed))
                    .map(key -> bytes(name + key.substring(proposed.length())));
            return new KeySpan(bytes(name + text(span.start()).substring(proposed.length())), end.or(files::end), 0);
        }
    }

    private static String text(Bytes bytes) {
        return new String(bytes.array(), ISO_8859_1);
    }

    private static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(ISO_8859_1));
    }
}
