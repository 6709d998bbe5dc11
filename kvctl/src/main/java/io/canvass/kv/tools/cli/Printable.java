package io.canvass.kv.tools.cli;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;

/** Shows stored text on one line, without characters that a terminal would act on or hide. */
public final class Printable {
    private static final int PREVIEW_CHARACTERS = 60;

    private Printable() {}

    /** Escapes control characters and invisible ones. */
    public static String text(String text) {
        if (isVisibleAscii(text)) {
            return text;
        }
        StringBuilder shown = new StringBuilder(text.length());
        text.codePoints().forEach(c -> {
            switch (c) {
                case '\n' -> shown.append("\\n");
                case '\r' -> shown.append("\\r");
                case '\t' -> shown.append("\\t");
                default -> append(shown, c);
            }
        });
        return shown.toString();
    }

    private static boolean isVisibleAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < ' ' || text.charAt(i) > '~') {
                return false;
            }
        }
        return true;
    }

    private static void append(StringBuilder shown, int codePoint) {
        int type = Character.getType(codePoint);
        if (type == Character.CONTROL || type == Character.FORMAT || (codePoint != ' ' && Character.isSpaceChar(codePoint))) {
            for (char unit : Character.toChars(codePoint)) {
                shown.append("\\u").append(HexFormat.of().toHexDigits(unit));
            }
        } else {
            shown.appendCodePoint(codePoint);
        }
    }

    /** Quotes a key that could be mistaken for another, such as one that ends with a space. */
    public static String key(String key) {
        boolean plain = !key.isEmpty() && !key.startsWith("\"") && key.equals(key.strip()) && key.equals(text(key));
        return plain ? key : '"' + text(quotable(key)) + '"';
    }

    /** Like {@link #key(String)}. A key that is not UTF-8 shows its bytes as {@code \xff}. */
    public static String key(byte[] key) {
        return utf8(key).map(Printable::key).orElseGet(() -> {
            StringBuilder shown = new StringBuilder("\"");
            quotable(new String(key, StandardCharsets.ISO_8859_1)).chars().forEach(
                    c -> shown.append(c >= ' ' && c < 0x7f ? Character.toString(c) : "\\x" + HexFormat.of().toHexDigits((byte) c)));
            return shown.append('"').toString();
        });
    }

    private static String quotable(String text) {
        return text.replace("\\", "\\\\").replace("\"", "\\\"");
    }

    /** The first 60 characters of a value, or its size if it is not text. */
    public static String preview(byte[] value) {
        return utf8(value)
                .map(text -> text.codePointCount(0, text.length()) <= PREVIEW_CHARACTERS
                        ? key(text)
                        : key(text.substring(0, text.offsetByCodePoints(0, PREVIEW_CHARACTERS))) + "... (" + value.length + " bytes)")
                .orElseGet(() -> "(binary, " + value.length + " bytes)");
    }

    /** Empty if the bytes are not UTF-8. */
    public static Optional<String> utf8(byte[] bytes) {
        try {
            return Optional.of(StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
        } catch (CharacterCodingException _) {
            return Optional.empty();
        }
    }
}
