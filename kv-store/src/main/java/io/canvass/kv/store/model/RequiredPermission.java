package io.canvass.kv.store.model;

import java.util.List;
import java.util.stream.Collectors;

import io.canvass.raft.core.Bytes;

/**
 * A permission that an operation requires. For a range, a single grant must cover all of it, except on the etcd port.
 *
 * @param anyOf the rights, of which one is enough
 * @param span the keys or lock names
 * @param isSomewhere whether a grant on any part of the span is enough
 */
public record RequiredPermission(List<Right> anyOf, KeySpan span, boolean isSomewhere) {
    /** Required for lease operations. Ownership is checked separately, when the lease is looked up. */
    public static final RequiredPermission LEASES = of(Right.WRITE, Right.LOCK);

    /** Like {@link #LEASES}, on the etcd port. */
    public static final RequiredPermission SHARED_LEASES = of(Right.READ, Right.WRITE, Right.LOCK);

    private static final int SHOWN_CHARACTERS = 80;

    public RequiredPermission {
        anyOf = List.copyOf(anyOf);
    }

    /** Requires a right on one key or name. */
    public static RequiredPermission on(Right right, Bytes name) {
        return on(right, KeySpan.only(name));
    }

    /** Requires a right on a whole range. */
    public static RequiredPermission on(Right right, KeySpan span) {
        return new RequiredPermission(List.of(right), span, false);
    }

    /** Requires one of these rights, on any prefix. */
    public static RequiredPermission of(Right... anyOf) {
        return new RequiredPermission(List.of(anyOf), KeySpan.ALL, true);
    }

    /** Whether a grant on any prefix is enough, as for operations that have no key. */
    boolean isAnywhere() {
        return isSomewhere && span.start().size() == 0 && span.end().isEmpty();
    }

    /** Describes the requirement for an error message, without revealing which keys exist. */
    public String describe() {
        String rights = anyOf.stream().map(right -> "'" + right.word() + "'").collect(Collectors.joining(" or "));
        boolean onNames = anyOf.stream().anyMatch(Right::isOnNames);
        return "the right " + rights + (!onNames ? "" : isAnywhere() ? " on any prefix"
                : " on " + (isSomewhere ? "one of " : "") + where());
    }

    private String where() {
        String noun = anyOf.contains(Right.LOCK) ? "lock" : "key";
        if (span.isOnly()) {
            return "the " + noun + " " + quoted(span.start());
        }
        if (span.end().equals(KeySpan.prefix(span.start()).end())) {
            return (isSomewhere ? "the " : "all ") + noun + "s"
                    + (span.start().size() == 0 ? "" : " with the prefix " + quoted(span.start()));
        }
        return "all " + noun + "s from " + quoted(span.start())
                + span.end().map(end -> " to " + quoted(end)).orElse(" on");
    }

    /** Truncates the text and replaces control characters, because it comes from the client. */
    private static String quoted(Bytes bytes) {
        String text = bytes.toUtf8();
        StringBuilder shown = new StringBuilder("'");
        text.codePoints()
                .limit(SHOWN_CHARACTERS)
                .forEach(c -> shown.appendCodePoint(Character.isISOControl(c) ? '?' : c));
        return shown.append(text.codePointCount(0, text.length()) > SHOWN_CHARACTERS ? "…'" : "'").toString();
    }
}
