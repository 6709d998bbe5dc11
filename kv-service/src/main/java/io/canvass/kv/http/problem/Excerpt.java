package io.canvass.kv.http.problem;

/** Quotes what a client sent inside an error's sentence, bounded and free of control characters. */
public final class Excerpt {
    private static final int MAX_LENGTH = 80;
    /** More than a parser says, unless it repeats a long text of the client. */
    private static final int MAX_MESSAGE_LENGTH = 400;

    private Excerpt() {}

    /** At most 80 characters of the text, then an ellipsis; a control character becomes a question mark. */
    public static String of(String text) {
        return of(text, MAX_LENGTH);
    }

    /** What a parser says of a text; at most 400 characters of it. */
    public static String ofMessage(String message) {
        return of(message, MAX_MESSAGE_LENGTH);
    }

    private static String of(String text, int maxLength) {
        StringBuilder excerpt = new StringBuilder();
        text.codePoints().limit(maxLength).forEach(c -> excerpt.appendCodePoint(Character.isISOControl(c) ? '?' : c));
        return text.codePointCount(0, text.length()) > maxLength ? excerpt + "…" : excerpt.toString();
    }
}
