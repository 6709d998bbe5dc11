package io.canvass.kv.http.problem;

/** Quotes client input in error messages, truncated and without control characters. */
public final class Excerpt {
    private static final int MAX_LENGTH = 80;
    /** Longer than any parser message, unless the message quotes long input. */
    private static final int MAX_MESSAGE_LENGTH = 400;

    private Excerpt() {}

    /** Truncates to 80 characters, and replaces control characters with question marks. */
    public static String of(String text) {
        return of(text, MAX_LENGTH);
    }

    /** Like {@link #of}, for a parser's message, with a limit of 400 characters. */
    public static String ofMessage(String message) {
        return of(message, MAX_MESSAGE_LENGTH);
    }

    private static String of(String text, int maxLength) {
        StringBuilder excerpt = new StringBuilder();
        text.codePoints().limit(maxLength).forEach(c -> excerpt.appendCodePoint(Character.isISOControl(c) ? '?' : c));
        return text.codePointCount(0, text.length()) > maxLength ? excerpt + "…" : excerpt.toString();
    }
}
