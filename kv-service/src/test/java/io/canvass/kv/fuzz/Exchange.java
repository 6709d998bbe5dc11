package io.canvass.kv.fuzz;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * The data to send over one connection.
 *
 * @param number the seed for {@link HttpRequests#exchange}
 * @param pieces each is written and flushed separately
 * @param methods the intended request methods
 * @param isRight whether the requests are valid
 * @param isWhole whether the framing is intact, so that a response is required
 * @param mayStream whether the response may be a stream or a long poll, which is then cut off
 * @param ending what to do after the last piece
 */
record Exchange(
        long number,
        List<byte[]> pieces,
        List<String> methods,
        boolean isRight,
        boolean isWhole,
        boolean mayStream,
        Ending ending) {
    private static final int SHOWN_BYTES = 2000;

    enum Ending {
        /** Shuts down the output, then reads. */
        HALF_CLOSE,
        /** Keeps the output open, and reads. */
        WAIT,
        /** Closes the connection without reading. */
        HANG_UP
    }

    /** Decodes as ISO 8859-1, which preserves every byte. */
    String text() {
        StringBuilder text = new StringBuilder();
        pieces.forEach(piece -> text.append(new String(piece, StandardCharsets.ISO_8859_1)));
        return text.toString();
    }

    /** Truncated for display, with non-printable and non-ASCII bytes escaped. */
    String shown() {
        StringBuilder shown = new StringBuilder();
        int length = pieces.stream().mapToInt(piece -> piece.length).sum();
        for (char c : text().substring(0, Math.min(length, SHOWN_BYTES)).toCharArray()) {
            switch (c) {
                case '\r' -> shown.append("\\r");
                case '\n' -> shown.append("\\n\n");
                default -> shown.append(c >= ' ' && c < 0x7f ? String.valueOf(c) : "\\x%02x".formatted((int) c));
            }
        }
        return shown + (length > SHOWN_BYTES ? " … " + length + " bytes" : "");
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Exchange that && number == that.number && Arrays.equals(bytes(), that.bytes());
    }

    @Override
    public int hashCode() {
        return Long.hashCode(number);
    }

    private byte[] bytes() {
        return text().getBytes(StandardCharsets.ISO_8859_1);
    }
}
