package io.canvass.kv.http.request;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import jakarta.servlet.http.HttpServletRequest;

/**
 * Recognizes a file that the client changed on its way. {@code curl -F} wraps it in a form, and {@code curl -d @FILE} removes
 * its line ends. A body is never judged by its {@code Content-Type} alone: {@code curl --data-binary} sends a file as it is, and
 * as the type of a form.
 */
public final class SentFiles {
    /** What removes line ends, and what keeps them. */
    public static final String KEEP_LINES = "curl -d @FILE removes line ends; --data-binary @FILE keeps them.";

    private static final String FORM = "multipart/form-data";
    private static final String BOUNDARY = "boundary=";
    /** RFC 2046, section 5.1.1, and the dashes before it. */
    private static final int MAX_BOUNDARY_CHARS = 72;
    /** The first bytes of gzip, Zstandard, xz, bzip2 and zip files. */
    private static final List<String> COMPRESSED = List.of("1f8b", "28b52ffd", "fd377a58", "425a68", "504b0304");

    private SentFiles() {}

    /**
     * Refuses a file inside of a form, where the body has to be the file.
     *
     * @param start the body, or its first bytes
     * @throws ProblemException 415 {@code unsupported-media-type}
     */
    public static void requireNoForm(HttpServletRequest request, byte[] start) {
        String type = request.getContentType();
        if (type == null || !type.toLowerCase(Locale.ROOT).startsWith(FORM)) {
            return;
        }
        int at = type.toLowerCase(Locale.ROOT).indexOf(BOUNDARY);
        String named = at < 0 ? "" : type.substring(at + BOUNDARY.length()).split(";", 2)[0].replace("\"", "").strip();
        String first = new String(start, 0, Math.min(start.length, MAX_BOUNDARY_CHARS), StandardCharsets.ISO_8859_1);
        if (!named.isEmpty() && first.startsWith("--" + named)) {
            throw Problem.of(ProblemType.UNSUPPORTED_MEDIA_TYPE, "The body is a form (" + FORM + ") with the file inside of it,"
                            + " as curl -F sends it. Nothing was done. Send the file itself: with curl, by --data-binary @FILE"
                            + " in place of -F.")
                    .asException();
        }
    }

    /** Whether these are the first bytes of a compressed file. */
    public static boolean isCompressed(byte[] start) {
        return COMPRESSED.stream().anyMatch(HexFormat.of().formatHex(start)::startsWith);
    }
}
